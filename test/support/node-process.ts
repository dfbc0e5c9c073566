import { spawn, type ChildProcess } from 'node:child_process';
import { MALLOC_ENV, NODE_FLAGS } from '../../scripts/memory-settings.mjs';
import { freePort } from './free-port.js';
import { LAUNCHER } from './launcher.js';
import { onOutput } from './on-output.js';
import { waitFor } from './wait.js';

/** MINICHAIN_* variables, without the prefix. */
export type Settings = Readonly<Record<string, string>>;

/** The fields of a GET /chain response that the tests use. */
export interface ChainBody {
  readonly length: number;
  readonly tip: string;
  readonly blocks: readonly {
    readonly index: number;
    readonly hash: string;
    readonly transactions: readonly { readonly id: string; readonly kind: string; readonly data: string | null }[];
  }[];
}

/**
 * Disables keep-alive, because a node that is short of connection slots may close an idle connection just as it is
 * reused.
 */
const NO_KEEP_ALIVE = { connection: 'close' };

/** A node in a child process, run with `minichain start`, with its own ports and data directory. */
export class NodeProcess {
  readonly #output: string[] = [];
  #child: ChildProcess | undefined;
  #exit: number | NodeJS.Signals | null = null;

  private constructor(
    readonly nodeId: string,
    readonly httpPort: number,
    readonly p2pPort: number,
    readonly dataDir: string,
    /** The settings of the next spawn(). */
    public settings: Settings,
    private readonly prefix: readonly string[],
    /** The launcher script that the next spawn() runs. Change it to upgrade or downgrade the node. */
    public launcher: string,
  ) {}

  /**
   * @param prefix a command, with its arguments, that runs the node by exec, such as nsenter.
   * @param launcher scripts/minichain.mjs of another built version.
   */
  static async create(
    nodeId: string,
    dataDir: string,
    settings: Settings = {},
    prefix: readonly string[] = [],
    launcher = LAUNCHER,
  ): Promise<NodeProcess> {
    return new NodeProcess(nodeId, await freePort(), await freePort(), dataDir, settings, prefix, launcher);
  }

  get url(): string {
    return `http://127.0.0.1:${this.httpPort}`;
  }

  get p2pAddress(): string {
    return `127.0.0.1:${this.p2pPort}`;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** The node's standard output and error, across all restarts. */
  get output(): string {
    return this.#output.join('');
  }

  /**
   * Starts the process. Use ready() to wait until the node responds.
   * @param more settings that were not known when the node was created.
   */
  spawn(bootstrap: readonly Pick<NodeProcess, 'p2pAddress'>[] = [], more: Settings = {}): this {
    const [command, ...args] = [...this.prefix, process.execPath, ...NODE_FLAGS, this.launcher, 'start'];
    const child = spawn(command, args, {
      env: {
        ...MALLOC_ENV,
        PATH: process.env['PATH'],
        MINICHAIN_NODE_NODE_ID: this.nodeId,
        MINICHAIN_NODE_HTTP_PORT: String(this.httpPort),
        MINICHAIN_NODE_P2P_PORT: String(this.p2pPort),
        MINICHAIN_NODE_DATA_DIR: this.dataDir,
        MINICHAIN_NETWORK_BOOTSTRAP_NODES: bootstrap.map((node) => node.p2pAddress).join(','),
        MINICHAIN_BLOCKCHAIN_THREADS: '1',
        ...Object.fromEntries(
          Object.entries({ ...this.settings, ...more }).map(([key, value]) => [`MINICHAIN_${key}`, value]),
        ),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    onOutput(child, (chunk) => this.#output.push(chunk));
    this.#child = child;
    this.#exit = null;
    child.once('close', (code, signal) => {
      if (this.#child === child) this.#exit = code ?? signal;
    });
    return this;
  }

  async ready(limitMs = 90_000): Promise<this> {
    const isRunning = await waitFor(
      `${this.nodeId} is ready`,
      async () => {
        if (this.exit !== null) return 'no';
        return (await fetch(`${this.url}/health/ready`, { headers: NO_KEEP_ALIVE })).ok && 'yes';
      },
      limitMs,
    );
    if (isRunning === 'no') throw new Error(`${this.nodeId} is not running:\n${this.output}`);
    return this;
  }

  /** Sends a signal, waits for the process to exit, and returns its exit code or terminating signal. */
  async kill(signal: NodeJS.Signals = 'SIGTERM', limitMs = 12_000): Promise<number | NodeJS.Signals> {
    const child = this.#child;
    if (child === undefined) throw new Error(`${this.nodeId} was not started`);
    child.kill(signal);
    return waitFor(`${this.nodeId} ends on ${signal}`, () => this.exit ?? undefined, limitMs);
  }

  /** The exit code or signal. Null until the process has exited and `output` is complete. */
  get exit(): number | NodeJS.Signals | null {
    return this.#exit;
  }

  /**
   * Waits until the node's output contains this text. Waiting is necessary because a log line may arrive after the
   * response to the request that caused it.
   */
  async says(text: string): Promise<void> {
    await waitFor(`${this.nodeId} says "${text}"`, () => this.output.includes(text));
  }

  get<T>(path: string): Promise<T> {
    return this.#request(path, { method: 'GET' });
  }

  post<T>(path: string, body: unknown): Promise<T> {
    return this.#request(path, { method: 'POST', body: JSON.stringify(body) });
  }

  async #request<T>(path: string, init: RequestInit): Promise<T> {
    const send = (): Promise<Response> => fetch(this.url + path, { ...init, headers: NO_KEEP_ALIVE });
    let response = await send();
    // A test that is busy with thousands of sockets may send its request so long after connecting that the node
    // responds with 408. The node has not read that request, so it is safe to retry.
    if (response.status === 408) response = await send();
    if (response.ok) return (await response.json()) as T;
    throw new Error(`${init.method} ${path} of ${this.nodeId}: ${response.status} ${await response.text()}`);
  }

  /** Posts an entry; resolves with its id once the node has acknowledged it. */
  async submit(data: string): Promise<string> {
    return (await this.post<{ id: string }>('/blocks', { data })).id;
  }

  chain(): Promise<ChainBody> {
    return this.get<ChainBody>('/chain?limit=1000');
  }

  async connectedTo(...others: readonly NodeProcess[]): Promise<void> {
    await waitFor(`${this.nodeId} is connected to ${others.map((node) => node.nodeId).join(', ')}`, async () => {
      const { peers } = await this.get<{ peers: { id: string; connected: boolean }[] }>('/peers');
      return others.every((node) => peers.some((peer) => peer.id === node.nodeId && peer.connected));
    });
  }
}

/** All data entries of a chain, in order. */
export function entriesOf(chain: ChainBody): string[] {
  return chain.blocks.flatMap((block) => block.transactions.flatMap(({ data }) => (data === null ? [] : [data])));
}

/** Waits until all nodes have the same tip and `isDone` returns true for their chain, and returns that chain. */
export async function converged(
  nodes: readonly NodeProcess[],
  isDone: (chain: ChainBody) => boolean = () => true,
  limitMs = 60_000,
): Promise<ChainBody> {
  return waitFor(
    `${nodes.map((node) => node.nodeId).join(', ')} agree`,
    async () => {
      const chains = await Promise.all(nodes.map((node) => node.chain()));
      const [first] = chains;
      return first !== undefined && chains.every(({ tip }) => tip === first.tip) && isDone(first) ? first : undefined;
    },
    limitMs,
  );
}
