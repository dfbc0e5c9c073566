import { spawn, type ChildProcess } from 'node:child_process';
import { globSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { shellQuote } from '../../src/common/shell-quote.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { scaled } from '../support/scale.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { Tmux } from '../support/tmux.js';
import { waitFor } from '../support/wait.js';

const tmux = needOf('tmux');
const BUILT_IN = globSync('src/playground/play/scenarios/*.toml').map((path) => basename(path, '.toml'));
/** Each starts nodes of its own. */
const PLAYED = scaled(['late-joiner', 'forger'], BUILT_IN);

/** `minichain play`, whose nodes keep their data below a directory of its own. */
class Play {
  readonly directory = temporaryDirectory();
  out = '';
  err = '';
  readonly #child: ChildProcess;

  constructor(...args: readonly string[]) {
    // Settings of the user's own nodes, which are not for these.
    const env = { PATH: process.env['PATH'], TMPDIR: this.directory, MINICHAIN_NODE_HTTP_PORT: '1' };
    this.#child = spawn(process.execPath, [LAUNCHER, 'play', ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child.stdout!.on('data', (chunk: Buffer) => (this.out += String(chunk)));
    this.#child.stderr!.on('data', (chunk: Buffer) => (this.err += String(chunk)));
  }

  /** Its exit code, once it has ended and its output is read. */
  readonly ended = new Promise<number | null>((done) => {
    queueMicrotask(() => this.#child.once('close', done));
  });

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** As `| head -1` does. */
  stopReading(): void {
    this.#child.stdout!.destroy();
  }

  /** Process ids of its nodes. */
  get nodes(): number[] {
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && Number(name) !== this.#child.pid)
      .filter((pid) => environmentOf(pid).includes(`MINICHAIN_NODE_DATA_DIR=${this.directory}`))
      .map(Number);
  }

  /** What it has left behind, once its nodes have ended. */
  async leftovers(): Promise<string[]> {
    await waitFor('its nodes have ended', () => this.nodes.length === 0);
    // Node.js keeps a cache there, too.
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

function fileWith(steps: string): string {
  const path = join(temporaryDirectory(), 'x.toml');
  writeFileSync(path, `title = "A test"\nnodes = 1\nsteps = [\n${steps}\n]\n`);
  return path;
}

describe('minichain play', () => {
  it.each(PLAYED)('%s: all that it expects holds', async (name) => {
    const play = new Play(name, '--json');
    const code = await play.ended;
    expect([code, play.err], play.out).toEqual([0, '']);
    const lines = play.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { readonly type: string });
    expect(lines.at(-1)).toMatchObject({ type: 'end', held: expect.any(Number), failure: null });
    expect(await play.leftovers()).toEqual([]);
  });

  it('an expectation that fails: names the line, what was expected and what there is', async () => {
    const path = fileWith(
      '{ post = "a", on = "node-1" },\n{ wait_until = "block", number = 9, within = 0.5 },\n{ heal = true }',
    );
    const play = new Play(path);
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: expected within 0\.5 s: node-1 has block 9; but node-1 is on block \d\n$/);
    expect(play.out).toMatch(/posted "a" on node-1\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it('Ctrl-C: ends the nodes, and leaves nothing behind', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ wait_until = "split" }'));
    await waitFor('it has begun', () => play.out.includes('Now'));
    expect(play.nodes).toHaveLength(1);
    play.signal('SIGINT');
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: stopped before the end\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it('a node that dies: says so, and ends', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ wait_until = "split" }'));
    await waitFor('it has begun', () => play.out.includes('Now'));
    process.kill(play.nodes[0]!, 'SIGKILL');
    expect(await play.ended).toBe(1);
    expect(play.err).toMatch(/x\.toml:5: node-1 has ended by itself \(killed by SIGKILL\)\n$/);
    expect(await play.leftovers()).toEqual([]);
  });

  it.skipIf(tmux.isMissing)(`--step: goes on after a text when Enter is pressed${tmux.note}`, async () => {
    const path = fileWith('{ say = "Who finds the block?" },\n{ mine = 1 },\n{ expect = "block", number = 1 }');
    const screen = new Tmux(`${MINICHAIN} play ${shellQuote(path)} --step; read -r end`);
    onTestFinished(() => screen.close());
    await screen.shows(/^Who finds the block\?\n\[Enter\]$/m);
    screen.keys('Enter');
    await screen.shows('node-1 mined 1 block', '1 expectation held in ');
  });

  it('a reader that goes away: ends the nodes, and leaves nothing behind', async () => {
    const play = new Play(fileWith('{ say = "Now" },\n{ mine = 1 },\n{ mine = 1 },\n{ wait_until = "split" }'));
    await waitFor('it has begun', () => play.out.includes('A test'));
    play.stopReading();
    expect(await play.ended).toBe(141);
    expect(await play.leftovers()).toEqual([]);
  });
});
