// Derives the path of one block from the nodes' own records, for the page and for the command.
//
// A block crosses a link in one of three forms. A peer sends it whole, or compact, and the receiver answers with a
// verdict. That verdict decides which copy has delivered the block, because the copy that arrives first need not be the
// one that is accepted. Or the receiver fetches the block, after it has heard of a better tip or when it catches up.
// A fetched copy gets no verdict, so it has delivered the block if the node has accepted no other. Failing that, an
// orphan has: a node keeps such a block until its parent arrives, and sends no second verdict.
//
// Either end's record is enough to show a copy and its verdict. So a node that is down, has restarted or is outside the
// lab still appears through its peers. What no record shows stays undefined.
import type { RecordedMessage } from '../../client/answers.js';
import { conversationOf, sortedNames, type Arrow } from './conversation.js';

export interface PathBlock {
  readonly height: number;
  /** The node id in the block's coinbase. */
  readonly miner: string;
}

export interface PathLog {
  readonly nodeId: string;
  /** The node's response to `GET /lab/messages?about=HASH`, or undefined if the node could not be read. */
  readonly messages: readonly RecordedMessage[] | undefined;
}

/** One copy of the block on one link. Its times count from `BlockPath.startMs`. */
export interface Copy {
  /** The id of the message. */
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly form: 'whole' | 'compact' | 'fetched';
  /** Undefined if the sender's record is missing. */
  readonly sentMs: number | undefined;
  /** Undefined without the receiver's record of it. A compact block has arrived once its missing entries have. */
  readonly receivedMs: number | undefined;
  /**
   * - `first`: it has delivered the block.
   * - `needless`: the receiver has the block from elsewhere.
   * - `orphan`: it came before the previous block, and another copy counts as the first.
   * - `rejected`: the receiver has refused it.
   * - `unconfirmed`: it is on its way, is being checked or was lost, or the records of its fate are missing.
   */
  readonly outcome: 'first' | 'needless' | 'orphan' | 'rejected' | 'unconfirmed';
}

export interface PathNode {
  readonly nodeId: string;
  /** `missing` for a node of the lab that could not be read, and `outside` for any other peer. */
  readonly record: 'read' | 'missing' | 'outside';
  /**
   * - `untraced`: it has the block, but no record shows from whom.
   * - `unseen`: no record shows that it has the block. It may have it all the same, if records were dropped.
   */
  readonly state: 'mined' | 'received' | 'untraced' | 'rejected' | 'unseen';
  /** The copy that has delivered the block, in the state `received`. Following `from` never leads in a circle. */
  readonly first: Copy | undefined;
  /** The number of links from the miner. Undefined unless the records show each of them. */
  readonly hops: number | undefined;
}

export interface BlockPath {
  /** When the earliest recorded copy was sent or received. Undefined if there is none. */
  readonly startMs: number | undefined;
  /** Whether `startMs` is the time at which the miner sent the first of its copies. */
  readonly startsAtMiner: boolean;
  /** The lab's nodes, the miner and every other peer that took part, sorted by name. */
  readonly nodes: readonly PathNode[];
  /** In the order in which they were sent. */
  readonly copies: readonly Copy[];
}

const FORMS: Partial<Record<Arrow['kind'], Copy['form']>> = {
  newBlock: 'whole',
  newCompactBlock: 'compact',
  blocks: 'fetched',
};

/** A message that carries the block, with the result in its verdict. */
interface Transfer extends Omit<Copy, 'outcome'> {
  readonly verdict: string | undefined;
}

