import { HardenedContainer, connect, containerById, disconnect, type NetworkAttachment } from './docker-container.js';
import { outputOf, type Container } from './docker-engine.js';
import type { ChainBody } from './node-process.js';
import { waitFor } from './wait.js';

const HTTP_PORT = 8091;
/** A short timeout, because a stopped or partitioned node never responds. */
const REQUEST_MS = 5_000;
const POST_MS = 30_000;
/**
 * Timeout for expensive requests to a node that is known to be running. It is long because in CI the nodes share two
 * cores with a browser.
 */
export const WORK_MS = 180_000;
const PAGE = 1_000;
/** The same grace period as `docker stop -t 10`. */
const STOP_SECONDS = 10;

export interface DockerNodeOptions {
  readonly nodeId: string;
  readonly image: string;
  readonly run: string;
  /** Name of the container and of its volume. */
  readonly name: string;
  /**
   * The network through which the REST API's port is published, and on which Prometheus scrapes the node. Its name must
   * sort before the P2P network's, because Docker publishes ports through the first network by name.
   */
  readonly ops: NetworkAttachment;
  readonly p2p: NetworkAttachment;
  /** MINICHAIN_* variables, without the prefix. */
  readonly settings: Readonly<Record<string, string>>;
  /** Extra read-only volumes, as a map from volume name to mount path. */
  readonly volumes?: Readonly<Record<string, string>>;
}

export interface NodeStatus {
  readonly nodeId: string;
  readonly height: number;
  readonly tip: string;
  readonly chainWork: string;
  readonly version: string;
  readonly mempool: { readonly transactions: number };
}

type Block = ChainBody['blocks'][number] & { readonly previousHash: string; readonly miner: string };

/** A node in a container with its own volume, observed through its REST API and the Docker engine. */
export class DockerNode {
  #container: Container | undefined;
  #url: string | undefined;
  #attachments: readonly NetworkAttachment[];
  #image: string;

  constructor(private readonly options: DockerNodeOptions) {
    this.#attachments = [options.p2p];
    this.#image = options.image;
  }

  get nodeId(): string {
    return this.options.nodeId;
  }

  get volume(): string {
    return this.options.name;
  }

  get container(): Container {
    if (this.#container === undefined) throw new Error(`${this.nodeId} has no container`);
    return this.#container;
  }

  /** Creates and starts a container on the node's volume, optionally from a different image. */
  async create(image = this.#image): Promise<this> {
    const { nodeId, run, name, ops, settings, volumes = {} } = this.options;
    this.#image = image;
    const variables = Object.entries({ NODE_NODE_ID: nodeId, BLOCKCHAIN_THREADS: '1', ...settings });
    const container = new HardenedContainer(image, run, name)
      .withNetworks(ops, ...this.#attachments)
      .withLoopbackPort(HTTP_PORT)
      .withoutHealthCheck()
      .withEnvironment(Object.fromEntries(variables.map(([key, value]) => [`MINICHAIN_${key}`, value])))
      .withBindMounts([
        { source: name, target: '/data' },
        ...Object.entries(volumes).map(([source, target]) => ({ source, target, mode: 'ro' as const })),
      ]);
    this.#container = await containerById((await container.start()).getId());
    await this.#findUrl();
    return this;
  }

  /** Starts the container that was killed or stopped. */
  async start(): Promise<this> {
    await this.container.start();
    await this.#findUrl();
    return this;
  }

  async ready(limitMs = 45_000): Promise<this> {
    try {
      await waitFor(`${this.nodeId} is ready`, async () => (await this.fetch('/health/ready')).ok, limitMs);
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${await this.tail()}`, { cause: error });
    }
    return this;
  }

  kill(): Promise<unknown> {
    return this.container.kill();
  }

  /** Sends SIGTERM and returns the exit code, which is 137 if the engine had to kill the node after ten seconds. */
  async stop(): Promise<number> {
    await this.container.stop({ t: STOP_SECONDS });
    return (await this.container.inspect()).State.ExitCode;
  }

  async restart(): Promise<this> {
    await this.container.restart({ t: STOP_SECONDS });
    await this.#findUrl();
    return this;
  }

  async pause(): Promise<void> {
    // Retry, because with cgroups v1 the engine can fail to freeze short-lived processes such as a health check.
    await waitFor(`${this.nodeId} is paused`, async () => {
      if ((await this.container.inspect()).State.Paused) return true;
      await this.container.pause();
      return true;
    });
  }

  unpause(): Promise<unknown> {
    return this.container.unpause();
  }

  /** Removes the container; the volume stays. */
  async remove(): Promise<void> {
    await this.container.remove({ force: true });
    this.#container = undefined;
  }

  /** Moves the node to other P2P networks. Without arguments, disconnects it from all of them. */
  async move(...attachments: readonly NetworkAttachment[]): Promise<void> {
    for (const { network } of this.#attachments) await disconnect(this.container.id, network);
    this.#attachments = attachments;
    for (const attachment of attachments) await connect(this.container.id, attachment);
  }

  /** @throws Error if the node is not on that network. */
  async addressOn(network: string): Promise<string> {
    const { NetworkSettings } = await this.container.inspect();
    const address = NetworkSettings.Networks[network]?.IPAddress;
    if (address === undefined || address === '') throw new Error(`${this.nodeId} has no address on ${network}`);
    return address;
  }

  async tail(lines = 20): Promise<string> {
    const { stdout, stderr } = await outputOf(this.container);
    return (stdout + stderr).trim().split('\n').slice(-lines).join('\n');
  }

  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    if (this.#url === undefined) return Promise.reject(new Error(`${this.nodeId} publishes no port`));
    return fetch(this.#url + path, { signal: AbortSignal.timeout(REQUEST_MS), ...init });
  }

  async get<T>(path: string, limitMs = REQUEST_MS): Promise<T> {
    const response = await this.fetch(path, { signal: AbortSignal.timeout(limitMs) });
    if (!response.ok) throw new Error(`GET ${path} of ${this.nodeId}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  async post<T>(path: string, body: unknown, headers: Record<string, string> = {}, limitMs = POST_MS): Promise<T> {
    const init = { method: 'POST', body: JSON.stringify(body), headers };
    const response = await this.fetch(path, { ...init, signal: AbortSignal.timeout(limitMs) });
    if (!response.ok) throw new Error(`POST ${path} of ${this.nodeId}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  status(): Promise<NodeStatus> {
    return this.get('/status');
  }

  async peerIds(): Promise<string[]> {
    const { peers } = await this.get<{ peers: { id: string | null; connected: boolean }[] }>('/peers');
    return peers.flatMap(({ id, connected }) => (connected && id !== null ? [id] : [])).toSorted();
  }

  mine(blocks = 1): Promise<unknown> {
    return this.post('/mine', { blocks }, {}, WORK_MS);
  }

  /** The whole active chain. */
  async chain(): Promise<Block[]> {
    const blocks: Block[] = [];
    for (;;) {
      const page = await this.get<{ blocks: Block[] }>(`/chain?from=${blocks.length}&limit=${PAGE}`, WORK_MS);
      blocks.push(...page.blocks);
      if (page.blocks.length < PAGE) return blocks;
    }
  }

  /**
   * Looks up the node's URL, because published ports change on every start. The URL is undefined if the container has
   * already exited.
   */
  async #findUrl(): Promise<void> {
    const { NetworkSettings } = await this.container.inspect();
    const port = NetworkSettings.Ports[`${HTTP_PORT}/tcp`]?.[0]?.HostPort;
    this.#url = port === undefined ? undefined : `http://127.0.0.1:${port}`;
  }
}
