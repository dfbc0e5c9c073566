import type { Registry } from 'prom-client';
import type { ChainService } from '../../src/node/core/chain/chain.service.js';
import { ORPHAN_LIMITS } from '../../src/node/core/chain/orphan-pool.js';
import { DATABASE, REGISTRY } from '../../src/node/base/common/injection-keys.js';
import { MemberStatus } from '../../src/node/api/optional/member-status.js';
import type { Node } from '../../src/node/node.js';
import { PeerStore } from '../../src/node/core/peers/address-book/peer.store.js';
import { activeBlocks } from './chain-builders.js';
import type { SimNetwork } from './sim-network.js';

const MAX_KNOWN_ADDRESSES = 1_000;
const MAX_SEEN_PER_PEER = 20_000;
/** Pending requests allowed per session in an idle network: a heartbeat and its follow-ups. */
const MAX_IDLE_REQUESTS = 3;
const IDLE_MS = 40_000;

/** Checks a condition that must be true after each run, and yields one line per violation. */
export type Invariant = (net: SimNetwork) => Iterable<string> | AsyncIterable<string>;

const nameOf = (node: Node): string => node.config.node.nodeId;

/** Yields a violation unless all nodes have the same tip. */
export function* oneTip({ nodes }: SimNetwork): Iterable<string> {
  const tips = Map.groupBy(nodes, ({ chain }) => chain.tip.hash);
  if (tips.size <= 1) return;
  for (const [hash, holders] of tips) yield `tip ${hash} at ${holders.map(nameOf).join(' ')}`;
}

/** Yields a violation unless all nodes have the same block at every height. */
export function* sameHashes({ nodes }: SimNetwork): Iterable<string> {
  const [first, ...others] = nodes;
  if (first === undefined) return;
  for (const other of others) {
    for (let height = 0; height <= first.chain.tip.height; height++) {
      const [here, there] = [first, other].map(({ chain }) => chain.nodeAt(height)?.hash);
      if (here === there) continue;
      yield `at height ${height} ${nameOf(first)} has ${here}, ${nameOf(other)} ${there}`;
      break;
    }
  }
}

/** Yields a violation unless every node has each acknowledged entry exactly once, in its chain or its mempool. */
export function* eachEntryOnce({ nodes, acknowledged }: SimNetwork): Iterable<string> {
  // Scan the blocks once per distinct tip. Then check each node's index, which is what clients query.
  for (const { chain } of new Map(nodes.map((node) => [node.chain.tip.hash, node])).values()) {
    for (const id of repeated(chain)) yield `entry ${id} appears twice in the chain with tip ${chain.tip.hash}`;
  }
  for (const node of nodes) {
    for (const [id, data] of acknowledged) {
      const places = Number(node.chain.entries.confirmedAmong([id]).has(id)) + Number(node.mempool.has(id));
      if (places !== 1) yield `"${data}" is in ${places} places at ${nameOf(node)}`;
    }
  }
}

/**
 * Yields the violations that SimNetwork recorded during the run, such as a node's chain work decreasing, even across a
 * restart.
 */
export function* noViolations({ violations }: SimNetwork): Iterable<string> {
  yield* violations;
}

/**
 * Yields a violation if a node has evidence against a member that did not equivocate. Conflicting final blocks are
 * violations too, unless the network has three members and a node has evidence against one of them.
 */
function* honestMembers({ nodes, equivocators: liars, contradictions }: SimNetwork): Iterable<string> {
  const provenEquivocators = new Set<string>();
  for (const node of nodes) {
    for (const { name, evidence } of node.app.get(MemberStatus).members()) {
      if (evidence === null) continue;
      provenEquivocators.add(name);
      if (!liars.has(name))
        yield `${nameOf(node)} has evidence against the honest member ${name}: ${JSON.stringify(evidence)}`;
    }
  }
  const canBeSplit = nodes[0]?.app.get(MemberStatus).memberNames.length === 3;
  if (provenEquivocators.size === 0 || !canBeSplit) yield* contradictions;
}

