import { t } from '../../page/model/format.js';
import { chainAhead, nodes } from '../../page/model/network.js';
import { labNodes } from '../lab/page/lab.js';
import { isExpectedDown } from './arrange.js';
import type { Chapter } from './chapter.js';

/**
 * Describes what is wrong with a chapter's network, or returns undefined. A slow step does not count as a problem,
 * because it may be waiting for the reader, a long nonce search or a random event.
 */
export function troubleOf({ mining }: Chapter): string | undefined {
  const usesNetwork = mining !== undefined;
  if (!usesNetwork) return undefined;
  const isSilent = (id: string): boolean => nodes.value.some(({ nodeId, link }) => nodeId === id && link === 'down');
  const down = labNodes.value.filter(
    ({ nodeId, state }) => (state !== 'running' || isSilent(nodeId)) && !isExpectedDown(nodeId),
  );
  if (down.length > 0) return t('learn.down', { nodes: down.map(({ nodeId }) => nodeId) });
  return chainAhead.value === undefined ? undefined : t('learn.chainAhead');
}
