import { spawn } from 'node:child_process';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ClusterProcess, runCommand } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { Tmux, type TmuxOptions } from '../support/tmux.js';
import { waitFor } from '../support/wait.js';

const tmux = needOf('tmux');
const directory = removableDirectory();
const screens: Tmux[] = [];
let cluster: ClusterProcess;

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { miners: [] });
});

afterEach(async ({ task }) => {
  for (const screen of screens.splice(0)) screen.close();
  // A failed test must not leave the network partitioned for the next test.
  if (task.result?.state === 'fail') await cluster.post(2, '/lab/heal');
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

/** Opens a terminal with a shell in which `minichain` runs this build. */
async function shell(options: TmuxOptions = {}): Promise<Tmux> {
  const screen = new Tmux('bash --norc', {
    ...options,
    env: { PS1: '$ ', MINICHAIN_URL: cluster.url(1), ...options.env },
  });
  screens.push(screen);
  screen.keys(`minichain() { ${MINICHAIN} "$@"; }; clear; echo before`, 'Enter');
  await screen.shows(/^before$/m);
  return screen;
}

/** Like shell(), with `minichain watch` already running. */
async function watching(options?: TmuxOptions): Promise<Tmux> {
  const screen = await shell(options);
  screen.keys('minichain watch; echo code $?', 'Enter');
  await screen.shows(/ agree on block|connected\. Nothing mined yet/);
  return screen;
}

/** Checks that the shell's screen contents and the terminal's modes have been restored. */
async function expectTerminalRestored(screen: Tmux): Promise<void> {
  expect(screen.modes).toEqual({ isAlternate: false, hasCursor: true });
  expect(screen.text).toMatch(/^before$/m);
  screen.keys('clear; stty -a | grep -oE -- "-?(icanon|echo|isig)\\b" | xargs', 'Enter');
  await screen.shows('isig icanon echo');
}

describe.skipIf(tmux.isMissing)(`minichain watch in a terminal${tmux.note}`, () => {
  it('shows agreeing nodes, a fork block by block, and its resolution', async () => {
    const screen = await watching();
    expect(screen.modes).toEqual({ isAlternate: true, hasCursor: false });
    await cluster.agree(await cluster.mine(1, 2), 1, 2, 3);
    await screen.shows(
      'All 3 nodes agree on block 2.',
      /A {2}node-1 +2 {2}\S+…\S+ {2}B [\d.]+, C [\d.]+ +0 {2}mines on demand/,
      'A B C',
    );
    expect((await cluster.post(2, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] })).status).toBe(200);
    await cluster.mine(1, 1);
    await cluster.agree(await cluster.mine(3, 2), 2, 3);
    await screen.shows(
      'Split: node-1 against node-2 and node-3; 1 and 2 blocks since block 2.',
      'after 2: 2 blocks to 4',
      'on it: B C',
      'Network cut for',
      /A {2}node-1 +3 .* none /,
      /^ +4 .* - B C$/m,
      /^ +3 .* A - -$/m,
    );
    await cluster.post(1, '/lab/heal');
    await screen.shows(
      'All 3 nodes agree on block 4.',
      'no node is on it',
      'reorganisation after block 2: 1 block disconnected',
      /^ +3 .* side block$/m,
    );
    screen.keys('q');
    await screen.shows('code 0');
    await expectTerminalRestored(screen);
  });

  it('adapts to any terminal size while it runs', async () => {
    const screen = await watching({ columns: 100, rows: 30 });
    for (const [columns, rows] of [
      [80, 24],
      [48, 12],
      [20, 5],
      [80, 24],
    ] as const) {
      screen.resize(columns, rows);
      await waitFor(`the display fits into ${columns} columns`, () => {
        const { lines } = screen;
        return (
          lines[0]!.startsWith('minichain watch:') && lines.length <= rows && (lines[1] ?? '').startsWith('All 3 nodes')
        );
      });
    }
    await screen.shows('q quits', 'ON THE CHAIN OF', 'C  node-3');
  });

  it('restores the terminal on Ctrl-C', async () => {
    const screen = await watching();
    screen.keys('C-c');
    await screen.shows('code 0');
    await expectTerminalRestored(screen);
  });

  it('restores the terminal on SIGTERM, and resumes after Ctrl-Z', async () => {
    const screen = await watching();
    screen.keys('C-z');
    await screen.shows('Stopped');
    expect(screen.modes).toEqual({ isAlternate: false, hasCursor: true });
    screen.keys('fg', 'Enter');
    await screen.shows('All 3 nodes agree');
    expect(screen.modes).toEqual({ isAlternate: true, hasCursor: false });
    screen.keys('C-z');
    await screen.shows(/Stopped[^]*Stopped/);
    // `kill %1` would also resume the job in the background, where it stops again as soon as it sets the terminal.
    screen.keys('kill -TERM $(jobs -p); fg; echo ended $?', 'Enter');
    await screen.shows('ended 0');
    await expectTerminalRestored(screen);
  });

  it('keeps running while a node is down, even the first one it contacted, and reports when the node is back', async () => {
    const screen = await watching();
    await cluster.post(2, '/lab/nodes/node-1/kill');
    await screen.shows('node-1 is down.', /node-1 .* down: connection refused/, 'node-1  not responding:');
    await cluster.post(2, '/lab/nodes/node-1/start');
    await screen.shows('All 3 nodes agree', 'node-1  is back');
    await cluster.connected(1, 2);
  });

  it('shows the same text with and without colours', async () => {
    const [plain, coloured] = [await watching({ env: { NO_COLOR: '1' } }), await watching()];
    // oxlint-disable-next-line no-control-regex -- Colour codes begin with ESC.
    const COLOUR = /\u001b\[\d*;?3\dm/;
    await coloured.shows('All 3 nodes agree');
    expect(coloured.coloured).toMatch(COLOUR);
    const withoutTimes = (screen: Tmux): string =>
      screen.text.replace(/\d+ (s|min)|now|[\d:.]{3,}/g, '').replace(/ +/g, ' ');
    const same = await waitFor('both show the same', () => {
      const text = withoutTimes(plain);
      return text === withoutTimes(coloured) && text;
    });
    expect(same).toContain('All 3 nodes agree');
    expect(plain.coloured).not.toMatch(COLOUR);
  });
});

/** Starts `minichain` with its output piped to the test. */
function piped(...args: readonly string[]) {
  const child = spawn(process.execPath, [LAUNCHER, ...args], {
    env: { PATH: process.env['PATH'], MINICHAIN_URL: cluster.url(1) },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const written = { out: '', err: '' };
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (written.out += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (written.err += chunk));
  const ended = new Promise<number | null>((resolveCode) => child.once('close', resolveCode));
  return { child, written, ended };
}

describe('minichain watch without a terminal', () => {
  it('prints a line for each event of each node, and exits with code 0 on SIGTERM', async () => {
    const { child, written, ended } = piped('watch');
    await waitFor('all nodes have responded', () => written.out.split(' responding\n').length === 4);
    const hash = await cluster.mine(2, 1);
    await cluster.agree(hash, 1, 2, 3);
    for (const n of [1, 2, 3]) {
      await waitFor(`node-${n} reports its tip`, () =>
        new RegExp(`Z  node-${n}      new tip \\d+ ${hash}$`, 'm').test(written.out),
      );
    }
    child.kill('SIGTERM');
    expect([await ended, written.err]).toEqual([0, '']);
    // oxlint-disable-next-line no-control-regex -- The output must not contain ESC.
    expect(written.out).not.toMatch(/\u001b/);
  });

  it('prints one object per line with --json, including node, id and event', async () => {
    const { child, written, ended } = piped('watch', '--json', '--node', cluster.url(2));
    const objects = () =>
      written.out
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as { node: string; type: string; id?: string; tip?: { hash: string } | null });
    await waitFor('the node has responded', () => objects().length > 0);
    const hash = await cluster.mine(2, 1);
    // Events about an earlier block may still arrive, so the type and the hash must both match.
    const eventsOf = (wanted: string) => objects().filter(({ type, tip }) => type === wanted && tip?.hash === hash);
    await waitFor('the tip is reported', () => eventsOf('tip').length > 0);
    await waitFor("a peer's tip is reported", () => eventsOf('peer').length > 0);
    child.kill('SIGINT');
    expect(await ended).toBe(0);
    expect(objects()[0]).toMatchObject({ node: 'node-2', url: cluster.url(2), type: 'link', state: 'up' });
    expect(eventsOf('tip')).toMatchObject([{ id: expect.stringMatching(/^[0-9a-f]+-\d+$/), connected: 1 }]);
    expect(eventsOf('peer')[0]!.id).toMatch(/^node-[13]$/);
    expect(new Set(objects().map(({ node }) => node))).toEqual(new Set(['node-2']));
  });

  it('exits with code 141 when its output is closed', async () => {
    const { child, written, ended } = piped('watch');
    await waitFor('a node has responded', () => written.out.includes(' responding\n'));
    child.stdout.destroy();
    await cluster.mine(1, 1);
    expect(await ended).toBe(141);
  });

  it('exits with code 3 if no node responds, and keeps running if one does', async () => {
    const nowhere = `http://127.0.0.1:${await freePort()}`;
    expect(await runCommand(nowhere, 'watch')).toMatchObject({
      code: 3,
      text: expect.stringContaining('no node reachable'),
    });
    const { child, written, ended } = piped('watch', '--node', nowhere, '--node', cluster.url(1));
    await waitFor(
      'both nodes are reported',
      () => / responding$/m.test(written.out) && /not responding: connection refused/.test(written.out),
    );
    child.kill('SIGINT');
    expect(await ended).toBe(0);
  });
});

describe('commands that run until they are stopped', () => {
  it('chain --follow prints each block once, including across a reorganisation and a node restart', async () => {
    const { child, written, ended } = piped('chain', '--follow', '--limit', '1');
    await waitFor('the tip is printed', () => written.out.includes('\n'));
    await cluster.post(1, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
    const lost = await cluster.mine(1, 1);
    await waitFor('the block is printed', () => written.out.includes(lost));
    const won = await cluster.mine(2, 2);
    await cluster.post(1, '/lab/heal');
    await waitFor('the other branch is printed', () => written.out.includes(won));
    expect(written.out).toMatch(new RegExp(`${lost}.*\nreorganisation: block \\d+ has left the chain\n.*\n.*${won}`));
    await cluster.post(2, '/lab/nodes/node-1/kill');
    await waitFor('the command reports that it is waiting', () => written.err.includes('still waiting'));
    const missed = await cluster.mine(2, 1);
    await cluster.post(2, '/lab/nodes/node-1/start');
    await waitFor('the missed block is printed', () => written.out.includes(missed), 60_000);
    child.kill('SIGINT');
    expect(await ended).toBe(0);
    const hashes = written.out.match(/[0-9a-f]{64}/g)!;
    expect(new Set(hashes).size).toBe(hashes.length);
    await cluster.connected(1, 2);
  });

  it('mempool --follow prints entries when they arrive and when they are mined', async () => {
    const { child, written, ended } = piped('mempool', '--follow');
    await waitFor('the list is printed', () => written.out.includes('0 entries pending'));
    const { text } = await runCommand(cluster.url(1), 'submit', 'evil \u001b[2J text');
    const [id] = /[0-9a-f]{64}/.exec(text)!;
    await waitFor('the entry is printed', () => written.out.includes(`pending       ${id}  evil \\u{1b}[2J text\n`));
    await cluster.mine(1, 1);
    await waitFor('its block is printed', () => new RegExp(`in block \\d+ +${id}\n`).test(written.out));
    child.kill('SIGINT');
    expect(await ended).toBe(0);
  });

  it.skipIf(tmux.isMissing)(
    'status --watch updates in place on a terminal, and prints again on each change in a pipe',
    async () => {
      const screen = await shell();
      screen.keys('minichain status --watch; echo code $?', 'Enter');
      await screen.shows('q quits', /^sync +in sync/m);
      const { child, written, ended } = piped('status', '--watch', '--json');
      await waitFor('the status is printed', () => written.out.includes('\n'));
      const tip = await cluster.mine(1, 1);
      await screen.shows(`tip         ${tip}`);
      await waitFor('the status is printed again', () =>
        written.out
          .trim()
          .split('\n')
          .some((line) => (JSON.parse(line) as { tip: string }).tip === tip),
      );
      screen.keys('q');
      await screen.shows('code 0');
      child.kill('SIGINT');
      expect(await ended).toBe(0);
    },
  );
});
