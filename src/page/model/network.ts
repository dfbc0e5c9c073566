import { batch, computed, signal, type ReadonlySignal } from '@preact/signals';
import type { Status } from '../../client/answers.js';
import { whenVisibleAfter } from '../streams/batches.js';
import { streamOf, type NodeEvents } from '../streams/streams.js';
import { BlockStore } from './block-store.js';
import { needsLogin } from './connection.js';
import { t } from './format.js';
import { MinichainError, request } from './rest.js';
import { DrawnSteps, STEP_MS } from './drawn-steps.js';
import { feeds, NodeFeed, TREE_HEIGHTS } from './node-feed.js';
import { extendReorg, recordReorg, type ReorgRecord } from './reorgs.js';
import { followed, followEntries, forgetEntry, lookUpEntry, reportDrop } from './follow.js';
import { announce } from './announce.js';
import { minerName } from './miner-name.js';
import { connectedIds, type Disagreement } from '../../common/disagreement.js';
import { sentence, type NodeTip, type Sentence } from '../../common/network-sentence.js';
import { capital } from '../../common/words.js';
import {
  byName,
  change,
  home,
  homeUrl,
  isSuccessor,
  nodes,
  remove,
  setHomeUrl,
  states,
  type NodeState,
} from './node-states.js';
import { drawEntries, refresh } from './refresh.js';
import { nodeRules, ruleGroups } from './own-rules.js';
import { plug } from './plug.js';
import { noteRotation } from './rotations.js';
import { showsLog } from './view.js';
import type { NodeEvent, PeerEvent, PeerRow, Snapshot } from './wire.js';

export { home, homeUrl, nodes, type NodeState } from './node-states.js';

export const blocks = new BlockStore();
/**
 * Key of the drawing step that shows entries arriving in a mempool. This step is shown for longer than the others,
 * because a miner may move the entries into a block within milliseconds.
 */
const ENTRIES = 'entries';
const ENTRIES_MS = 2_000;
const steps = new DrawnSteps({ nowMs: () => performance.now(), after: whenVisibleAfter }, (key) =>
  key === ENTRIES ? ENTRIES_MS : STEP_MS,
);

const ownHomeRestarts = signal(0);
/** Incremented when the home node's state is fetched again, which may mean that it has restarted or been replaced. */
export const homeRestarts: ReadonlySignal<number> = ownHomeRestarts;

export function noteHomeRestart(): void {
  ownHomeRestarts.value += 1;
}

const ownChainChanges = signal(0);
/** Incremented when the page drops the home node's blocks, because the node may have another chain now. */
export const chainChanges: ReadonlySignal<number> = ownChainChanges;

const ownLabChanges = signal(0);
export const labChanges: ReadonlySignal<number> = ownLabChanges;

const ownClassChanges = signal(0);
export const classChanges: ReadonlySignal<number> = ownClassChanges;

const ownMessageChanges = signal(0);
export const messageChanges: ReadonlySignal<number> = ownMessageChanges;

const ownReorganised = signal<ReorgRecord | undefined>(undefined);
/**
 * The home node's latest reorganisation. Other nodes are left out, because the rows (lanes) of the block tree follow
 * the home node's active chain. When another node reorganises, only its marker (chip) moves.
 */
export const reorganised: ReadonlySignal<ReorgRecord | undefined> = ownReorganised;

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

/** The state of the network, with the sides of a disagreement and their counts. */
export const fullSummary = computed((): Sentence => {
  // Behind a proxy's login, the page cannot tell whether the nodes respond.
  if (needsLogin.value && home.value?.link !== 'live') return { text: t('state.signedOut'), mood: 'down' };
  if (plug.value.isSwitching?.value === true) return { text: t('state.restarting'), mood: 'wait' };
  const sync = home.value?.status?.sync;
  void blocks.version.value;
  return sentence({
    nodes: nodeTips.value,
    parentOf: (hash) => blocks.parentOf(hash),
    workOf: (hash) => blocks.get(hash)?.chainWork,
    sync: sync?.state === 'blocks' || sync?.isBehind ? sync : undefined,
    isCut: isCut.value,
  });
});

