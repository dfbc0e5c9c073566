import { computed, effect, signal } from '@preact/signals';
import { joins, possibleLinks, type Link } from '../../../client/lab/links.js';
import { nodes, nodeTips } from '../../../page/model/network.js';
import { connectionOf, type LinkState } from '../../../page/panels/network-picture.jsx';
import { cutOffPeers, NOTICE_MS } from '../../lab/page/cut-off-peers.js';
import { hasGroups, lab, labNodes, labs, shapeLinks } from '../../lab/page/lab.js';
import { linkStateOf } from '../../lab/page/link-controls.jsx';

/** A link as the map draws it. */
export interface Wire {
  readonly link: Link;
  readonly state: LinkState;
}

/** The node that the lab's shape puts in the middle. */
export const centre = computed(() => (lab.value?.shape?.name === 'star' ? shapeLinks.value?.[0]?.[0] : undefined));

const keyOf = (link: Link): string => link.toSorted().join('\n');

/** The lab's nodes, and their peers outside the lab. */
const nodeIds = computed(() => [
  ...new Set([...labNodes.value, ...nodeTips.value].map(({ nodeId }) => nodeId)),
  ...cutOffPeers.value,
]);

/** The links that the nodes have had since the partition began. Undefined if the page has not seen it begin. */
const linksAtPartition = signal<ReadonlySet<string> | undefined>(undefined);
/** When each recent link ended. A link that still exists has Infinity. */
let endsMs = new Map<string, number>();
let hasSeenWhole = false;

effect(() => {
  const nowMs = performance.now();
  const linked = possibleLinks(nodeIds.value).flatMap((link) =>
    connectionOf(...link) === 'connected' ? keyOf(link) : [],
  );
  const isSplit = hasGroups.value;
  const isNewlySplit = isSplit && linksAtPartition.peek() === undefined;
  const earlier = [...endsMs].map(([key, ms]) => [key, Math.min(ms, nowMs)] as const);
  const kept = isSplit && !isNewlySplit ? earlier : earlier.filter(([, ms]) => ms > nowMs - NOTICE_MS);
  endsMs = new Map([...kept, ...linked.map((key) => [key, Infinity] as const)]);
  hasSeenWhole ||= !isSplit && linked.length > 0;
  linksAtPartition.value = isSplit && hasSeenWhole ? new Set(endsMs.keys()) : undefined;
});

/** Every pair of nodes, and whether the map draws a link between them. */
export const pairs = computed((): (Wire & { readonly isDrawn: boolean })[] => {
  return possibleLinks(nodeIds.value).map((link) => {
    const wire = { link, state: linkStateOf(...link) };
    return { ...wire, isDrawn: isDrawn(wire) };
  });
});

function isDrawn({ link, state }: Wire): boolean {
  const [nodeId, other] = link;
  if (state !== 'apart' && state !== 'cut') return true;
  if (hasCut(nodeId, other) || hasCut(other, nodeId)) return true;
  const shaped = shapeLinks.value;
  if (shaped !== undefined) return shaped.some((allowed) => joins(allowed, nodeId, other));
  if (state !== 'cut') return false;
  // A partition cuts every pair of nodes from different groups, also those that had no link.
  return linksAtPartition.value?.has(keyOf(link)) ?? (hasMet(nodeId, other) || hasMet(other, nodeId));
}

function hasCut(nodeId: string, other: string): boolean {
  return labs.value.get(nodeId)?.links.some((fault) => fault.nodeId === other && fault.cut) === true;
}

function hasMet(nodeId: string, other: string): boolean {
  const peers = nodes.value.find((node) => node.nodeId === nodeId)?.peers ?? [];
  return peers.some(({ id, lastSeen }) => id === other && lastSeen !== null);
}