/** Returns an invariant that reports every banned peer, except those named. */
export function nobodyBanned(...except: readonly string[]): Invariant {
  const allowed = new Set(except.flatMap((name) => [`host:${name}`, `node:${name}`]));
  return function* ({ nodes, clock }) {
    for (const node of nodes) {
      const store = new PeerStore(node.app.get(DATABASE), () => {});
      for (const { subject, code } of store.loadBans(clock.nowMs())) {
        if (!allowed.has(subject)) yield `${nameOf(node)} has banned ${subject} for ${code}`;
      }
    }
  };
}

/** Yields a violation for each node that is still syncing. */
export function* noSyncStuck({ nodes }: SimNetwork): Iterable<string> {
  for (const node of nodes) {
    const { state } = node.peers.syncStatus();
    if (state !== 'idle') yield `${nameOf(node)} is in sync state ${state}`;
  }
}

/**
 * Yields a violation if a node's in-memory state exceeds its limits or a request has leaked. The network must be idle.
 */
export async function* boundedMemory({ nodes, clock }: SimNetwork): AsyncIterable<string> {
  let sessions = 0;
  for (const node of nodes) {
    const { connected } = node.peers.views.summary();
    sessions += connected;
    const registry = node.app.get<Registry>(REGISTRY);
    const bounds = {
      minichain_peers_known: MAX_KNOWN_ADDRESSES,
      minichain_peer_seen_items: MAX_SEEN_PER_PEER * connected,
      minichain_peer_requests_pending: MAX_IDLE_REQUESTS * connected,
      minichain_peer_outgoing_bytes: 0,
    };
    for (const [name, max] of Object.entries(bounds)) {
      const value = (await registry.getSingleMetric(name)!.get()).values[0]!.value;
      if (value > max) yield `${nameOf(node)} has ${name} ${value}, more than ${max}`;
    }
    const { count: orphanCount, bytes: orphanBytes } = node.chain.orphans;
    if (orphanCount > ORPHAN_LIMITS.maxCount || orphanBytes > ORPHAN_LIMITS.maxBytes) {
      yield `${nameOf(node)} keeps ${orphanCount} orphans of ${orphanBytes} bytes`;
    }
  }
  const maxTimers = 4 * sessions + 17 * nodes.length;
  if (clock.pendingTimers > maxTimers) yield `${clock.pendingTimers} timers are set, more than ${maxTimers}`;
}

const INVARIANTS: readonly Invariant[] = [
  oneTip,
  sameHashes,
  eachEntryOnce,
  noViolations,
  honestMembers,
  noSyncStuck,
  boundedMemory,
];
/** The invariants that apply even if an equivocating member has split the network permanently. */
const SPLIT_INVARIANTS: readonly Invariant[] = [noViolations, honestMembers];

/**
 * Lets the network become idle, then checks all invariants.
 * @param options `banned` names the attackers, which may be banned.
 * @throws Error that lists the violations and the seed.
 */
export async function checkInvariants(net: SimNetwork, options: { readonly banned?: readonly string[] } = {}) {
  await net.pass(IDLE_MS);
  const broken: string[] = [];
  const invariants = net.contradictions.length === 0 ? INVARIANTS : SPLIT_INVARIANTS;
  for (const invariant of [...invariants, nobodyBanned(...(options.banned ?? []))]) {
    for await (const line of invariant(net)) broken.push(line);
  }
  if (broken.length > 0) throw new Error(`(seed ${net.seed}) ${broken.slice(0, 20).join('\n')}`);
}

function repeated(chain: ChainService): string[] {
  const seen = new Set<string>();
  const twice: string[] = [];
  for (const { transactions } of activeBlocks(chain)) {
    for (const { id } of transactions) {
      if (seen.has(id)) twice.push(id);
      seen.add(id);
    }
  }
  return twice;
}
