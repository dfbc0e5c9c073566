import type { Members } from '../../../../client/answers.js';
import type { NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';

/** @throws CliError if the node has none. */
export async function fetchVersions(client: NodeClient): Promise<NonNullable<Members['versions']>> {
  const { versions } = (await client.ask('GET /members', {})).body;
  if (versions === undefined) throw new CliError('the node has no member list (no-members)', EXIT.failed);
  return versions;
}
