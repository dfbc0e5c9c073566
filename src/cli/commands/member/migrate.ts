import type { Command } from 'commander';
import type { Members } from '../../../client/answers.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../../ask/client-command.js';
import { describeChanges, paragraphs } from '../../output/describe-members.js';
import { widthOf, type Terminal } from '../../output/terminal.js';
import { fetchVersions } from './fetch-versions.js';

const CONSEQUENCES =
  'Migration cannot be undone. Afterwards, nodes of older releases receive blocks but no finality until they upgrade.';

export function migrateCommand(terminal: Terminal): Command {
  return clientCommand('migrate', 'approve moving the member list into the log, without waiting for older nodes')
    .description(
      'An upgraded node approves version 1 of the member list once it has seen no older peer for ten minutes.\n' +
        'This command skips that wait on one node. Version 1 takes effect when every member has approved it.\n' +
        CONSEQUENCES,
    )
    .addHelpText('after', '\nExample:\n  minichain member migrate')
    .action(async (options: ClientOptions) => {
      const client = clientOf(options, terminal);
      const version = (await fetchVersions(client)).at(-1)?.number ?? 0;
      const answer = await client.ask(version === 0 ? 'POST /members/migrate' : 'GET /members', {});
      print(terminal, options, answer, (view) => paragraphs(outcomeOf(version, view), widthOf(terminal.stdout)));
    });
}

/** @param version the version that was in force before the command ran. */
function outcomeOf(version: number, { pending = [], notes = [] }: Members): string[] {
  if (version > 0) return [`The member list is already in the log: version ${version} is in force.`];
  return [
    'This node no longer waits for older peers. Version 1 takes effect when every member has approved the same file.',
    CONSEQUENCES,
    ...describeChanges(
      pending.map(({ summary }) => summary),
      notes,
    ),
  ];
}
