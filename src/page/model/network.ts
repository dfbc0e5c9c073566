// What the page knows about the network as a whole. follow-nodes.ts keeps it up to date.
import { computed } from '@preact/signals';
import type { Status } from '../../client/answers.js';
import { connectedIds } from '../../common/chain-words/disagreement.js';
import type { NodeTip } from '../../common/chain-words/network-sentence.js';
import { BlockStore } from './block-store.js';
import { byName, home, nodes } from './node-states.js';
import { nodeRules } from './own-rules.js';
import { plug } from './plug.js';
import type { PeerRow } from './wire.js';

export { home, homeUrl, nodes, type NodeState } from './node-states.js';

export const blocks = new BlockStore();

/** The tip of every known node, taken from the node's own events or from a running node's peer list. The home node is first. */
export const nodeTips = computed<readonly NodeTip[]>(() => {
  const named = nodes.value.filter(({ nodeId }) => nodeId !== '');
  const own = named.map(({ nodeId, link, tip, peers }) => ({
    nodeId,
    isDown: link === 'down',
    tip,
    peerIds: connectedIds(peers),
    refused: nodeRules.value.find((node) => node.nodeId === nodeId)?.breaches,
  }));
  const seen = new Set(own.map(({ nodeId }) => nodeId));
  // The peer list of a node that is down may be stale.
  const running = named.filter(({ link, status }) => link === 'live' && isOnChain(status));
  const others = new Map<string, PeerRow>();
  for (const peer of running.flatMap(({ peers }) => peers)) {
    if (!peer.connected || peer.id === null || seen.has(peer.id)) continue;
    // Over a slow link, a node learns of its peer's tip later than the others do.
    const known = others.get(peer.id);
    if (known === undefined || (peer.height ?? -1) > (known.height ?? -1)) others.set(peer.id, peer);
  }
  const unreached = (plug.value.absentNodes?.value ?? [])
    .filter(({ nodeId }) => !seen.has(nodeId) && !others.has(nodeId))
    .map((node) => ({ ...node, tip: undefined }));
  return [...own, ...[...Array.from(others.values(), tipOfPeer), ...unreached].sort(byName)];
});

/** Whether the lab has partitioned the nodes into groups that cannot reach each other. */
export const isCut = computed(() => plug.value.isCut?.value === true);

/** The newest final block known to the home node. Undefined in a network without members. */
export const finalBlock = computed(() => home.value?.status?.final ?? undefined);

/** The responding nodes that cannot mine because the chain is ahead of their clocks, and the longest wait. */
export const chainAhead = computed(() => {
  const waiting = nodes.value.filter(({ link, status }) => link === 'live' && status?.chainAhead !== undefined);
  if (waiting.length === 0) return undefined;
  const waitSeconds = Math.max(...waiting.map(({ status }) => status?.chainAhead?.waitSeconds ?? 0));
  return { nodeIds: waiting.map(({ nodeId }) => nodeId), waitMs: waitSeconds * 1000 };
});

/**
 * The expected number of hashes needed to mine a block at the tip's difficulty. It equals the tip's chain work minus
 * its parent's.
 */
export const triesPerBlock = computed(() => {
  void blocks.version.value;
  const tip = blocks.get(home.value?.tip?.hash ?? '');
  const before = blocks.get(tip?.parent ?? '')?.chainWork;
  if (tip?.chainWork == null || before == null) return 16 ** (home.value?.status?.difficulty ?? 0);
  return Number(BigInt(`0x${tip.chainWork}`) - BigInt(`0x${before}`));
});

/** Whether a node has the same genesis block as the home node. Blocks of other chains are not drawn. */
export function isOnChain(status: Status | undefined): boolean {
  const genesis = home.peek()?.status?.genesis;
  return genesis === undefined || status === undefined || status.genesis === genesis;
}

function tipOfPeer({ id, height, tip }: PeerRow): NodeTip {
  const isKnown = height !== null && tip !== null && tip !== undefined;
  return { nodeId: id!, isDown: false, tip: isKnown ? { hash: tip, height } : undefined };
}
