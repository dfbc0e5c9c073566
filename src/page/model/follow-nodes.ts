// Applies each node's snapshots and events to `blocks` and to the nodes' states.
import { batch, signal, type ReadonlySignal } from '@preact/signals';
import { whenVisibleAfter } from '../streams/batches.js';
import { streamOf, type NodeEvents } from '../streams/streams.js';
import { announce } from './announce.js';
import { noteChange } from './changes.js';
import { DrawnSteps, STEP_MS } from './drawn-steps.js';
import { followed, followEntries, forgetEntry, lookUpEntry, reportDrop } from './follow.js';
import { t } from './format.js';
import { minerName } from './miner-name.js';
import { blocks, home, homeUrl, isOnChain, nodes, type NodeState } from './network.js';
import { feeds, NodeFeed } from './node-feed.js';
import { change, isSuccessor, liveSuccessor, remove, setHomeUrl, states } from './node-states.js';
import { plug } from './plug.js';
import { drawEntries, refresh } from './refresh.js';
import { extendReorg, recordReorg, type ReorgRecord } from './reorgs.js';
import { MinichainError, request } from './rest.js';
import { noteRotation } from './rotations.js';
import { requestTree } from './tree-query.js';
import { addTree } from './tree-window.js';
import { showsLog } from './view.js';
import type { NodeEvent, PeerEvent, PeerRow, Snapshot } from './wire.js';

/**
 * Key of the drawing step that shows entries arriving in a mempool. This step is shown for longer than the others,
 * because a miner may move the entries into a block within milliseconds.
 */
const ENTRIES = 'entries';
const ENTRIES_MS = 2_000;
const steps = new DrawnSteps({ nowMs: () => performance.now(), after: whenVisibleAfter }, (key) =>
  key === ENTRIES ? ENTRIES_MS : STEP_MS,
);

const ownReorganised = signal<ReorgRecord | undefined>(undefined);
/**
 * The home node's latest reorganisation. Other nodes are left out, because the rows (lanes) of the block tree follow
 * the home node's active chain. When another node reorganises, only its marker (chip) moves.
 */
export const reorganised: ReadonlySignal<ReorgRecord | undefined> = ownReorganised;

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

/** Follows a node at another address than before. Its last known state stays until the next snapshot. */
export function refollow(oldUrl: string, url: string, events: NodeEvents, via?: string): void {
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

function askSuccessor(): void {
  const successor = liveSuccessor();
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
  noteChange('snapshots');
  noteChange('lab');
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
    if (isHome && drawnGenesis !== undefined) noteChange('home');
    if (isOtherChain) {
      blocks.clear();
      forgetEntry();
      announce('');
    } else if (isUnlisted) forgetBlocksOf(url);
    if (isOtherChain || (isUnlisted && isHome)) noteChange('chain');
    if (isHome || isOnChain(status)) addTree(forks, status.nodeId);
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

/** Returns the key of the drawing step that an event belongs to. */
function stepOf(event: NodeEvent): string | undefined {
  if (event.type === 'block') return blocks.get(event.block.hash) === undefined ? event.block.hash : undefined;
  if (event.type === 'tip') return event.tip.hash;
  return event.type === 'entry' && event.state === 'pending' ? ENTRIES : undefined;
}

type DrawnEvent = Exclude<NodeEvent, { type: 'lab' | 'class' | 'messages' }>;

function schedule(url: string, event: NodeEvent): void {
  // These events are not drawn. They only prompt the part of the page that they concern to read its state again.
  if (event.type === 'lab' || event.type === 'class' || event.type === 'messages') {
    noteChange(event.type);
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
  const answer = await requestTree(url, tip?.height).catch(() => undefined);
  if (answer !== undefined) addTree(answer.body, nodeId);
}

function announceTip(nodeId: string, { tip }: Extract<NodeEvent, { type: 'tip' }>): void {
  const miner = minerName(blocks.get(tip.hash)?.miner ?? '');
  announce(t(miner === '' ? 'state.tip' : 'state.tipBy', { node: nodeId, height: String(tip.height), miner }));
}
