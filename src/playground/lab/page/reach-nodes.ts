// Finds the address at which this browser reaches each node of the lab. A direct connection is better, because that
// node can replace the home node. The home node forwards the requests to all others: to added nodes, which the page's
// Content-Security-Policy does not name, and to every node behind a forwarded port or a proxy.
//
// No choice is final. While the page does not hear a node directly, it keeps trying the node's own address. It uses
// that address if the node responds there, and otherwise the home node, if that one reaches the node.
import { computed, signal, type ReadonlySignal } from '@preact/signals';
import type { LabView, ListedNode } from '../../../client/answers.js';
import { isInsideLab, relayUrl } from '../../../client/lab/lab-calls.js';
import { CAN_NODES_FORWARD } from '../../../page/model/capabilities.js';
import { follow, refollow, unfollow } from '../../../page/model/follow-nodes.js';
import { home, homeUrl, nodes as followed, type NodeState } from '../../../page/model/network.js';
import { servingUrl, states } from '../../../page/model/node-states.js';
import { keepParts } from '../../../page/model/parts.js';
import type { Outcome } from '../../../page/model/rereader.js';
import { request } from '../../../page/model/rest.js';
import { streamOf, type NodeEvents } from '../../../page/streams/streams.js';
import { CombinedStream } from './combined-stream.js';

const TIMEOUT_MS = 3_000;
const RETRY_MS = 2_000;
/** While the page hears all nodes. Behind a forwarded port, their own addresses may never respond. */
const SLOW_RETRY_MS = 10_000;

interface Reached {
  readonly nodeId: string;
  /** The page's address for the node. */
  readonly url: string;
}

/** The nodes that the page follows, by their addresses in the lab's list. */
const reached = signal<ReadonlyMap<string, Reached>>(new Map());
/** The page's address for each node that it has reached, by node id. */
export const nodeUrls = computed(() => new Map([...reached.value.values()].map(({ nodeId, url }) => [nodeId, url])));

const ownSilentIds = signal<readonly string[]>([]);
/** The ids of the nodes that are known, but have not responded since the page was opened. */
export const silentIds: ReadonlySignal<readonly string[]> = ownSilentIds;

/** By the URL of each node that has been the home node. */
const combinedStreams = new Map<string, CombinedStream>();
/** The latest result of `GET /lab/nodes`, so that the page can try the nodes' own addresses without the home node. */
let listed: readonly ListedNode[] = [];
let hasLooked = false;

/** Reports whether each node has either responded to this page or been found to be down. */
export function hasLookedForNodes(): boolean {
  return hasLooked && followed.peek().every(({ link }) => link !== 'connecting');
}

/**
 * Looks for a way to each node that the page does not hear, and for a better way to those that it hears indirectly.
 * @param lab the state of the home node's lab.
 * @returns when to look again, if at all.
 * @throws MinichainError
 */
export async function reachNodes(lab: LabView): Promise<Outcome> {
  const sought = (): string[] => lab.nodes.filter((url) => isSought(url, lab));
  if (sought().length > 0) await seek(lab);
  else if (silentIds.peek().length > 0) ownSilentIds.value = [];
  hasLooked = true;
  if (sought().length === 0) return {};
  return { againMs: sought().every(isHeard) ? SLOW_RETRY_MS : RETRY_MS };
}

function stateOf(listedUrl: string): NodeState | undefined {
  return states.peek().get(reached.peek().get(listedUrl)?.url ?? '');
}

function isHeard(listedUrl: string): boolean {
  const state = stateOf(listedUrl);
  return state !== undefined && state.link !== 'down';
}

/** Reports whether the page has no way to this node, or may find a better one. */
function isSought(listedUrl: string, lab: LabView): boolean {
  const state = stateOf(listedUrl);
  if (state === undefined) return true;
  if (!CAN_NODES_FORWARD || isPinned(state.url)) return false;
  // When the node runs again, the lab changes, and the page looks again.
  if (lab.cluster?.nodes.some((node) => node.nodeId === state.nodeId && node.state !== 'running')) return false;
  if (state.via === undefined) return state.link === 'down';
  return listed.some((node) => node.url === listedUrl && directUrlOf(node, lab) !== undefined);
}

/** Stops following the added nodes that the cluster no longer has, or that have ended with Compose's lab. */
export function forgetEndedNodes({ cluster, isLabDown, nodes }: LabView): void {
  if (cluster === null && !isLabDown) return;
  const isListed = (listedUrl: string, id: string): boolean =>
    cluster?.nodes.some(({ nodeId }) => nodeId === id) ?? nodes.includes(listedUrl);
  const ended = [...reached.peek()].flatMap(([listedUrl, node]) =>
    !isListed(listedUrl, node.nodeId) && !isPinned(node.url) ? node : [],
  );
  if (ended.length === 0) return;
  reached.value = new Map([...reached.peek()].filter(([, node]) => !ended.includes(node)));
  for (const { url } of ended) unfollow(url);
}