/** The texts that say how a disagreement ends, in networks without and with members. */
const OUTLOOKS = {
  split: { work: 'news.workWins', votes: 'news.votesWin' },
  tie: { work: 'news.nextDecides', votes: 'news.votesDecide' },
  fork: { work: 'news.workDecides', votes: 'news.votesDecide' },
} as const satisfies Record<Exclude<Disagreement, 'rules'>, object>;

/** The headline, and a line that explains it. The tree shows the sides of a disagreement. */
export const summary = computed((): Sentence & { readonly detail?: string } => {
  const { text, mood, brief, disagreement = 'split' } = fullSummary.value;
  if (brief === undefined && mood !== 'split') return { text, mood };
  // No branch ever wins between nodes on different chains. The lab's panel explains that case.
  const chains = new Set(nodes.value.flatMap(({ status }) => status?.genesis ?? []));
  if (chains.size > 1) return { text: brief ?? text, mood };
  // Nodes that are cut off from each other have not yet seen the blocks that they will refuse.
  if (disagreement === 'rules' || ruleGroups.value.size > 1)
    return { text: brief ?? text, mood, detail: t('limit.outlook') };
  const { work, votes } = OUTLOOKS[disagreement];
  return { text: brief ?? text, mood, detail: t(finalBlock.value === undefined ? work : votes) };
});

/** The newest final block known to the home node. Undefined in a network without members. */
export const finalBlock = computed(() => home.value?.status?.final ?? undefined);

/** A sentence that explains why the newest block is not becoming final. Undefined if nothing prevents finality. */
export const finalityProblem = computed(() => {
  const { status, tip } = home.value ?? {};
  const summary = status?.members;
  if (summary === undefined) return undefined;
  const isLate = finalBlock.value !== undefined && tip !== undefined && tip.height > finalBlock.value.height;
  const concerns = status?.concerns ?? [];
  if (concerns.includes('members-warning') || (isLate && concerns.includes('tip-held-up')))
    return `${capital(summary)}.`;
  const health = status?.health;
  return health?.state === 'healthy' || health?.state === 'starting' ? undefined : health?.text;
});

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

/**
 * Follows the node at `url`. If the page already does, only the source of its events changes.
 * @param via the URL of the node that forwards to it, if any.
 */
export function follow(url: string, events = streamOf(url), via?: string): void {
  const feed =
    feeds.get(url) ??
    new NodeFeed(url, {
      snapshot: (snapshot) => applySnapshot(url, snapshot),
      event: (event) => schedule(url, event),
      found: () => find(url),
      lost: () => lose(url),
    });
  feeds.set(url, feed);
  change(url, { via });
  feed.open(events);
}

/** Follows a node through another one than before. Its last known state stays until the next snapshot. */
export function refollow(oldUrl: string, url: string, events: NodeEvents, via: string): void {
  batch(() => {
    const state = stopFeed(oldUrl);
    const wasCutOff = states.value.get(state.via ?? '')?.link === 'down';
    change(url, { ...state, url, link: wasCutOff ? 'connecting' : state.link });
    follow(url, events, via);
  });
}

/** Forgets a node that has been removed, and the blocks that only it had. */
export function unfollow(url: string): void {
  batch(() => blocks.forget([stopFeed(url).nodeId]));
}

function stopFeed(url: string): NodeState {
  feeds.get(url)?.close();
  feeds.delete(url);
  steps.flush(url);
  const state = states.value.get(url)!;
  remove(url);
  return state;
}

/** Catches up with the events that were ignored while the log view was open. */
export function reloadNodes(): void {
  for (const feed of feeds.values()) feed.reload();
}

function find(url: string): void {
  change(url, { link: 'live' });
  askSuccessor();
}

/** A node becomes the home node only with a snapshot, which proves that it responds and says which chain it has. */
function askSuccessor(): void {
  const successor = nodes.value.find((node) => node.link === 'live' && isSuccessor(node));
  if (successor !== undefined) feeds.get(successor.url)?.reload();
}

function lose(url: string): void {
  const state = states.value.get(url);
  if (state === undefined || state.link === 'down') return;
  change(url, { link: 'down', searchingOn: undefined });
  if (state.nodeId !== '') announce(t('state.lost', { node: state.nodeId }));
  askSuccessor();
}

