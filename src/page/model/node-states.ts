// The nodes that the page follows, and which of them it uses.
//
// The serving node is the one that served the page. The home node is the one that the page uses now: the tree's top row
// is its chain, and the panels, forms and links address it. The two are the same, except while the serving node is down
// and the page reaches another node directly. That node then becomes the home node, until the serving node is back or
// it goes down too. A request keeps the address with which it began, so a change of the home node repeats no write.
import { batch, computed, signal, type ReadonlySignal } from '@preact/signals';
import type { Status } from '../../client/answers.js';
import type { Entry, PeerRow } from './wire.js';

export interface NodeState {
  readonly url: string;
  /** URL of the node that forwards the page's requests to this one. Undefined if the page reaches it directly. */
  readonly via?: string | undefined;
  /** Empty until the node has responded. */
  readonly nodeId: string;
  /** State of the page's connection to the node. While it is `down`, the other fields keep their last known values. */
  readonly link: 'connecting' | 'live' | 'down';
  readonly status: Status | undefined;
  readonly tip: { readonly hash: string; readonly height: number } | undefined;
  readonly peers: readonly PeerRow[];
  readonly mempool: { readonly transactions: number; readonly entries: readonly Entry[] };
  /** Hash of the block on top of which the node is mining. */
  readonly searchingOn: string | undefined;
}

const ownStates = signal<ReadonlyMap<string, NodeState>>(new Map());
/** Node states by URL. Only the code that follows the nodes may change them. */
export const states: ReadonlySignal<ReadonlyMap<string, NodeState>> = ownStates;

const ownServingUrl = signal('');
const ownHomeUrl = signal('');

/** Behind a proxy, the URL may include a path, such as /chain-a/. It is empty until start-up. */
export function servingUrl(): string {
  return ownServingUrl.value;
}

/** Call this for each request, because the home node can change. */
export function homeUrl(): string {
  return ownHomeUrl.value;
}

/** Starts with no known nodes. */
export function setServingUrl(url: string): void {
  batch(() => {
    ownServingUrl.value = url.replace(/\/$/, '');
    ownHomeUrl.value = servingUrl();
    ownStates.value = new Map();
  });
}

export function setHomeUrl(url: string): void {
  ownHomeUrl.value = url;
}

export const servingNode = computed(() => states.value.get(servingUrl()));
export const home = computed(() => states.value.get(homeUrl()));

/**
 * The nodes that the page follows: the home node, and then the others by name. Nothing is known about a node while the
 * one that forwards to it is down.
 */
export const nodes = computed(() =>
  [...states.value.values()]
    .filter(({ via }) => via === undefined || states.value.get(via)?.link !== 'down')
    .sort((a, b) => Number(b.url === homeUrl()) - Number(a.url === homeUrl()) || byName(a, b)),
);

/** Whether this node, once it responds, replaces the home node. */
export function isSuccessor({ url, via }: NodeState): boolean {
  return url !== homeUrl() && via === undefined && (url === servingUrl() || home.value?.link === 'down');
}

/**
 * Returns the node to ask for a snapshot now. A node becomes the home node only with a snapshot, which proves that it
 * responds and says which chain it has.
 */
export function liveSuccessor(): NodeState | undefined {
  return nodes.value.find((node) => node.link === 'live' && isSuccessor(node));
}

/** Whether the page reaches no node, although some that it could see only through others may still be running. */
export const hasLostWayIn = computed(() => {
  const all = [...states.value.values()];
  const direct = all.filter(({ via }) => via === undefined);
  if (direct.some(({ link }) => link !== 'down')) return false;
  const directIds = new Set<string | null>(direct.map(({ nodeId }) => nodeId));
  const hasOtherPeers = home.value?.peers.some(({ id, connected }) => connected && !directIds.has(id)) === true;
  return hasOtherPeers || direct.length < all.length;
});

export function byName(a: Pick<NodeState, 'nodeId'>, b: Pick<NodeState, 'nodeId'>): number {
  return a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true });
}

export function change(url: string, changes: Partial<NodeState>): void {
  const fresh: NodeState = {
    url,
    nodeId: '',
    link: 'connecting',
    status: undefined,
    tip: undefined,
    peers: [],
    mempool: { transactions: 0, entries: [] },
    searchingOn: undefined,
  };
  ownStates.value = new Map(states.value).set(url, { ...(states.value.get(url) ?? fresh), ...changes });
}

/** For the result of a request, which can arrive after its node has been removed. */
export function changeIfFollowed(url: string, changes: Partial<NodeState>): void {
  if (states.peek().has(url)) change(url, changes);
}

export function remove(url: string): void {
  ownStates.value = new Map([...states.value].filter(([other]) => other !== url));
}
