import assert from 'node:assert/strict';
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { NodeProcess } from '../../support/node-process.js';
import { recordLatency } from '../../support/attack-latencies.js';

/** Routes that must respond during any attack. */
const PATHS = ['/health/live', '/health/ready', '/status'];
const PAUSE_MS = 10;
const TIMEOUT_MS = 30_000;

interface Sample {
  readonly path: string;
  /** HTTP status, or 0 if there was no response. */
  readonly status: number;
  readonly ms: number;
}

/** The results of probing a node during one phase of a test. */
class ProbeResults {
  readonly #samples: readonly Sample[];

  constructor(samples: readonly Sample[]) {
    this.#samples = samples.toSorted((one, other) => one.ms - other.ms);
  }

  /** Probes that got no response, or a status other than 200. */
  get failed(): readonly Sample[] {
    return this.#samples.filter(({ status }) => status !== 200);
  }

  get count(): number {
    return this.#samples.length;
  }

  /** Returns the latency in milliseconds within which this share of all probes completed. */
  quantile(share: number): number {
    return this.#samples[Math.min(this.count - 1, Math.floor(this.count * share))]?.ms ?? 0;
  }

  toString(): string {
    const [p50, p99, max] = [0.5, 0.99, 1].map((share) => `${Math.round(this.quantile(share))} ms`);
    const slowest = this.#samples.at(-1)?.path;
    return `${this.count} probes, ${this.failed.length} failed, p50 ${p50}, p99 ${p99}, max ${max} (${slowest})`;
  }

  /** Asserts that every probe got a 200, and records the 99th percentile for the `attacks` benchmark. */
  expectHealthy(phase: string): void {
    const text = `${phase}: ${this.toString()}`;
    console.log(text);
    assert(this.count > 0, text);
    assert.deepEqual(this.failed.slice(0, 3), [], text);
    recordLatency({ phase, p99Ms: this.quantile(0.99) });
  }
}

/**
 * Probes the health and status routes of `node` on new connections while `attack` runs.
 * @param from the local address to connect from.
 */
export async function probeWhile(node: NodeProcess, attack: () => Promise<unknown>, from = '127.0.0.1') {
  const workerData = { port: node.httpPort, from, paths: PATHS, pauseMs: PAUSE_MS, timeoutMs: TIMEOUT_MS };
  const worker = new Worker(new URL('./probe-worker.mjs', import.meta.url), { workerData });
  try {
    await once(worker, 'online');
    tryPriorityChange(() => setPriority(constants.priority.PRIORITY_LOW));
    await attack().finally(() => tryPriorityChange(() => setPriority(constants.priority.PRIORITY_NORMAL)));
    const samples = once(worker, 'message') as Promise<[Sample[]]>;
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    worker.postMessage('stop');
    return new ProbeResults((await samples)[0]);
  } finally {
    await worker.terminate();
  }
}

/**
 * Changes the priority of the attacking thread, ignoring failure. A real attacker has a separate machine, so here the
 * attack gets only the CPU time that the nodes and the probe leave unused. On Linux the priority applies to this thread
 * alone. Only root may raise it again; for other users, nodes started later inherit the low priority.
 */
function tryPriorityChange(change: () => void): void {
  try {
    change();
  } catch {}
}