function applySnapshot(url: string, { status, peers, mempool, forks }: Snapshot): void {
  steps.flush(url);
  ownLabChanges.value += 1;
  const before = states.value.get(url);
  const takesOver = before !== undefined && isSuccessor(before);
  const isHome = takesOver || url === homeUrl();
  const drawnGenesis = home.value?.status?.genesis;
  if (before?.link === 'down' && before.nodeId !== '') announce(t('state.back', { node: status.nodeId }));
  const isOtherChain = isHome && drawnGenesis !== undefined && drawnGenesis !== status.genesis;
  // If the node does not list its earlier block, it has either lost that block or folded it into a run.
  const earlier = blocks.highestOf(before?.nodeId ?? '');
  const isUnlisted = earlier !== undefined && !forks.blocks.some((block) => block.hash === earlier.hash);
  // The events that follow continue from the status. Starting at the newer tip of `forks`, the node would go backwards.
  const { hash, height } = forks.blocks.find((block) => block.hash === status.tip) ?? forks.tip;
  batch(() => {
    if (takesOver) setHomeUrl(url);
    // Signal a possible restart, because a node that reconnects may have been upgraded.
    if (isHome && drawnGenesis !== undefined) noteHomeRestart();
    if (isOtherChain) {
      blocks.clear();
      forgetEntry();
      announce('');
    } else if (isUnlisted) forgetBlocksOf(url);
    if (isOtherChain || (isUnlisted && isHome)) ownChainChanges.value += 1;
    if (isHome || isOnChain(status)) blocks.addForks(forks, status.nodeId);
    change(url, {
      nodeId: status.nodeId,
      link: 'live',
      status,
      tip: { hash, height },
      peers,
      mempool,
      searchingOn: status.mining.active ? hash : undefined,
    });
  });
  void lookUpEntry(url, status.nodeId);
  void plug.peek().readVerdicts?.(url, 'snapshot');
  // The snapshot has the mempool in another order than the home node's.
  if (takesOver) void refresh(url, 'mempool');
  if (isHome) void forgetLostEntries(isUnlisted ? earlier.hash : undefined);
  // Other nodes may have switched to the new chain before the home node did. Clearing the block store also removed
  // their blocks, so fetch those again.
  if (isOtherChain) {
    for (const node of nodes.peek()) if (node.url !== homeUrl() && isOnChain(node.status)) void refreshTree(node.url);
  }
}

/** Nodes that are down may have lost their chain together with the home node, and may never return to say so. */
function forgetBlocksOf(url: string): void {
  const gone = [...states.value.values()].filter(
    (node) => node.url === url || (url === homeUrl() && node.link === 'down'),
  );
  blocks.forget(gone.map(({ nodeId }) => nodeId));
}

/** Forgets the reader's entries if the home node has lost this block, or the entry that the news line follows. */
async function forgetLostEntries(hash: string | undefined): Promise<void> {
  const entry = followed.peek();
  const id = entry?.byNode.has(home.peek()?.nodeId ?? '') === true ? entry.id : undefined;
  const isLost =
    (hash !== undefined && (await isBlockLost(hash))) ||
    (id !== undefined && (await isMissing(request(homeUrl(), 'GET /transactions/:id', { params: { id } }))));
  if (isLost && followed.peek()?.id === entry?.id) forgetEntry();
}

/** Whether the home node says that it does not have the block. */
export function isBlockLost(hash: string): Promise<boolean> {
  return isMissing(request(homeUrl(), 'GET /blocks/:id', { params: { id: hash }, query: { limit: 1 } }));
}

function isMissing(answer: Promise<unknown>): Promise<boolean> {
  return answer.then(
    () => false,
    (error: unknown) => error instanceof MinichainError && error.status === 404,
  );
}

/** Whether a node has the same genesis block as the home node. Blocks of other chains are not drawn. */
function isOnChain(status: Status | undefined): boolean {
  const genesis = home.peek()?.status?.genesis;
  return genesis === undefined || status === undefined || status.genesis === genesis;
}

