// Peers outside the lab, such as a learner's own node, are known only from the connections of the lab's nodes.
import { effect, signal, type ReadonlySignal } from '@preact/signals';
import { nodeTips } from '../../../page/model/network.js';
import { hasGroups, labNodes, labs } from './lab.js';

/** The page may learn of a partition this much later than of the links that it has cut. */
export const NOTICE_MS = 3_000;

const ownCutOff = signal<readonly string[]>([]);
/** The ids of the outside peers that have lost their last link to a partition or a cut, for as long as that lasts. */
export const cutOffPeers: ReadonlySignal<readonly string[]> = ownCutOff;

/** When each recent outside peer left. A peer that is still there has Infinity. */
let endsMs = new Map<string, number>();

effect(() => {
  const nowMs = performance.now();
  const cuts = [...labs.value.values()].flatMap(({ links }) => links.filter(({ cut }) => cut));
  const isKeptAway = (id: string): boolean => hasGroups.value || cuts.some(({ nodeId }) => nodeId === id);
  const present = nodeTips.value.map(({ nodeId }) => nodeId);
  const gone = [...endsMs]
    .map(([id, ms]) => [id, Math.min(ms, nowMs)] as const)
    .filter(([id, ms]) => !present.includes(id) && (ms > nowMs - NOTICE_MS || ownCutOff.peek().includes(id)));
  const outside = present.filter((id) => !labNodes.value.some(({ nodeId }) => nodeId === id));
  endsMs = new Map([...gone, ...outside.map((id) => [id, Infinity] as const)]);
  ownCutOff.value = gone.map(([id]) => id).filter(isKeptAway);
});
