import type { Command } from 'commander';
import { clientOf, nodeCommand, type ClientOptions } from '../kit/ask/client-command.js';
import { DATA_HELP, FILE_HELP, entryText } from '../kit/files/entry-text.js';
import { writeOut } from '../kit/files/out-file.js';
import { fullHashOf } from '../kit/ask/resolve-hash.js';
import { signEntry } from '../kit/sign/sign-entry.js';
import type { Terminal } from '../kit/output/terminal.js';
import { singleInput } from '../kit/unused-input.js';

interface SignOptions extends ClientOptions {
  readonly key: string;
  readonly file?: string;
  readonly genesis?: string;
  readonly out?: string;
}

export function signCommand(terminal: Terminal): Command {
  return nodeCommand('sign', 'sign an entry with an SSH key without posting it')
    .argument('[data]', DATA_HELP)
    .requiredOption('--key <file>', 'an OpenSSH Ed25519 key, or the .pub file of a key in the SSH agent')
    .option('--file <file>', FILE_HELP, singleInput)
    .option('--genesis <hash>', "hash of the network's block 0 (default: ask the node)")
    .option('--out <file>', 'write the signature to this file instead of stdout')
    .option('--json', 'print the signature, or the name of its file, as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain sign --file note.txt --key ~/.ssh/id_ed25519 --out note.txt.sig\n' +
        '  minichain submit --file note.txt --signature note.txt.sig',
    )
    .action(async (data: string | undefined, options: SignOptions) => {
      const entry = await entryText(data, options.file, terminal.stdin);
      const signature = await signEntry(entry, options.key, await genesisOf(options, terminal), terminal.env);
      const { json } = options;
      const out = options.out === '-' ? undefined : options.out;
      if (out !== undefined) writeOut(out, signature);
      if (json) terminal.stdout.write(`${JSON.stringify(out === undefined ? { signature } : { file: out })}\n`);
      else if (out === undefined) terminal.stdout.write(signature);
    });
}

async function genesisOf({ genesis, ...options }: SignOptions, terminal: Terminal): Promise<string> {
  if (genesis === undefined) return (await clientOf(options, terminal).ask('GET /network', {})).body.genesis;
  return fullHashOf(genesis, '--genesis');
}
