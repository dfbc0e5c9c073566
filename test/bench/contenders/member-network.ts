import { mkdirSync } from 'node:fs';
import type { Status } from '../../../src/client/answers.js';
import { MinichainClient } from '../../../src/client/client.js';
import { MEMBER_DIFFICULTY } from '../../../src/node/base/config/schema.js';
import { writeMembers } from '../../support/members.js';
import type { NodeProcess, Settings } from '../../support/node-process.js';
import { NodeProcesses } from '../../support/process-network.js';
import { SlowLink } from '../../support/slow-link.js';
import { waitFor } from '../../support/wait.js';
import { RECORD_KEY, nextText, type ComparedLog } from './writers.js';

/** Settings that the manual recommends for a new member network. */
const NEW_NETWORK = { BLOCKCHAIN_DIFFICULTY: String(MEMBER_DIFFICULTY), BLOCKCHAIN_FAST_BLOCKS: 'true' };
const UNTIL_FINAL = { final: true, timeoutMs: 120_000 } as const;

export interface NetworkOptions {
  readonly size?: number;
  readonly settings?: Settings;
  readonly roundTripMs?: number;
  /** The bandwidth between each pair of nodes. It needs `roundTripMs`. */
  readonly bytesPerSecond?: number;
  readonly hasMembers?: boolean;
  /** scripts/minichain.mjs of another built version. */
  readonly launcher?: string;
  /** A command that runs each node by exec. */
  readonly prefix?: readonly string[];
}

/** Fully connected nodes, each in its own process. A write is `client.submit(text, { final: true })`. */
export class MemberNetwork implements ComparedLog {
  readonly clients: readonly MinichainClient[];
  readonly #writersClients: MinichainClient[] = [];

  private constructor(
    readonly nodes: readonly NodeProcess[],
    private readonly links: readonly SlowLink[],
    private readonly processes: NodeProcesses,
  ) {
    this.clients = nodes.map(({ url }) => new MinichainClient(url));
  }

  static async start(directory: string, options: NetworkOptions = {}): Promise<MemberNetwork> {
    const { size = 3, settings = NEW_NETWORK, roundTripMs, bytesPerSecond, hasMembers = true } = options;
    mkdirSync(directory, { recursive: true });
    const names = Array.from({ length: size }, (_, n) => `member${n + 1}`);
    const list = writeMembers(directory, names);
    const links =
      roundTripMs === undefined
        ? []
        : names.map(() => new SlowLink({ roundTripMs, ...(bytesPerSecond && { bytesPerSecond, isDedicated: true }) }));
    const processes = new NodeProcesses({ NETWORK_NAME: 'bench', ...settings }, directory);
    const nodes = await Promise.all(
      names.map(async (name, n) => {
        const own = (await links[n]?.reserveAddress())?.settings;
        const node = hasMembers
          ? await processes.createMember(name, list, own, options.prefix)
          : await processes.create(name, own, options.prefix);
        node.launcher = options.launcher ?? node.launcher;
        return node;
      }),
    );
    const network = new MemberNetwork(nodes, links, processes);
    try {
      await processes.start(nodes);
      // The founders' approvals add blocks, and would delay the first measurements.
      if (hasMembers) await network.#allReport('the member list is in the log', (one) => one.memberList?.version === 1);
      await network.idle();
      return network;
    } catch (error) {
      await network.stop();
      throw error;
    }
  }

  get pids(): number[] {
    return this.nodes.flatMap(({ pid }) => pid ?? []);
  }

  write(writer: number, text: string): Promise<unknown> {
    return this.clients[writer % this.clients.length]!.submit(text, UNTIL_FINAL);
  }

  writeWithOwnClient(writer: number, text: string): Promise<unknown> {
    this.#writersClients[writer] ??= new MinichainClient(this.nodes[writer % this.nodes.length]!.url);
    return this.#writersClients[writer].submit(text, UNTIL_FINAL);
  }

  async writeBatches(node: number, batches: readonly (readonly string[])[]): Promise<void> {
    for (const batch of batches) {
      const response = await fetch(`${this.nodes[node]!.url}/ingest/${RECORD_KEY}`, {
        method: 'POST',
        body: batch.join('\n'),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`POST /ingest: ${response.status} ${text}`);
    }
    // A node's entries keep their order, so this one is final only after all the records.
    await this.write(node, nextText());
  }

  async follower(): Promise<number> {
    const { proposerRule } = await this.nodes[0]!.get<Status>('/status');
    return this.nodes.findIndex(({ nodeId }) => nodeId !== proposerRule?.proposer);
  }

  /** Restarts a node with further settings, and waits until it is connected again. */
  async restart(node: NodeProcess, settings: Settings): Promise<void> {
    await node.kill();
    node.settings = { ...node.settings, ...settings };
    await this.processes.start([node], () => this.nodes.filter((other) => other !== node));
  }

  idle(): Promise<void> {
    return this.#allReport(
      'all entries are in final blocks',
      ({ mempool, final, tip }, first) => mempool.transactions === 0 && (final?.hash ?? tip) === first.tip,
    );
  }

  async stop(): Promise<void> {
    for (const link of this.links) link.close();
    await this.processes.stop();
  }

  async #allReport(what: string, isTrue: (status: Status, first: Status) => boolean): Promise<void> {
    await waitFor(what, async () => {
      const all = await Promise.all(this.nodes.map((node) => node.get<Status>('/status')));
      return all.every((status) => isTrue(status, all[0]!));
    });
  }
}

/** Runs `use` on a new network, and stops the network afterwards. */
export async function withNetwork<T>(
  directory: string,
  options: NetworkOptions,
  use: (network: MemberNetwork) => Promise<T>,
): Promise<T> {
  const network = await MemberNetwork.start(directory, options);
  try {
    return await use(network);
  } finally {
    await network.stop();
  }
}
