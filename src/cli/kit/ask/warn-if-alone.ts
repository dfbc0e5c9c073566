import { isAlone } from '../../../client/entries/is-alone.js';
import { ABSENT_MS } from '../../../client/lab/lab-absence.js';
import { nodeName, wrapped } from '../output/format.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import type { NodeClient } from './node-client.js';

/**
 * Follows the report of a block that is not final. The command has succeeded, so it is no error if the node has
 * stopped since, or if the token may not read its status.
 */
export async function warnIfAlone(
  client: NodeClient,
  { stderr }: Pick<Terminal, 'stderr'>,
  what: 'block' | 'blocks' = 'block',
): Promise<void> {
  const answer = await client.ask('GET /status', {}, { timeoutMs: ABSENT_MS }).catch(() => undefined);
  if (answer?.body.peers === undefined || !isAlone(answer.body)) return;
  const warning = `${nodeName(answer.body.nodeId)} has no peers, so the ${what} may be on this node only`;
  stderr.write(wrapped(`minichain: warning: ${warning}; see \`minichain peers\``, widthOf(stderr)));
}
