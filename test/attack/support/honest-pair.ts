import { readFileSync } from 'node:fs';
import { beforeAll, vi } from 'vitest';
import type { NodeProcess } from '../../support/node-process.js';
import { useNodeProcesses, useSharedProcesses, type NodeProcesses } from '../../support/node-processes.js';
import { waitFor } from '../../support/wait.js';
import { scaled } from '../../support/scale.js';

const LIMIT_MS = 60_000;
/** Attacks take a long time, especially on a busy machine. */
const TEST_TIMEOUT_MS = scaled(300_000, 900_000);

/** Two connected honest nodes. One is attacked, and both must keep working. */
export class HonestPair {
  #entries = 0;

  constructor(
    readonly victim: NodeProcess,
    readonly other: NodeProcess,
  ) {}

  /**
   * Repeats `confirmsEntries`. The long run lasts long enough that a single slow response cannot decide the 99th
   * percentile.
   */
  async keepsWorking(): Promise<void> {
    const endMs = performance.now() + scaled(0, 20_000);
    do await this.confirmsEntries();
    while (performance.now() < endMs);
  }

  /** Posts and mines an entry on each node, and waits until the opposite node has confirmed it. */
  async confirmsEntries(): Promise<void> {
    for (const [from, to] of [
      [this.victim, this.other],
      [this.other, this.victim],
    ] as const) {
      const id = await from.submit(`honest entry ${++this.#entries}`);
      const isConfirmedOn = async (node: NodeProcess): Promise<boolean> =>
        (await node.get<{ status: string }>(`/transactions/${id}`)).status === 'confirmed';
      // Earlier entries come first, and may fill more than one block.
      do await from.post('/mine', { blocks: 1 });
      while (!(await isConfirmedOn(from)));
      await waitFor(`${to.nodeId} has the entry of ${from.nodeId}`, () => isConfirmedOn(to), LIMIT_MS);
    }
  }
}

interface PairOptions {
  /** Settings of the node under attack. */
  readonly own?: Readonly<Record<string, string>>;
  /** Command prefix for the node under attack; see NodeProcess.create(). */
  readonly prefix?: readonly string[];
  /** Settings of the other node. */
  readonly others?: Readonly<Record<string, string>>;
}

/** Blocks are mined only on POST /mine. */
const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };

/**
 * Starts one pair for all tests of a describe block. Each attack uses fresh hosts (`newHosts`), so that penalties from
 * earlier attacks do not affect it.
 */
export function useHonestPair(options: PairOptions = {}): () => HonestPair {
  vi.setConfig({ testTimeout: TEST_TIMEOUT_MS });
  const processes = useSharedProcesses(SETTINGS);
  let pair: HonestPair;
  beforeAll(async () => {
    pair = await startPair(processes, options);
  });
  return () => pair;
}

/** Returns a function with which each test starts its own pair, for settings that are only known inside the test. */
export function useHonestPairs(): (options: PairOptions) => Promise<HonestPair> {
  vi.setConfig({ testTimeout: TEST_TIMEOUT_MS });
  const processes = useNodeProcesses(SETTINGS);
  return (options) => startPair(processes, options);
}

async function startPair(processes: NodeProcesses, { own, prefix, others }: PairOptions): Promise<HonestPair> {
  const victim = await processes.create('victim', own, prefix);
  const other = await processes.create('other', others);
  await processes.start([victim, other], (node) => (node === other ? [victim] : []));
  return new HonestPair(victim, other);
}

/** Returns the peak resident memory of a process in MiB (Linux only). */
export function peakMemoryMiB({ pid }: NodeProcess): number {
  const text = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(text)?.[1]) / 1024;
}

/** Returns the sum of all series of a metric that contain `labels`. */
export async function readMetric(node: NodeProcess, name: string, labels = ''): Promise<number> {
  const text = await (await fetch(`${node.url}/metrics`)).text();
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) && line.includes(labels));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}
