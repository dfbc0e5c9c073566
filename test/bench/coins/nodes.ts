import { join } from 'node:path';
import { NodeProcess } from '../../support/node-process.js';
import { waitFor } from '../../support/wait.js';
import { SETTINGS, type CoinChain } from './chains.js';

const SYNC_LIMIT_MS = 600_000;

/** Starts the joiner, and returns the milliseconds that it needs to reach `height`, without its start-up. */
export async function sync(
  joiner: NodeProcess,
  source: NodeProcess,
  height: number,
  onHeight: (height: number) => void = () => {},
): Promise<number> {
  process.kill(source.pid!, 'SIGSTOP');
  joiner.spawn([source]);
  await waitFor(`${joiner.nodeId} responds`, () => joiner.get('/status'));
  process.kill(source.pid!, 'SIGCONT');
  const startMs = performance.now();
  const hasSynced = async (): Promise<boolean> => {
    const status = await joiner.get<{ height: number }>('/status');
    onHeight(status.height);
    return status.height === height;
  };
  await waitFor(`${joiner.nodeId} has synced`, hasSynced, SYNC_LIMIT_MS);
  return performance.now() - startMs;
}

/** The processes of a run, so that none outlives it. */
export class Nodes {
  readonly #created: NodeProcess[] = [];
  #isClosed = false;

  constructor(private readonly directory: string) {}

  async create(name: string): Promise<NodeProcess> {
    const node = await NodeProcess.create(name, join(this.directory, name), SETTINGS);
    if (this.#isClosed) throw new Error('the benchmark has ended');
    this.#created.push(node);
    return node;
  }

  async start(name: string, chain?: CoinChain): Promise<NodeProcess> {
    const node = await this.create(name);
    chain?.store(node.dataDir);
    await node.spawn().ready();
    // A stored chain lacks the history index. Building it would delay every request by several slices of 5 ms.
    await waitFor(`${name} has indexed its chain`, async () => {
      const { indexedHeight } = await node.get<{ indexedHeight: number }>('/history?key=none');
      return indexedHeight === (chain?.blocks.length ?? 0);
    });
    return node;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const started = this.#created.filter(({ pid }) => pid !== undefined);
    await Promise.all(started.map((node) => node.kill('SIGKILL')));
  }
}
