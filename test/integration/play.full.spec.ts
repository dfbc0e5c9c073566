import { spawn, type ChildProcess } from 'node:child_process';
import { globSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { scaled } from '../support/scale.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { Tmux } from '../support/tmux.js';
import { waitFor } from '../support/wait.js';

const tmux = needOf('tmux');
const BUILT_IN = globSync('src/playground/play/scenarios/*.toml').map((path) => basename(path, '.toml'));
/** The scenarios to run. Each starts its own nodes. */
const PLAYED = scaled(['forger', 'lost-payment', 'soft-fork', 'hard-fork'], BUILT_IN);
const PAY = 'pay = 5, from = "alice", to = "bob"';

/** A `minichain play` process with its own temporary directory, in which its nodes keep their data. */
class Play {
  readonly directory = temporaryDirectory();
  out = '';
  err = '';
  readonly #child: ChildProcess;

  constructor(...args: readonly string[]) {
    const env = {
      PATH: process.env['PATH'],
      TMPDIR: this.directory,
      // Without this variable, which CI sets, each run compiles the program again into its temporary directory.
      NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
      // The port represents the user's own node settings, which the scenario's nodes must ignore.
      MINICHAIN_NODE_HTTP_PORT: '1',
    };
    this.#child = spawn(process.execPath, [LAUNCHER, 'play', ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child.stdout!.setEncoding('utf8').on('data', (chunk: string) => (this.out += chunk));
    this.#child.stderr!.setEncoding('utf8').on('data', (chunk: string) => (this.err += chunk));
  }

  /** Resolves to the exit code once the process has exited and its output has been read. */
  readonly ended = new Promise<number | null>((done) => {
    queueMicrotask(() => this.#child.once('close', done));
  });

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Closes the output pipe, as `| head -1` does. */
  stopReading(): void {
    this.#child.stdout!.destroy();
  }

  /** Process ids of the scenario's nodes. */
  get nodes(): number[] {
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && Number(name) !== this.#child.pid)
      .filter((pid) => environmentOf(pid).includes(`MINICHAIN_NODE_DATA_DIR=${this.directory}`))
      .map(Number);
  }

  /** Waits for the nodes to exit, and returns the files left in the temporary directory. */
  async leftovers(): Promise<string[]> {
    await waitFor('the nodes have exited', () => this.nodes.length === 0);
    // Ignore the cache that Node.js keeps in the same directory.
    return readdirSync(this.directory).filter((name) => name.startsWith('minichain'));
  }
}

function environmentOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8');
  } catch {
    return '';
  }
}

function fileWith(steps: string, nodes = 1, head = ''): string {
  const path = join(temporaryDirectory(), 'x.toml');
  writeFileSync(path, `title = "A test"\nnodes = ${nodes}\n${head}steps = [\n${steps}\n]\n`);
  return path;
}

