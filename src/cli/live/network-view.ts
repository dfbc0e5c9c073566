import type { FeedEvent, Forks, Peers, Status, TreeBlock } from '../../client/answers.js';
import '../../common/english.js';
import { connectedIds } from '../../common/chain-words/disagreement.js';
import { NodeLetters } from '../../common/text/words.js';
import { sentence, type Sentence, type NodeTip } from '../../common/chain-words/network-sentence.js';
import { nodeName, shortHash } from '../kit/output/format.js';
import { BlockTree } from './block-tree.js';
import { describeEvent, isNotable } from './describe-event.js';
import type { Figures } from './node-feed.js';

const MAX_NOTICES = 100;
/** Kinds of lab change that every node of a cluster reports. Each such change is shown once, not once per node. */
const SHARED: ReadonlySet<string> = new Set(['partition', 'process', 'chain', 'heal', 'reset', 'end']);
const DUPLICATE_WINDOW_MS = 3_000;
/** Shown instead of a node id for cluster-wide lab events. */
const LAB = 'lab';
const LAB_EFFECT_MS = 5_000;

export interface NodeState {
  /** The node's id, already escaped for printing. */
  nodeId: string;
  link: 'connecting' | 'live' | 'down';
  /** Why the node is down. Empty otherwise. */
  reason: string;
  tip: { readonly hash: string; readonly height: number } | undefined;
  status: Status | undefined;
  peers: Peers['peers'];
  isMining: boolean;
}

/** A notable event, kept on screen so that the user does not miss it. */
interface Notice {
  readonly atMs: number;
  readonly nodeId: string;
  readonly text: string;
  /** Whether the event is a peer connecting or disconnecting. */
  readonly isLink?: boolean;
}

/** The known state of the watched nodes and their blocks. The first node is the one that the user selected. */
export class NetworkView {
  readonly blocks = new BlockTree();
  readonly letters = new NodeLetters();
  readonly #nodes = new Map<string, NodeState>();
  /** Notable events, newest first. */
  notices: readonly Notice[] = [];

  /** @param nodes each node's address, and the name to show until it responds. */
  constructor(nodes: readonly { readonly url: string; readonly name: string }[]) {
    for (const { url, name } of nodes) {
      this.#nodes.set(url, {
        nodeId: nodeName(name),
        link: 'connecting',
        reason: '',
        tip: undefined,
        status: undefined,
        peers: [],
        isMining: false,
      });
    }
  }

  get nodes(): readonly NodeState[] {
    return [...this.#nodes.values()];
  }

  get network(): string {
    const status = this.nodes.find((node) => node.status !== undefined)?.status;
    return status === undefined ? '' : nodeName(status.network);
  }

  snapshot(url: string, figures: Figures, forks: Forks, nowMs: number): void {
    const node = this.#nodes.get(url)!;
    this.blocks.addForks(forks);
    this.#setFigures(node, figures);
    node.tip = forks.tip;
    this.found(url, nowMs);
  }

  figures(url: string, figures: Figures, nowMs: number): void {
    const node = this.#nodes.get(url)!;
    this.found(url, nowMs);
    this.#setFigures(node, figures);
  }

  event(url: string, event: FeedEvent): void {
    const node = this.#nodes.get(url)!;
    if (event.type === 'block') this.#addBlock(node, event.block);
    if (event.type === 'tip') node.tip = event.tip;
    if (event.type === 'final' && node.status !== undefined) node.status = { ...node.status, final: event.block };
    if (event.type === 'mining') node.isMining = event.state === 'started';
    if (event.type === 'sync' && node.status !== undefined) node.status = { ...node.status, sync: event };
    if (!isNotable(event)) return;
    const isShared = event.type === 'lab' && SHARED.has(event.change);
    const nodeId = isShared ? LAB : node.nodeId;
    const isLink = event.type === 'peer';
    // Hide connects and disconnects that a lab action caused.
    if (isShared) this.notices = this.notices.filter((item) => !item.isLink || event.atMs - item.atMs > LAB_EFFECT_MS);
    const cause = this.notices.find((item) => item.nodeId === LAB);
    if (isLink && cause !== undefined && event.atMs - cause.atMs < LAB_EFFECT_MS) return;
    this.#add({ atMs: event.atMs, nodeId, text: describeEvent(event, shortHash), isLink });
  }

  lost(url: string, reason: string, nowMs: number): void {
    const node = this.#nodes.get(url)!;
    const isNew = node.link !== 'down';
    Object.assign(node, { link: 'down', reason, isMining: false });
    if (isNew) this.#add({ atMs: nowMs, nodeId: node.nodeId, text: `not responding: ${reason}` });
  }

  found(url: string, nowMs: number): void {
    const node = this.#nodes.get(url)!;
    const wasDown = node.link === 'down';
    Object.assign(node, { link: 'live', reason: '' });
    if (wasDown) this.#add({ atMs: nowMs, nodeId: node.nodeId, text: 'is back' });
  }

  sentence(): Sentence {
    const own = this.nodes.map(({ nodeId, link, tip, peers, status }): NodeTip => ({
      nodeId,
      isDown: link === 'down',
      tip,
      refused: status?.refusedBranch && [status.refusedBranch],
      peerIds: link === 'live' ? connectedIds(peers).map((id) => nodeName(id)) : undefined,
    }));
    const sync = this.nodes[0]?.status?.sync;
    const parentOf = (hash: string): string | undefined => this.blocks.parentOf(hash);
    return sentence({
      nodes: [...own, ...this.#tipsOfPeers()],
      parentOf,
      workOf: (hash) => this.blocks.get(hash)?.chainWork ?? undefined,
      sync: sync?.state === 'blocks' || sync?.isBehind ? sync : undefined,
    });
  }

  /** Returns the tips of those peers of the first node that are not themselves being watched. */
  #tipsOfPeers(): NodeTip[] {
    const [home] = this.nodes;
    if (home === undefined || home.link === 'down') return [];
    const followed = new Set(this.nodes.map(({ nodeId }) => nodeId));
    return home.peers
      .filter(({ id, connected }) => connected && id !== null && !followed.has(id))
      .map(({ id, tip, height }) => {
        const isKnown = tip !== null && height !== null;
        return {
          nodeId: nodeName(id!),
          isDown: false,
          tip: isKnown ? { hash: tip, height } : undefined,
        };
      });
  }

  #addBlock(node: NodeState, block: TreeBlock): void {
    this.blocks.add(block);
    // The screen may be drawn before the tip event that follows.
    const { hash, height, status } = block;
    if (status === 'active' && height > (node.tip?.height ?? -1)) node.tip = { hash, height };
  }

  #setFigures(node: NodeState, { status, peers }: Figures): void {
    Object.assign(node, { status, peers: peers.peers, nodeId: nodeName(status.nodeId) });
    node.tip = { hash: status.tip, height: status.height };
    node.isMining = status.mining.active;
  }

  #add(item: Notice): void {
    const isDuplicate = this.notices.some(
      ({ atMs, nodeId, text }) =>
        text === item.text && nodeId === item.nodeId && Math.abs(atMs - item.atMs) < DUPLICATE_WINDOW_MS,
    );
    if (!isDuplicate) this.notices = [item, ...this.notices].slice(0, MAX_NOTICES);
  }
}
