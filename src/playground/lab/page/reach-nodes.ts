// Finds the address at which this browser reaches each node of the lab. A direct connection is better, because that
// node can replace the home node. The home node forwards the requests to all others: to added nodes, which the page's
// Content-Security-Policy does not name, and to every node behind a forwarded port or a proxy.
import { computed, signal, type ReadonlySignal } from '@preact/signals';
import type { LabView, ListedNode } from '../../../client/answers.js';
import { isInsideLab, relayUrl } from '../../../client/lab/lab-calls.js';
import { CAN_NODES_FORWARD } from '../../../page/model/capabilities.js';
import { follow, refollow, unfollow } from '../../../page/model/follow-nodes.js';
import { homeUrl, nodes as followed } from '../../../page/model/network.js';
import { servingUrl, states } from '../../../page/model/node-states.js';
import { keepParts } from '../../../page/model/parts.js';
import { request } from '../../../page/model/rest.js';
import type { NodeEvents } from '../../../page/streams/streams.js';
import { CombinedStream } from './combined-stream.js';

const TIMEOUT_MS = 3_000;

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
let hasLooked = false;

/** Reports whether each node has either responded to this page or been found to be down. */
export function hasLookedForNodes(): boolean {
  return hasLooked && followed.peek().every(({ link }) => link !== 'connecting');
}

/**
 * Follows the nodes that the page does not follow yet.
 * @param lab the state of the home node's lab.
 * @returns whether the page now follows all nodes.
 * @throws MinichainError
 */
export async function reachNodes(lab: LabView): Promise<boolean> {
  const isComplete = (): boolean => lab.nodes.every((url) => reached.peek().has(url));
  if (!isComplete()) await followMissing(lab);
  else if (silentIds.peek().length > 0) ownSilentIds.value = [];
  hasLooked = true;
  return isComplete();
}

/** Stops following the added nodes that the cluster no longer has, or that have ended with Compose's lab. */
export function forgetEndedNodes({ cluster, isLabDown, nodes }: LabView): void {
  if (cluster === null && !isLabDown) return;
  const isListed = (listedUrl: string, id: string): boolean =>
    cluster?.nodes.some(({ nodeId }) => nodeId === id) ?? nodes.includes(listedUrl);
  const ended = [...reached.peek()].flatMap(([listedUrl, node]) =>
    !isListed(listedUrl, node.nodeId) && mayEnd(node.url) ? node : [],
  );
  if (ended.length === 0) return;
  reached.value = new Map([...reached.peek()].filter(([, node]) => !ended.includes(node)));
  for (const { url } of ended) unfollow(url);
}

function mayEnd(url: string): boolean {
  return url !== homeUrl() && url !== servingUrl();
}

/** Makes the home node forward to the nodes that an earlier home node has forwarded to. */
export function forwardThroughHome(): void {
  for (const [listedUrl, { nodeId, url: oldUrl }] of reached.peek()) {
    const via = states.peek().get(oldUrl)?.via;
    if (via === undefined || via === homeUrl()) continue;
    const url = relayUrl(homeUrl(), nodeId);
    refollow(oldUrl, url, combinedEventsOf(listedUrl), homeUrl());
    remember(listedUrl, { nodeId, url });
  }
}

async function followMissing(lab: LabView): Promise<void> {
  const askedUrl = homeUrl();
  const { nodes } = await request(askedUrl, 'GET /lab/nodes', {});
  const own = nodes.find(({ nodeId }) => nodeId === lab.nodeId);
  if (own !== undefined) remember(own.url, { nodeId: lab.nodeId, url: askedUrl });
  // The list may have grown since `lab` was read, which does not say whether the newest nodes are added ones.
  const open = nodes.filter(({ url }) => lab.nodes.includes(url) && !reached.peek().has(url));
  await Promise.all(open.map((node) => followDirectly(node, directUrlOf(node, askedUrl, lab))));
  for (const node of open) if (!reached.peek().has(node.url)) followThroughHome(node, own);
  ownSilentIds.value = open.flatMap(({ url, nodeId }) => (reached.peek().has(url) ? [] : (nodeId ?? [])));
}

/** Returns the address at which the browser may reach the node without the home node. */
function directUrlOf(node: ListedNode, askedUrl: string, lab: LabView): string | undefined {
  // The other nodes do not accept requests from an added node's page either.
  const involvesAdded = lab.cluster?.nodes.some(
    ({ nodeId, url, isAdded }) => isAdded === true && (url === node.url || nodeId === lab.nodeId),
  );
  if (CAN_NODES_FORWARD && involvesAdded === true) return undefined;
  if (isInsideLab(askedUrl, lab)) return node.url;
  const { publicUrls = [] } = lab;
  // A public URL may be out of date, so only the node's key shows who answers there.
  if (node.key === null || !isInsideLab(askedUrl, { ...lab, nodes: publicUrls })) return undefined;
  return publicUrls[lab.nodes.indexOf(node.url)]?.replace('//localhost:', `//${new URL(askedUrl).hostname}:`);
}

async function followDirectly({ url: listedUrl, key }: ListedNode, url: string | undefined): Promise<void> {
  if (url === undefined) return;
  const status = await request(url, 'GET /status', {}, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  // Behind a forwarded port, the address may belong to a node on the browser's own machine.
  if (status === undefined || (key !== null && status.key !== key)) return;
  const { origin } = new URL(url);
  remember(listedUrl, { nodeId: status.nodeId, url: origin });
  follow(origin);
  void keepParts();
}

function followThroughHome({ url: listedUrl, nodeId, problem }: ListedNode, own: ListedNode | undefined): void {
  // A node inside the tab cannot forward requests, so a slow node is tried again directly.
  if (!CAN_NODES_FORWARD || nodeId === null || problem !== null) return;
  // With only one address, the combined stream serves for the home node too, which saves one of its streams.
  if (states.peek().size === 1 && own !== undefined) follow(homeUrl(), combinedEventsOf(own.url));
  const url = relayUrl(homeUrl(), nodeId);
  remember(listedUrl, { nodeId, url });
  follow(url, combinedEventsOf(listedUrl), homeUrl());
}

function combinedEventsOf(listedUrl: string): NodeEvents {
  const stream = combinedStreams.get(homeUrl()) ?? new CombinedStream(homeUrl());
  combinedStreams.set(homeUrl(), stream);
  return stream.eventsOf(listedUrl);
}

function remember(listedUrl: string, node: Reached): void {
  reached.value = new Map(reached.peek()).set(listedUrl, node);
}
