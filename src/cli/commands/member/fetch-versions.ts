import type { Members } from '../../../client/answers.js';
import type { NodeClient } from '../../ask/node-client.js';
import { CliError, EXIT } from '../../exit.js';

/** @throws CliError if the node has none. */
export async function fetchVersions(client: NodeClient): Promise<NonNullable<Members['versions']>> {
  const { summary, versions } = (await client.ask('GET /members', {})).body;
  if (summary === null) throw new CliError('the node has no member list (no-members)', EXIT.failed);
  if (versions !== undefined) return versions;
  throw new CliError('the node is too old to keep the member list in the log: upgrade it first', EXIT.failed);
}