/** The page always follows these two nodes, and at these addresses. */
function isPinned(url: string): boolean {
  return url === homeUrl() || url === servingUrl();
}

/** Makes the home node forward to the nodes that an earlier home node has forwarded to. */
export function forwardThroughHome(): void {
  for (const [listedUrl, { nodeId }] of reached.peek()) {
    const via = stateOf(listedUrl)?.via;
    if (via !== undefined && via !== homeUrl()) followThroughHome(listedUrl, nodeId);
  }
}

async function seek(lab: LabView): Promise<void> {
  const askedUrl = homeUrl();
  const isHomeUp = (): boolean => homeUrl() === askedUrl && home.peek()?.link !== 'down';
  if (isHomeUp()) listed = (await request(askedUrl, 'GET /lab/nodes', {})).nodes;
  const own = listed.find(({ nodeId }) => nodeId === lab.nodeId);
  if (own !== undefined) remember(own.url, { nodeId: lab.nodeId, url: askedUrl });
  // The list may have grown since `lab` was read, which does not say whether the newest nodes are added ones.
  const sought = listed.filter(({ url }) => lab.nodes.includes(url) && isSought(url, lab));
  const areDirect = await Promise.all(sought.map((node) => tryDirectly(node, lab)));
  // A node inside the tab cannot forward requests.
  const rest = CAN_NODES_FORWARD && isHomeUp() ? sought.filter((_, i) => !areDirect[i]) : [];
  for (const { url, nodeId, problem } of rest) {
    if (nodeId === null || problem !== null || stateOf(url)?.via !== undefined || !isSought(url, lab)) continue;
    // With only one address, the combined stream serves for the home node too, which saves one of its streams.
    if (states.peek().size === 1 && own !== undefined) follow(homeUrl(), combinedEventsOf(own.url));
    followThroughHome(url, nodeId);
  }
  ownSilentIds.value = sought.flatMap(({ url, nodeId }) => (reached.peek().has(url) ? [] : (nodeId ?? [])));
}

/** Returns the address at which the browser may reach the node without the home node. */
function directUrlOf(node: ListedNode, lab: LabView): string | undefined {
  // The other nodes do not accept requests from an added node's page either.
  const involvesAdded = lab.cluster?.nodes.some(
    ({ nodeId, url, isAdded }) => isAdded === true && (url === node.url || nodeId === lab.nodeId),
  );
  if (CAN_NODES_FORWARD && involvesAdded === true) return undefined;
  if (isInsideLab(homeUrl(), lab)) return node.url;
  const { publicUrls = [] } = lab;
  // A public URL may be out of date, so only the node's key shows who answers there.
  if (node.key === null || !isInsideLab(homeUrl(), { ...lab, nodes: publicUrls })) return undefined;
  return publicUrls[lab.nodes.indexOf(node.url)]?.replace('//localhost:', `//${new URL(homeUrl()).hostname}:`);
}

/** Follows the node at its own address if it responds there, and reports whether it does. */
async function tryDirectly(node: ListedNode, lab: LabView): Promise<boolean> {
  const url = directUrlOf(node, lab);
  if (url === undefined) return false;
  const status = await request(url, 'GET /status', {}, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  // Behind a forwarded port, the address may belong to a node on the browser's own machine.
  if (status === undefined || (node.key !== null && status.key !== node.key)) return false;
  const before = stateOf(node.url);
  // The node's feed reconnects by itself.
  if (before !== undefined && before.via === undefined) return true;
  const { origin } = new URL(url);
  followAt(node.url, { nodeId: status.nodeId, url: origin }, streamOf(origin));
  // Unlike the combined stream, the home node's own stream can be resumed.
  if (before !== undefined && [...states.peek().values()].every(({ via }) => via === undefined)) follow(homeUrl());
  void keepParts();
  return true;
}

function followThroughHome(listedUrl: string, nodeId: string): void {
  followAt(listedUrl, { nodeId, url: relayUrl(homeUrl(), nodeId) }, combinedEventsOf(listedUrl), homeUrl());
}

function followAt(listedUrl: string, node: Reached, events: NodeEvents, via?: string): void {
  const before = stateOf(listedUrl);
  remember(listedUrl, node);
  if (before === undefined) follow(node.url, events, via);
  else refollow(before.url, node.url, events, via);
}

function combinedEventsOf(listedUrl: string): NodeEvents {
  const stream = combinedStreams.get(homeUrl()) ?? new CombinedStream(homeUrl());
  combinedStreams.set(homeUrl(), stream);
  return stream.eventsOf(listedUrl);
}

function remember(listedUrl: string, node: Reached): void {
  reached.value = new Map(reached.peek()).set(listedUrl, node);
}