describe('minichain play', () => {
  it.each(PLAYED)('meets all expectations of the scenario %s', async (name) => {
    const play = new Play(name, '--json');
    const code = await play.ended;
    // Mining is random, so a step may last long enough to print progress lines.
    const errors = play.err.replaceAll(/^(?:(?:waiting|looking): .*|[a-z_, ]+) \(\d+ (?:s|min(?: \d+ s)?)\)\n/gm, '');
    expect([code, errors], play.out).toEqual([0, '']);
    const lines = play.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { readonly type: string });
    expect(lines.at(-1)).toMatchObject({ type: 'end', held: expect.any(Number), failure: null });
    expect(await play.leftovers()).toEqual([]);
  });

  it('gives the network a shape, which a dead centre splits', async () => {
    const steps = [
      '{ shape = "star", ms = 20 }, { wait_until = "connected" }, { kill = "node-1" }',
      '{ mine = 2, on = "node-2" }, { mine = 1, on = "node-3" }, { expect = "split" }',
      '{ shape = "line" }, { wait_until = "agree" }',
      '{ shape = "star" }, { expect = "connected" }',
    ];
    const play = new Play(fileWith(steps.join(',\n'), 3));
    expect(await play.ended).toBe(1);
    expect(play.err.replaceAll(/\s+/g, ' ')).toContain('but the shape has no link from node-2 to node-3');
    expect(play.out).toContain('the network is now a star around node-1');
  });

  it('starts a node with the mining that was set while it was down', async () => {
    const steps = [
      '{ mining = "off" }, { post = "Hello" }, { kill = "node-2" }, { mining = "entries", on = "node-2" }',
      '{ start = "node-2" }, { wait_until = "confirmed", entry = "Hello" }',
    ];
    const play = new Play(fileWith(steps.join(',\n'), 2));
    expect(await play.ended, play.err).toBe(0);
  });

  it('reports the line, the expected state and the actual state when an expectation fails', async () => {
    const path = fileWith(
      '{ post = "a", on = "node-1" },\n{ wait_until = "block", number = 9, within = 0.5 },\n{ heal = true }',
    );
    const play = new Play(path);
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: expected within 0\.5 s: node-1 has block 9; but node-1 is on block \d\n$/);
    expect(play.out).toMatch(/posted "a" on node-1\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it.each([
    [
      'names another rule',
      '{ cheat = "little-work" }, { expect = "refused" },\n{ expect = "refused", rule = "bad-sig" }',
      ' with bad-sig; but node-2 refused it: work is missing (high-hash). 100 penalty points: node-1 is banned.\n',
    ],
    [
      'never got the block',
      '{ cut = "node-2" }, { cheat = "little-work" },\n{ expect = "refused" }',
      '; but node-2 did not get it: it has no link to the sender, and no node passed the block on to it.\n',
    ],
  ])('fails an expected refusal if the receiver %s', async (_, steps, ending) => {
    const play = new Play(fileWith(steps, 2));
    expect(await play.ended).toBe(1);
    expect(play.err.replaceAll(/\s+/g, ' ')).toContain(
      `x.toml:5: expected: node-2 refused the block of node-1${ending.trimEnd()}`,
    );
  });

  it.each([
    [
      'equals its own on another node',
      `{ cut = "node-2" }, { ${PAY} },\n{ ${PAY}, on = "node-2" }`,
      'was not sent: it equals the one that an earlier step posted on node-1, so this step would add none',
    ],
    [
      'needs more than the wallet has',
      `\n{ pay = 50, from = "alice", to = "bob" }`,
      'was not sent: the wallet can pay at most 49.99',
    ],
  ])('fails a payment that %s', async (_, steps, reason) => {
    const play = new Play(
      fileWith(`{ mine = 3, to = "alice" }, { wait_until = "agree" }, ${steps}`, 2, 'coins = true\n'),
    );
    expect(await play.ended).toBe(1);
    expect(play.err.replaceAll(/\s+/g, ' ')).toMatch(/x\.toml:6: the payment alice → bob /);
    expect(play.err.replaceAll(/\s+/g, ' ')).toContain(reason);
  });

  it('shows each message once between the steps, and does not warn of a node that is yet to start', async () => {
    const steps =
      '{ mine = 1 }, { start = "node-2" }, { wait_until = "agree" }, { say = "Next" }, { mine = 1 }, { wait_until = "agree" }';
    const play = new Play(fileWith(steps, 2), '--messages');
    expect([await play.ended, play.err]).toEqual([0, expect.not.stringContaining('warning')]);
    expect(play.out).toMatch(
      /started node-2\n.*node-2 → node-1 .*agree on block 1\n.*Next\n.*new block 2.*agree on block 2/s,
    );
    expect(play.out.match(/node-1 → node-2 +new block 2/g)).toHaveLength(1);
  });

  it('prints messages as lines of JSON', async () => {
    const play = new Play(fileWith('{ cheat = "future-time" }', 2), '--messages', '--json');
    expect(await play.ended).toBe(0);
    const lines = play.out
      .trimEnd()
      .split('\n')
      .map((line): unknown => JSON.parse(line));
    const message = expect.objectContaining({ kind: 'verdict', from: 'node-2', to: 'node-1' });
    expect(lines).toContainEqual({ type: 'message', message });
  });

  it('stops the nodes and cleans up on Ctrl-C', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ wait_until = "split" }'));
    await waitFor('the scenario has started', () => play.out.includes('Now'));
    expect(play.nodes).toHaveLength(1);
    play.signal('SIGINT');
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: stopped before the end\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it('reports a node that dies, and exits', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ wait_until = "split" }'));
    await waitFor('the scenario has started', () => play.out.includes('Now'));
    process.kill(play.nodes[0]!, 'SIGKILL');
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: node-1 exited unexpectedly \(killed by SIGKILL\)\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it.skipIf(tmux.isMissing)(`waits for Enter after a text with --step${tmux.note}`, async () => {
    const path = fileWith('{ say = "Who finds the block?" },\n{ mine = 1 },\n{ expect = "block", number = 1 }');
    const screen = new Tmux(`${MINICHAIN} play ${shellQuote(path)} --step; read -r end`);
    onTestFinished(() => screen.close());
    await screen.shows(/^Who finds the block\?\n\[Enter\]$/m);
    screen.keys('Enter');
    await screen.shows('node-1 mined 1 block', '1 expectation held in ');
  });

  it('stops the nodes and cleans up when its output is closed', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ mine = 1 },\n{ mine = 1 },\n{ wait_until = "split" }'));
    await waitFor('the scenario has started', () => play.out.includes('A test'));
    play.stopReading();
    expect(await play.ended).toBe(141);
    expect(await play.leftovers()).toEqual([]);
  });
});
