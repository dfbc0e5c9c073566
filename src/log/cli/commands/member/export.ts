import type { Command } from 'commander';
import { PROPOSAL_PREFIX } from '../../../consensus/membership/version.js';
import { clientOf, nodeCommand, type ClientOptions } from '../../../../cli/kit/ask/client-command.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { writeOut } from '../../../../cli/kit/files/out-file.js';
import { paragraphs } from '../../output/describe-members.js';
import { widthOf, type Terminal } from '../../../../cli/kit/output/terminal.js';
import { fetchVersions } from './fetch-versions.js';

interface ExportOptions extends ClientOptions {
  readonly out?: string;
}

export function exportCommand(terminal: Terminal): Command {
  return nodeCommand('export', 'write the member list with all its versions, for auditors and new members')
    .description(
      'Writes an allowed_signers file that contains every version of the member list. It is identical on all nodes.\n' +
        'Auditors verify proofs with it, and it can replace a stale members.txt.',
    )
    .option('--out <file>', 'the file to write (default: standard output)')
    .option('--json', 'print the version, the fingerprint and the text as JSON')
    .addHelpText('after', '\nExample:\n  minichain member export --out members-for-audit.txt')
    .action(async (options: ExportOptions) => {
      const { out = '-', json } = options;
      const { stdout, stderr } = terminal;
      const client = clientOf(options, terminal);
      if ((await fetchVersions(client)).at(-1)?.number === 0) {
        throw new CliError('the member list is not in the log yet: `minichain member list` shows why', EXIT.failed);
      }
      const text = await client.call((api) => api.memberExport());
      // The list may have changed between the requests, so take the version number from the exported text.
      const version = text.split('\n').filter((line) => line.startsWith(`#| ${PROPOSAL_PREFIX}`)).length;
      const fingerprint = (await fetchVersions(client)).find(({ number }) => number === version)?.fingerprint;
      if (version === 0 || fingerprint === undefined) {
        throw new CliError('the response is not an export of the member list: check --url', EXIT.failed);
      }
      if (out !== '-') writeOut(out, text);
      if (json) stdout.write(`${JSON.stringify({ version, fingerprint, text })}\n`);
      else if (out === '-') stdout.write(text);
      stderr.write(paragraphs([`Version ${version}, fingerprint ${fingerprint}`], widthOf(stderr)));
    });
}
