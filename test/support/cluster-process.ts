import { spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { ClusterChain } from '../../src/playground/lab/in-node/cluster-port.js';
import type { LabView } from '../../src/playground/lab/in-node/lab-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { freePort, freeRow, ROW_LENGTH } from './free-port.js';
import { isIdle } from './idle-lab.js';
import { LAUNCHER } from './launcher.js';
import { onOutput } from './on-output.js';
import { removableDirectory } from './removable-directory.js';
import { waitFor } from './wait.js';

/** A command's exit code and its combined standard output and error. */
export interface CommandResult {
  readonly code: number;
  readonly text: string;
}

/** Runs a `minichain` command in this process, against the node at `url`. */
export async function runCommand(url: string, ...args: readonly string[]): Promise<CommandResult> {
  // Most browser tests run no command, and need not load them.
  const { runCli } = await import('../../src/run-cli.js');
  let text = '';
  const output = { write: (part: string | Uint8Array) => (text += Buffer.from(part).toString()) };
  const code = await runCli(args, {
    env: { MINICHAIN_URL: url },
    stdin: Readable.from([]),
    stdout: output,
    stderr: output,
  });
  return { code, text };
}

/** Returns the three REST ports, and then the three peer ports. */
function portsOfRow(first: number): number[] {
  return [first, first + ROW_LENGTH / 2].flatMap((port) => [port, port + 1, port + 2]);
}

export const ALL_NODES: readonly number[] = [1, 2, 3];

interface ClusterOptions {
  /** Extra lines of TOML. */
  readonly settings?: string;
  readonly options?: readonly string[];
  /** The program that runs the cluster. It may build the project first. */
  readonly program?: readonly string[];
  /** The output to wait for instead of the usual. */
  readonly until?: RegExp;
  /** Gives the nodes consecutive ports, with room for up to 12 nodes. */
  readonly mayGrow?: boolean;
  readonly difficulty?: number;
  /**
   * The nodes that mine by themselves; added nodes do as node-1 does. By default that is only node-1, because several
   * miners race for each entry, and sometimes fork. Members take turns, so all of them mine.
   */
  readonly miners?: readonly number[];
}

/** A real `minichain cluster` process with three nodes and the lab enabled. */
export class ClusterProcess {
  readonly #output: string[] = [];
  readonly #child: ChildProcess;
  /** The exit code or signal, or null until the process has ended and all its output has been read. */
  #exit: number | NodeJS.Signals | null = null;
  #temporary: ReturnType<typeof removableDirectory> | undefined;

  private constructor(
    private readonly directory: string,
    private readonly ports: readonly number[],
    options: readonly string[],
    program: readonly string[],
  ) {
    this.#child = spawn(process.execPath, [...program, '--config-dir', directory, ...options], {
      env: { PATH: process.env['PATH'] },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    onOutput(this.#child, (chunk) => this.#output.push(chunk));
    this.#child.once('close', (code, signal) => (this.#exit = code ?? signal));
  }

  /** Starts the cluster and resolves when all nodes are connected. */
  static async start(
    directory: string,
    {
      settings = '',
      options = [],
      program = [LAUNCHER, 'cluster'],
      until = /three nodes connected|Ctrl-C ends/,
      mayGrow = false,
      difficulty = 2,
      miners = options.includes('--members') ? ALL_NODES : [1],
    }: ClusterOptions = {},
  ): Promise<ClusterProcess> {
    mkdirSync(directory, { recursive: true });
    const ports = mayGrow ? portsOfRow(await freeRow()) : await Promise.all(Array.from({ length: 6 }, freePort));
    const bootstrap = ports.slice(3).map((port) => `"127.0.0.1:${port}"`);
    for (const n of ALL_NODES) {
      const toml = [
        '[node]',
        `node_id = "node-${n}"\nhttp_port = ${ports[n - 1]}\np2p_port = ${ports[n + 2]}`,
        `data_dir = ${JSON.stringify(join(directory, `data${n}`))}`,
        `[network]\nbootstrap_nodes = [${bootstrap.join(', ')}]\nheartbeat_seconds = 1`,
        `[blockchain]\ndifficulty = ${difficulty}\nthreads = 1\nauto_mine = ${miners.includes(n)}\n${settings}`,
      ];
      writeFileSync(join(directory, `node${n}.toml`), `${toml.join('\n')}\n`);
    }
    const cluster = new ClusterProcess(directory, ports, options, program);
    return cluster.#waitFor(until, program[0] === LAUNCHER ? 60_000 : 300_000);
  }

  /** Stops the cluster if it does not print `until` in time. */
  async #waitFor(until: RegExp, limitMs: number): Promise<ClusterProcess> {
    try {
      await waitFor('the cluster is connected', () => this.#exit !== null || until.test(this.output), limitMs);
      if (this.#exit !== null) throw new Error(`the cluster has ended:\n${this.output}`);
    } catch (error) {
      await this.stop();
      throw error;
    }
    return this;
  }

  /** Starts another cluster with the same files and ports, after this one has ended. */
  async startAgain(): Promise<ClusterProcess> {
    const cluster = new ClusterProcess(this.directory, this.ports, [], [LAUNCHER, 'cluster']);
    return cluster.#waitFor(/three nodes connected/, 60_000);
  }

  /** Starts a cluster in a temporary directory, which stop() removes. */
  static async startTemporary(init: ClusterOptions = {}): Promise<ClusterProcess> {
    const directory = removableDirectory();
    const cluster = await ClusterProcess.start(directory.path, init);
    cluster.#temporary = directory;
    return cluster;
  }

  get output(): string {
    return this.#output.join('');
  }

  /** Returns the URL of node `n`. An added node is expected on the port after the previous node's. */
  url(n: number): string {
    return `http://127.0.0.1:${n <= 3 ? this.ports[n - 1] : this.ports[0]! + n - 1}`;
  }

  p2pAddress(n: number): string {
    return `127.0.0.1:${this.ports[n + 2]}`;
  }

  /** Runs a `minichain` command against node 1, 2 or 3. */
  command(n: number, ...args: readonly string[]): Promise<CommandResult> {
    return runCommand(this.url(n), ...args);
  }

  async get<T>(n: number, path: string): Promise<T> {
    const response = await fetch(this.url(n) + path);
    if (!response.ok) throw new Error(`GET ${path} of node-${n}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  lab(n: number): Promise<LabView> {
    return this.get<LabView>(n, '/lab');
  }

  post(n: number, path: string, body?: unknown): Promise<Response> {
    return fetch(this.url(n) + path, { method: 'POST', ...(body === undefined ? {} : { body: JSON.stringify(body) }) });
  }

  /** Mines, and resolves with the new tip. */
  async mine(n: number, blocks: number): Promise<string> {
    const { blocks: mined } = (await (await this.post(n, '/mine', { blocks })).json()) as {
      blocks: { hash: string }[];
    };
    return mined.at(-1)!.hash;
  }

  /** Waits until these nodes have this tip. */
  async agree(tip: string, ...nodes: readonly number[]): Promise<void> {
    await waitFor(
      `nodes ${nodes.join(', ')} have ${tip}`,
      async () => {
        const all = await Promise.all(nodes.map((n) => this.get<Status>(n, '/status')));
        return all.every((status) => status.tip === tip);
      },
      90_000,
    );
  }

  /**
   * Waits until a change to a matching chain is over. Before that, one node may respond while another is still down,
   * and the cluster refuses the next change.
   */
  async onChain(isWanted: (chain: ClusterChain) => boolean): Promise<void> {
    const hasStarted = async (): Promise<boolean | undefined> =>
      (await this.lab(1)).chains?.some((chain) => chain.isCurrent && !chain.isStarting && isWanted(chain));
    await waitFor('all nodes run on the expected chain', hasStarted, 90_000);
  }

  /** Waits until no lesson owns the lab, and all nodes are back on one of the reader's chains. */
  async lessonHasLeft(): Promise<void> {
    await this.onChain(({ lesson }) => lesson === undefined);
    await waitFor('the lesson has given up the lab', async () => isIdle(await this.lab(1)), 90_000);
  }

  /**
   * Ends what a test has left in the lab, and waits until all nodes run on one tip, are connected and have nothing to
   * mine. The nodes stay on their chain.
   */
  async settle(): Promise<void> {
    const { n, lab } = await waitFor('no change of chain is in progress', () => this.#labAtRest(), 90_000);
    const lease = lab.owner?.lease;
    for (const path of [...(lease === undefined ? [] : [`/lab/leases/${lease}/end`]), '/lab/reset']) {
      const response = await this.post(n, path);
      if (!response.ok) throw new Error(`POST ${path} of node-${n}: ${response.status} ${await response.text()}`);
    }
    await waitFor('the nodes are connected, and agree', () => this.#agreeAtRest(), 90_000);
  }

  /** Returns the lab of the first node that responds, unless the chain is changing. */
  async #labAtRest(): Promise<{ n: number; lab: LabView } | false> {
    const first = await Promise.any(ALL_NODES.map(async (n) => ({ n, lab: await this.lab(n) })));
    return isIdle({ chains: first.lab.chains }) && first;
  }

  async #agreeAtRest(): Promise<boolean> {
    const all = await Promise.all(ALL_NODES.map((n) => this.get<Status>(n, '/status')));
    if (all.some(({ peers, mining }) => peers.connected < 2 || mining.active)) return false;
    // A node may wait a moment before it mines another node's entry.
    if (all.some(({ mining }) => mining.auto) && all.some(({ mempool }) => mempool.transactions > 0)) return false;
    const count = (field: 'tip' | 'chainWork'): number => new Set(all.map((status) => status[field])).size;
    // Only a further block decides a tie.
    if (count('tip') > 1 && count('chainWork') === 1) await this.mine(1, 1);
    return count('tip') === 1;
  }

  /** Waits until node `n` has exactly `others` peers. */
  async connected(n: number, others: number): Promise<void> {
    await waitFor(
      `node-${n} has ${others} peers`,
      async () => (await this.get<Status>(n, '/status')).peers.connected === others,
      90_000,
    );
  }

  /** Sends SIGINT, as Ctrl-C does, and returns the exit code or signal. */
  async stop(): Promise<number | NodeJS.Signals> {
    this.#child.kill('SIGINT');
    const exit = await this.ended();
    this.#temporary?.remove();
    return exit;
  }

  /** Kills the cluster's own process. Its nodes then stop by themselves. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.ended();
  }

  /** Waits for the process to exit, and returns the exit code or signal. */
  async ended(): Promise<number | NodeJS.Signals> {
    return waitFor('the cluster ends', () => this.#exit ?? undefined, 30_000);
  }
}