/** @param logs one for each node of the lab. */
export function pathOf(block: PathBlock, logs: readonly PathLog[]): BlockPath {
  const transfers = transfersOf(block, conversationOf(logs.map(({ messages }) => messages ?? [])));
  const deliveries = deliveriesOf(block, transfers);
  const times = transfers.flatMap(({ sentMs, receivedMs }) => sentMs ?? receivedMs ?? []);
  const startMs = times.length === 0 ? undefined : Math.min(...times);
  const sinceStart = (atMs: number | undefined): number | undefined =>
    atMs === undefined || startMs === undefined ? undefined : atMs - startMs;
  const copies = transfers.map((transfer): Copy => {
    const { id, from, to, form, sentMs, receivedMs } = transfer;
    const outcome = outcomeOf(transfer, deliveries.get(to), block);
    return { id, from, to, form, sentMs: sinceStart(sentMs), receivedMs: sinceStart(receivedMs), outcome };
  });
  const names = [block.miner, ...logs.map(({ nodeId }) => nodeId), ...copies.flatMap(({ from, to }) => [from, to])];
  const nodes = sortedNames(new Set(names)).map((nodeId): PathNode => {
    const first = copies.find(({ to, outcome }) => to === nodeId && outcome === 'first');
    const route = routeTo(nodeId, deliveries);
    return {
      nodeId,
      record: recordOf(logs.find((log) => log.nodeId === nodeId)),
      state: nodeId === block.miner ? 'mined' : stateOf(nodeId, copies),
      first,
      hops: route[0] === block.miner ? route.length - 1 : undefined,
    };
  });
  const ofMiner = new Set(copies.filter(({ from }) => from === block.miner).map(({ sentMs }) => sentMs));
  return { startMs, startsAtMiner: ofMiner.has(0) && !ofMiner.has(undefined), nodes, copies };
}

function transfersOf(block: PathBlock, arrows: readonly Arrow[]): Transfer[] {
  const verdicts = new Map(arrows.filter(({ kind }) => kind === 'verdict').map((one) => [one.exchange, one.facts]));
  const completions = arrows.filter(({ kind }) => kind === 'blockEntries');
  return arrows.flatMap((arrow) => {
    const { id, session, from, to, sentMs } = arrow;
    const form = FORMS[arrow.kind];
    if (form === undefined || (form === 'fetched' && !contains(arrow, block))) return [];
    const completion = completions.findLast((one) => form === 'compact' && one.session === session && one.to === to);
    const { receivedMs } = completion ?? arrow;
    return { id, from, to, form, sentMs, receivedMs, verdict: verdicts.get(arrow.exchange)?.result };
  });
}

/** A response may end before the block that was asked for. */
function contains({ facts: { height, count = 0 } }: Arrow, block: PathBlock): boolean {
  return height !== undefined && block.height < height + count;
}

/** Returns the transfer that has delivered the block, by receiver. */
function deliveriesOf({ miner }: PathBlock, transfers: readonly Transfer[]): Map<string, Transfer> {
  const accepted = transfers.filter(({ verdict }) => verdict === 'accepted');
  const fetched = transfers
    .filter(({ form, receivedMs }) => form === 'fetched' && receivedMs !== undefined)
    .toSorted((a, b) => (a.receivedMs ?? 0) - (b.receivedMs ?? 0));
  const orphans = transfers.filter(({ verdict }) => verdict === 'orphan');
  const deliveries = new Map<string, Transfer>();
  for (const transfer of [...accepted, ...fetched, ...orphans]) {
    const { from, to } = transfer;
    // A node that has lost the block in a crash may get it back from a peer to which it gave it.
    const isReturn = to === miner || routeTo(from, deliveries).includes(to);
    if (!isReturn && !deliveries.has(to)) deliveries.set(to, transfer);
  }
  return deliveries;
}

/** Returns the nodes through which the block came, from the earliest that is known to `nodeId` itself. */
function routeTo(nodeId: string, deliveries: ReadonlyMap<string, Transfer>): string[] {
  const from = deliveries.get(nodeId)?.from;
  return from === undefined ? [nodeId] : [...routeTo(from, deliveries), nodeId];
}

function outcomeOf(transfer: Transfer, delivery: Transfer | undefined, { miner }: PathBlock): Copy['outcome'] {
  const { verdict, receivedMs, to } = transfer;
  if (transfer === delivery) return 'first';
  if (verdict === 'orphan' || verdict === 'rejected') return verdict;
  if (verdict === 'duplicate' || verdict === 'accepted') return 'needless';
  return receivedMs !== undefined && (delivery !== undefined || to === miner) ? 'needless' : 'unconfirmed';
}

function stateOf(nodeId: string, copies: readonly Copy[]): PathNode['state'] {
  const outcomes = new Set(copies.filter(({ to }) => to === nodeId).map(({ outcome }) => outcome));
  if (outcomes.has('first')) return 'received';
  if (outcomes.has('rejected')) return 'rejected';
  return outcomes.has('needless') || copies.some(({ from }) => from === nodeId) ? 'untraced' : 'unseen';
}

function recordOf(log: PathLog | undefined): PathNode['record'] {
  if (log === undefined) return 'outside';
  return log.messages === undefined ? 'missing' : 'read';
}
