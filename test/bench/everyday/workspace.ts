import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ALL_NODES, ClusterProcess } from '../../support/cluster-process.js';
import { LAUNCHER } from '../../support/launcher.js';
import { NodeProcess } from '../../support/node-process.js';
import { removableDirectory } from '../../support/removable-directory.js';
import { copyChain, waitForIndex } from './inputs.js';

const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_AUTO_MINE: 'false', NODE_LOG_LEVEL: 'warn' };

interface RunOptions {
  readonly cwd?: string;
  readonly variables?: Readonly<Record<string, string>>;
}

/** The files and processes of one case, so that none outlives it. */
export class Workspace {
  readonly #directory = removableDirectory();
  readonly #closing = new AbortController();
  readonly #stops: (() => Promise<unknown>)[] = [];

  constructor(readonly seed: number) {}

  newFolder(): string {
    this.#closing.signal.throwIfAborted();
    return mkdtempSync(join(this.#directory.path, 'folder-'));
  }

  /** Returns the program's standard output. @throws if it fails, so that a failure is never timed as a result. */
  async run(program: string, args: readonly string[], { cwd, variables }: RunOptions = {}): Promise<string> {
    const env = { ...process.env, ...variables };
    const running = promisify(execFile)(program, args, { cwd, env, signal: this.#closing.signal });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  minichain(args: readonly string[], options?: RunOptions): Promise<string> {
    return this.run(process.execPath, [LAUNCHER, ...args], options);
  }

  /** Starts a node on a copy of `chain`, or else on an empty chain. */
  async startNode(chain?: string): Promise<NodeProcess> {
    const node = await NodeProcess.create('node-1', this.newFolder(), SETTINGS);
    if (chain !== undefined) copyChain(chain, node.dataDir);
    node.spawn();
    this.onClose(() => node.kill('SIGKILL'));
    await node.ready();
    await waitForIndex([node.url]);
    return node;
  }

  /** Starts `minichain cluster`, with a copy of `chain` on each node. */
  async startCluster(chain: string): Promise<ClusterProcess> {
    const [folder, nodes] = [this.newFolder(), [1, 2, 3]];
    for (const n of nodes) copyChain(chain, join(folder, `data${n}`));
    const starting = ClusterProcess.start(folder, { difficulty: 0, mayGrow: true, miners: ALL_NODES });
    this.onClose(async () => (await starting).stop());
    const cluster = await starting;
    await waitForIndex(nodes.map((n) => cluster.url(n)));
    return cluster;
  }

  onClose(stop: () => Promise<unknown>): void {
    this.#stops.push(stop);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    for (const result of await Promise.allSettled(this.#stops.map((stop) => stop()))) {
      if (result.status === 'rejected') console.error('could not clean up:', result.reason);
    }
    this.#directory.remove();
  }
}
