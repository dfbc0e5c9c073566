import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../support/free-port.js';
import { LAUNCHER } from '../support/launcher.js';
import type { NodeProcess } from '../support/node-process.js';
import type { NodeProcesses } from '../support/process-network.js';
import { waitFor } from '../support/wait.js';
import { createDisks, type Disks } from './disks.js';
import type { Network } from './network.js';

/** Upper bound for every wait and request. It only ends a run that is stuck; it is not an assertion about speed. */
export const TIMEOUT_MS = 120_000;
/** Small, so that an overload takes seconds. */
export const MEMPOOL_ENTRIES = 1_000;

export interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Buffer;
}

/** One member's machine: a node process, a disk for its data directory and a disk for its member folder. */
export class Member {
  #starts = 0;
  #kills = 0;

  private constructor(
    readonly node: NodeProcess,
    /** Address of the proxy in front of the node. */
    readonly p2pAddress: string,
    readonly memberFolder: string,
    readonly disks: Disks,
    /** Path of this machine's copy of members.txt. */
    readonly listPath: string,
  ) {}

  static async create(name: string, processes: NodeProcesses, network: Network): Promise<Member> {
    const memberFolder = processes.memberFolderOf(name);
    const listPath = join(processes.path, `${name}-members.txt`);
    const disks = await createDisks([processes.dataDirOf(name), memberFolder]);
    const p2pPort = await freePort();
    const p2pAddress = await network.addProxy(name, p2pPort);
    const settings = {
      NODE_P2P_PORT: String(p2pPort),
      NODE_ADVERTISED_ADDRESS: p2pAddress,
      NETWORK_NAME: 'finality',
      BLOCKCHAIN_DIFFICULTY: '2',
      MEMPOOL_MAX_TRANSACTIONS: String(MEMPOOL_ENTRIES),
      MEMBERS_LIST: listPath,
      MEMBERS_FOLDER: memberFolder,
    };
    const node = await processes.create(name, settings, disks.prefix);
    return new Member(node, p2pAddress, memberFolder, disks, listPath);
  }

  get name(): string {
    return this.node.nodeId;
  }

  /** The name in the member list. For example, the machine `acme.5` has a later key of the company `acme`. */
  get company(): string {
    return this.name.replace(/\.\d+$/, '');
  }

  /** Counts a process from before it can listen. */
  get starts(): number {
    return this.#starts;
  }

  /** Counts a process only once it has exited. */
  get kills(): number {
    return this.#kills;
  }

  /** Runs `minichain` on this member's machine and returns its standard output. */
  async cli(...args: readonly string[]): Promise<string> {
    const [command = process.execPath, ...rest] = [...this.disks.prefix, process.execPath, LAUNCHER, ...args];
    const { stdout } = await promisify(execFile)(command, rest, { env: { PATH: process.env['PATH'] } });
    return stdout;
  }

  /** Creates the member's key and returns its line for members.txt. */
  createKey(): Promise<string> {
    return this.cli('member', 'key', this.company, '--folder', this.memberFolder);
  }

  /** Starts the node and waits until it responds. */
  async start(peers: readonly Member[]): Promise<void> {
    this.#starts += 1;
    this.node.spawn(peers);
    const hasStartedOrExited = async (): Promise<boolean> =>
      this.node.exit !== null || (await this.get('/health/live')) !== undefined;
    await waitFor(`${this.name} responds`, hasStartedOrExited, TIMEOUT_MS);
    this.checkRunning();
  }

  checkRunning(): void {
    const { exit, output } = this.node;
    if (exit !== null) throw new Error(`${this.name} exited with ${exit}:\n${output.slice(-2000)}`);
  }

  async kill(): Promise<void> {
    this.checkRunning();
    await this.node.kill('SIGKILL', TIMEOUT_MS);
    this.#kills += 1;
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.checkRunning();
    if (this.node.pid !== undefined) process.kill(this.node.pid, signal);
  }

  /** Returns undefined if the connection fails, which is normal during a fault. */
  async request(path: string, init: RequestInit = {}): Promise<Reply | undefined> {
    try {
      const response = await fetch(this.node.url + path, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS) });
      return { status: response.status, headers: response.headers, body: Buffer.from(await response.arrayBuffer()) };
    } catch {
      return undefined;
    }
  }

  /** Returns the body of a 200 response, and undefined for any other outcome. */
  async get(path: string): Promise<Buffer | undefined> {
    const reply = await this.request(path);
    return reply?.status === 200 ? reply.body : undefined;
  }

  async getText(path: string): Promise<string | undefined> {
    return (await this.get(path))?.toString();
  }

  async getJson<T>(path: string): Promise<T | undefined> {
    const text = await this.getText(path);
    return text === undefined ? undefined : (JSON.parse(text) as T);
  }
}
