import { readFileSync } from 'node:fs';
import { beforeAll, vi } from 'vitest';
import type { NodeProcess } from '../../support/node-process.js';
import { useNodeProcesses, useSharedProcesses, type NodeProcesses } from '../../support/node-processes.js';
import { waitFor } from '../../support/wait.js';
import { scaled } from '../../support/scale.js';

const LIMIT_MS = 60_000;
/** An attack takes long, and longer on a machine that does other things too. */
const TEST_TIMEOUT_MS = scaled(300_000, 900_000);

/** Two honest nodes that are connected: one is attacked, and both have to go on. */
export class HonestPair {
  #entries = 0;

  constructor(
    /** The one under attack. */
    readonly victim: NodeProcess,
    readonly other: NodeProcess,
  ) {}

  /** As worksOn, again and again: long enough in the full form that one slow answer is not one of a hundred. */
  async keepsWorking(): Promise<void> {
    const endMs = performance.now() + scaled(0, 20_000);
    do await this.worksOn();
    while (performance.now() < endMs);
  }

  /** An entry that is posted at either node gets into a block that both have. */
  async worksOn(): Promise<void> {
    for (const [from, to] of [
      [this.victim, this.other],
      [this.other, this.victim],
    ] as const) {
      const id = await from.submit(`honest entry ${++this.#entries}`);
      await from.post('/mine', { blocks: 1 });
      await waitFor(
        `${to.nodeId} has the entry of ${from.nodeId}`,
        async () => (await to.get<{ status: string }>(`/transactions/${id}`)).status === 'confirmed',
        LIMIT_MS,
      );
    }
  }
}

interface PairOptions {
  /** Settings of the node under attack. */
  readonly own?: Readonly<Record<string, string>>;
  /** As for NodeProcess.create(), of the node under attack. */
  readonly prefix?: readonly string[];
  /** Settings of the other node. */
  readonly others?: Readonly<Record<string, string>>;
}

/** Entries are mined on POST /mine alone. */
const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };

/**
 * One pair for all tests of a describe block. Each attack comes from hosts of its own (`newHosts`), so that what earlier ones
 * were blamed for does not count.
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

/** For each test a pair of its own, with settings that are known in the test. */
export function useHonestPairs(): (options: PairOptions) => Promise<HonestPair> {
  vi.setConfig({ testTimeout: TEST_TIMEOUT_MS });
  const processes = useNodeProcesses(SETTINGS);
  return (options) => startPair(processes, options);
}

async function startPair({ create }: NodeProcesses, { own, prefix, others }: PairOptions): Promise<HonestPair> {
  const victim = await create('victim', own, prefix);
  const other = await create('other', others);
  await Promise.all([victim.spawn().ready(), other.spawn([victim]).ready()]);
  await other.connectedTo(victim);
  return new HonestPair(victim, other);
}

/** The most memory that a process has had so far, in MiB (Linux). */
export function peakMemoryMiB({ pid }: NodeProcess): number {
  const text = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(text)?.[1]) / 1024;
}

/** One reading of a metric, all series with these labels added up. */
export async function readMetric(node: NodeProcess, name: string, labels = ''): Promise<number> {
  const text = await (await fetch(`${node.url}/metrics`)).text();
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) && line.includes(labels));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}
