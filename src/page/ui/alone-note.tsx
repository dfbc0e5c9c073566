import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { isAlone } from '../../client/entries/is-alone.js';
import { connectedIds } from '../../common/chain-words/disagreement.js';
import { t } from '../model/format.js';
import { nodes } from '../model/network.js';

/** Uses the list of peers, which the page keeps up to date, instead of the counts in the node's status. */
function isNodeAlone(nodeId: string): boolean {
  const node = nodes.value.find((one) => one.nodeId === nodeId && one.link === 'live');
  if (node?.status === undefined) return false;
  const counts = { connected: connectedIds(node.peers).length, known: node.peers.length };
  return isAlone({ peers: { ...node.status.peers, ...counts } });
}

/**
 * Returns a form's warning that its block may be on one node only, and a function that tells it which node has accepted
 * the form's request, if any. The warning ends when that node has a peer again.
 */
export function useAloneNote(): [JSX.Element | false, (nodeId: string | undefined) => void] {
  const [node, setNode] = useState<string>();
  const note = node !== undefined && isNodeAlone(node) && (
    <p class="alone-note" role="alert">
      {t('post.alone', { node })}
    </p>
  );
  return [note, (nodeId) => setNode(nodeId !== undefined && isNodeAlone(nodeId) ? nodeId : undefined)];
}
