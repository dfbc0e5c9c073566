import { plural } from '../../../common/text/words.js';
import type { LabEvent } from '../../../node/api/events/event-schemas.js';
import { miningText } from '../mining-text.js';
import { shapeText } from '../shape-text.js';
import { isAmong, nodesOf } from '../state/lab-change.js';
import type { Cause, ClusterNode } from './cluster-port.js';
import type { LabNetwork } from './lab-network.js';
import type { LabView, LinkRequest } from './lab-schemas.js';

/** A line for the node's log and its event feed. */
export type News = readonly [change: LabEvent['change'], text: string];

/** Describes why the lab's state has changed, unless the change concerns only another node. */
export function newsOf(cause: Cause, view: LabView, { reachesOthers, clusterIds }: LabNetwork): News | undefined {
  if (!isAmong(nodesOf(cause), view.nodeId)) return undefined;
  const healed = reachesOthers ? 'Network healed' : 'Links of this node healed';
  switch (cause.kind) {
    case 'link':
      return ['link', `Link with ${cause.peerId} ${faultText(cause.fault)}`];
    case 'partition': {
      const what = reachesOthers ? 'Network cut' : 'Only the links of this node, which is not in a cluster, are cut';
      return ['partition', `${what} for ${cause.seconds} s: ${cause.groups.map((ids) => ids.join(', ')).join(' / ')}`];
    }
    case 'shape':
      return ['link', `The network is ${shapeText(cause, clusterIds)}`];
    case 'shares':
    case 'mining':
      return ['mining', `Mining: ${miningText(view.mining)}`];
    case 'limit':
      return ['mining', `Limit: ${limitText(view.limit)}`];
    case 'heal':
      return ['heal', healed];
    case 'reset':
      return ['reset', `${healed}, mining as configured`];
    case 'expiry': {
      const { subject, value, nodeId } = cause.settings[0]!;
      if (subject === 'partition') return ['end', 'The network is reconnected'];
      if (subject !== 'link' || nodeId !== view.nodeId) return undefined;
      return ['end', `The link with ${value.peerId} is back to normal`];
    }
    case 'end-of-lease':
      return ['end', `A page's lease has ended, and its changes were undone; mining: ${miningText(view.mining)}`];
    case 'own':
      return ['process', 'A lesson uses the lab'];
    case 'chain':
      return ['chain', cause.text];
    default:
      return undefined;
  }
}

export function processNews(nodes: readonly ClusterNode[], before: readonly ClusterNode[]): News[] {
  const removed = before.filter(({ nodeId }) => !nodes.some((node) => node.nodeId === nodeId));
  const changed = nodes.flatMap(({ nodeId, state }): News[] => {
    const then = before.find((node) => node.nodeId === nodeId)?.state;
    if (then === undefined) return [['process', `${nodeId} is added`]];
    return then === state ? [] : [['process', `${nodeId} ${state === 'ended' ? 'has' : 'is'} ${state}`]];
  });
  return [...changed, ...removed.map(({ nodeId }): News => ['process', `${nodeId} has left the cluster`])];
}

function faultText(fault: LinkRequest | undefined): string {
  if (fault === undefined) return 'back to normal';
  const { cut, delayMs = 0, jitterMs = 0, seconds } = fault;
  const late = jitterMs === 0 ? `${delayMs} ms` : `${delayMs} to ${delayMs + jitterMs} ms`;
  return `${cut ? 'cut' : `slower by ${late}`} for ${seconds} s`;
}

function limitText(limit: LabView['limit']): string {
  if (limit === undefined) return 'none';
  const { max, fromHeight, breakAway } = limit;
  const blocks = breakAway ? `block ${fromHeight} must have more than` : `from block ${fromHeight} on, at most`;
  return `${blocks} ${plural(max, 'entry or payment', 'entries or payments')}`;
}
