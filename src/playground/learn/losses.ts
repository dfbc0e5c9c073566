// Finds what the reader would lose to a lesson or to the sandbox, so that they can be asked first. A lesson makes its own
// changes with a lease, so the nodes can tell them from the reader's, also after a reload and in another tab.
import { t } from '../../page/model/format.js';
import { nodeTips } from '../../page/model/network.js';
import { currentChain, lab, labNodes, labs } from '../lab/page/lab.js';
import { otherLease } from '../lab/page/lease.js';
import { isOfLesson, isSandbox, purposeOf } from './own-chains.js';

/** Describes the reader's changes to links, limits and mining. A reset ends them, and so does a change of chain. */
export function changedSettings(): string[] {
  const running = labNodes.peek().filter(({ state }) => state === 'running');
  const kinds = new Set(running.flatMap(({ nodeId }) => labs.peek().get(nodeId)?.unleased ?? []));
  return [...kinds].map((kind) => t(`learn.loss.${kind}`));
}

/** Describes the nodes that a reset would start or resume. "Network" kills nodes itself, so none counts on its chain. */
export function haltedNodes(): string[] {
  if (purposeOf(currentChain.peek()) === 'network') return [];
  const halted = lab.peek()?.cluster?.nodes.filter(({ state }) => state !== 'running') ?? [];
  return halted.length === 0 ? [] : [t('learn.loss.halted', { nodes: halted.map(({ nodeId }) => nodeId) })];
}

/** Describes the nodes that a change of chain would stop, unless they belong to a lesson's chain. */
export function addedNodes(): string[] {
  if (isOfLesson(currentChain.peek())) return [];
  const added = lab.peek()?.cluster?.nodes.filter(({ isAdded }) => isAdded) ?? [];
  return added.length === 0 ? [] : [t('learn.loss.added', { nodes: added.map(({ nodeId }) => nodeId) })];
}

/** Describes the nodes that have joined by themselves, such as the reader's own. They cannot follow a change of chain. */
export function outsideNodes(): string[] {
  const outside = nodeTips
    .peek()
    .filter(({ nodeId, isDown }) => !isDown && !labNodes.peek().some((node) => node.nodeId === nodeId));
  return outside.length === 0 ? [] : [t('learn.loss.outside', { nodes: outside.map(({ nodeId }) => nodeId) })];
}

export function otherLesson(): string[] {
  return otherLease.peek() === undefined ? [] : [t('learn.loss.lesson')];
}

/** The cluster keeps only one chain for the lessons and the sandbox together. */
export function sandboxChain(): string[] {
  return lab.peek()?.chains?.some(isSandbox) === true ? [t('learn.loss.sandbox')] : [];
}
