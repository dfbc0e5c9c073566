import { computed, effect, signal, untracked } from '@preact/signals';
import type { RecordedMessage, RecordedMessages } from '../../../client/answers.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { labChanges, messageChanges } from '../../../page/model/changes.js';
import { shownGenesis } from '../../../page/model/meant-chain.js';
import { nodes } from '../../../page/model/network.js';
import { rereader, type Outcome } from '../../../page/model/rereader.js';
import { request } from '../../../page/model/rest.js';
import { labNodes, labs } from '../../lab/page/lab.js';

/** How many of each node's messages the page keeps. New entries count separately, so that they displace no block. */
const KEPT = { entries: 100, others: 300 };
/** The pause after a read grows with its messages. This bounds what a flood costs the page, and a viewer the nodes. */
const PAUSE_MS = { least: 250, perMessage: 4, most: 2_000 };

/** Changes only when a node's lab appears or disappears. */
const labIds = computed(() => [...labs.value.keys()].join());

/** Changes only when a node joins or leaves the lab. */
const listedIds = computed(() => labNodes.value.map(({ nodeId }) => nodeId).join());

export interface NodeLog {
  readonly nodeId: string;
  readonly messages: readonly RecordedMessage[];
  /** Messages that the node did not deliver, or that the page has dropped since. */
  readonly skipped: number;
  /** An earlier message may be missing from `messages` although the node has received it. */
  readonly completeSinceMs: number;
}

export interface Filter {
  readonly about: string | undefined;
  readonly routine: boolean;
}

/** Follows the messages of all nodes. It opens no stream: a node announces new messages among its other events. */
export class MessageFeed {
  /** By node id. Undefined until the first read has ended. */
  readonly logs = signal<ReadonlyMap<string, NodeLog> | undefined>(undefined);
  readonly #cursors = new Map<string, string>();
  readonly #reread = rereader(() => this.#readAll());
  #isFollowing = false;
  /** The ids of the lab's nodes at the last read. */
  #listed: readonly string[] = [];
  /** The chain to which `logs` belongs. */
  #genesis: string | undefined;

  constructor(private readonly filter: Filter) {}

  /** @returns a function that stops following. A later start continues where it stopped. */
  start(): () => void {
    this.#isFollowing = true;
    const stop = effect(() => {
      // labChanges also counts a node's return after a lost connection.
      void [messageChanges.value, labChanges.value, labIds.value, listedIds.value];
      untracked(() => void this.#reread());
    });
    return () => {
      stop();
      this.#isFollowing = false;
    };
  }

  async #readAll(): Promise<Outcome> {
    // A node's snapshot counts as a change just before that node becomes live.
    await Promise.resolve();
    if (!this.#isFollowing) return {};
    if (this.#genesis !== shownGenesis.peek()) this.#beginChain();
    // A node that is down or has no lab still appears through the records of its peers.
    const live = nodes
      .peek()
      .filter(
        ({ nodeId, link, status }) => link === 'live' && status?.genesis === this.#genesis && labs.peek().has(nodeId),
      );
    const pages = (await Promise.all(live.map(({ url, nodeId }) => this.#read(url, nodeId)))).flat();
    if (this.#isFollowing) this.#add(pages);
    const messages = pages.reduce((sum, page) => sum + page.messages.length, 0);
    return { pauseMs: Math.min(PAUSE_MS.most, PAUSE_MS.least + messages * PAUSE_MS.perMessage) };
  }

  #beginChain(): void {
    this.#genesis = shownGenesis.peek();
    this.#cursors.clear();
    this.logs.value = undefined;
  }

  async #read(url: string, nodeId: string): Promise<RecordedMessages[]> {
    const limits = { limit: KEPT.entries + KEPT.others, entryLimit: KEPT.entries };
    const query = { ...this.filter, ...limits, after: this.#cursors.get(nodeId), notify: true };
    const page = await request(url, 'GET /lab/messages', { query }, { timeoutMs: 3_000 }).catch((error: unknown) => {
      // A node announces new messages only after a read, so a lost read must be repeated.
      if (error instanceof MinichainError && error.isTransient) void this.#reread();
    });
    return page === undefined ? [] : [page];
  }

  /** A read that brings nothing new leaves `logs` as it is, so that nothing is drawn. */
  #add(pages: readonly RecordedMessages[]): void {
    const logs = this.logs.peek();
    for (const { nodeId, cursor } of pages) this.#cursors.set(nodeId, cursor);
    const changed = pages.filter(({ nodeId, messages, startedMs }) => {
      return messages.length > 0 || startedMs > (logs?.get(nodeId)?.completeSinceMs ?? -1);
    });
    const listed = labNodes.peek().map(({ nodeId }) => nodeId);
    const removed = this.#listed.filter((nodeId) => !listed.includes(nodeId));
    this.#listed = listed;
    if (logs !== undefined && changed.length === 0 && removed.length === 0) return;
    for (const nodeId of removed) this.#cursors.delete(nodeId);
    const extended = changed.map((page) => [page.nodeId, extend(logs?.get(page.nodeId), page)] as const);
    this.logs.value = without(removed, new Map([...(logs ?? []), ...extended]));
  }
}

/** Drops the logs of these nodes, and the other nodes' messages to and from them, which would keep their columns. */
function without(nodeIds: readonly string[], logs: ReadonlyMap<string, NodeLog>): Map<string, NodeLog> {
  const isKept = ({ from, to }: RecordedMessage): boolean => !nodeIds.includes(from) && !nodeIds.includes(to);
  const kept = [...logs.values()].filter(({ nodeId }) => !nodeIds.includes(nodeId));
  return new Map(kept.map((log) => [log.nodeId, { ...log, messages: log.messages.filter(isKept) }]));
}

function extend(before: NodeLog | undefined, page: RecordedMessages): NodeLog {
  const all = [...new Map([...(before?.messages ?? []), ...page.messages].map((one) => [one.id, one])).values()];
  const entries = all.filter(({ kind }) => kind === 'newTransactions').slice(-KEPT.entries);
  const others = all.filter(({ kind }) => kind !== 'newTransactions').slice(-KEPT.others);
  const kept = new Set([...entries, ...others]);
  const startsMs = [
    before?.completeSinceMs,
    page.startedMs,
    page.skipped > 0 ? page.messages[0]?.atMs : 0,
    entries.at(-KEPT.entries)?.atMs,
    others.at(-KEPT.others)?.atMs,
  ];
  return {
    nodeId: page.nodeId,
    messages: all.filter((one) => kept.has(one)),
    skipped: (before?.skipped ?? 0) + page.skipped + all.length - kept.size,
    completeSinceMs: Math.max(...startsMs.map((ms) => ms ?? 0)),
  };
}