/** Returns the key of the drawing step that an event belongs to. */
function stepOf(event: NodeEvent): string | undefined {
  if (event.type === 'block') return blocks.get(event.block.hash) === undefined ? event.block.hash : undefined;
  if (event.type === 'tip') return event.tip.hash;
  return event.type === 'entry' && event.state === 'pending' ? ENTRIES : undefined;
}

/** These events are not drawn. They only prompt the part of the page that they concern to read its state again. */
const COUNTERS = { lab: ownLabChanges, class: ownClassChanges, messages: ownMessageChanges };

type DrawnEvent = Exclude<NodeEvent, { type: keyof typeof COUNTERS }>;

function schedule(url: string, event: NodeEvent): void {
  if (event.type === 'lab' || event.type === 'class' || event.type === 'messages') {
    COUNTERS[event.type].value += 1;
    if (event.type === 'lab') void plug.peek().readVerdicts?.(url, 'event');
    return;
  }
  // The log view polls instead, so that its work and memory do not depend on how busy the network is.
  if (showsLog.peek()) return;
  // The drawing can be many seconds late, and a dropped payment must not count as accepted for that long.
  if (event.type === 'entry' && event.state === 'dropped') for (const id of event.ids) reportDrop(id);
  steps.push(stepOf(event), url, () => {
    batch(() => apply(url, event));
  });
}

function apply(url: string, event: DrawnEvent): void {
  const state = states.value.get(url)!;
  followEntries(state.nodeId, event);
  switch (event.type) {
    case 'block':
      if (isOnChain(state.status)) blocks.add(event.block, state.nodeId);
      return;
    case 'tip': {
      const { height, hash, chainWork } = event.tip;
      const status = state.status && { ...state.status, height, tip: hash, chainWork };
      change(url, { tip: { hash, height }, status, searchingOn: undefined });
      if (event.reorg !== null) {
        const record = recordReorg(state.nodeId, event, event.reorg);
        if (url === homeUrl()) ownReorganised.value = record;
      } else {
        if (url === homeUrl()) announceTip(state.nodeId, event);
        extendReorg(state.nodeId, event, blocks.get(hash)?.miner);
      }
      if (event.afterSync) void Promise.all([refreshTree(url), lookUpEntry(url, state.nodeId)]);
      return;
    }
    case 'final':
      change(url, { status: state.status && { ...state.status, final: event.block } });
      return;
    case 'mining':
      change(url, { searchingOn: event.state === 'started' ? event.parent.hash : undefined });
      return;
    case 'sync':
      change(url, { status: state.status && { ...state.status, sync: event } });
      return;
    case 'entry':
      void drawEntries(url, event);
      return;
    case 'peer':
      noteRotation(state.nodeId, event);
      if (event.state === 'tip') change(url, { peers: state.peers.map((peer) => withTip(peer, event)) });
      else void refresh(url, 'peers');
      return;
  }
}

function withTip(peer: PeerRow, { id, tip }: PeerEvent): PeerRow {
  return peer.id !== id || tip === null ? peer : { ...peer, ...tip, tip: tip.hash };
}

/** Fetches the tree again, because a sync adds blocks without emitting events. */
async function refreshTree(url: string): Promise<void> {
  const { nodeId, tip } = states.value.get(url)!;
  const from = Math.max(0, (tip?.height ?? 0) - TREE_HEIGHTS + 1);
  const forks = await request(url, 'GET /forks', { query: { from } }).catch(() => undefined);
  if (forks !== undefined) blocks.addForks(forks, nodeId);
}

function announceTip(nodeId: string, { tip }: Extract<NodeEvent, { type: 'tip' }>): void {
  const miner = minerName(blocks.get(tip.hash)?.miner ?? '');
  announce(t(miner === '' ? 'state.tip' : 'state.tipBy', { node: nodeId, height: String(tip.height), miner }));
}

function tipOfPeer({ id, height, tip }: PeerRow): NodeTip {
  const isKnown = height !== null && tip !== null && tip !== undefined;
  return { nodeId: id!, isDown: false, tip: isKnown ? { hash: tip, height } : undefined };
}
