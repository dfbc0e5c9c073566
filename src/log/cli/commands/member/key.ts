import { hostname } from 'node:os';
import { Command, InvalidArgumentError } from 'commander';
import { isName } from '../../../../node/base/config/node-id.js';
import { memberLine } from '../../files/member-folder.js';
import { printable } from '../../../../cli/kit/output/format.js';
import type { Terminal } from '../../../../cli/kit/output/terminal.js';

interface KeyOptions {
  readonly folder: string;
  readonly json?: boolean;
}

export function keyCommand({ stdout, stderr }: Terminal): Command {
  return new Command('key')
    .summary("create this node's member key and print its line for members.txt")
    .description(
      "Creates a key and an empty vote record, and prints the member's line for members.txt. If the key exists, the command\n" +
        'only prints the line. When run as root, it gives the files to the owner of the parent directory.',
    )
    .argument('[name]', "the member's name (default: this machine's host name)", (name) => {
      if (isName(name)) return name;
      throw new InvalidArgumentError('It must be 1 to 64 characters of A-Z a-z 0-9 . _ -.');
    })
    .option('--folder <directory>', "the node's `members.folder`; the node needs write access to it", 'member')
    .option('--json', 'print the line as JSON')
    .addHelpText('after', '\nExample:\n  minichain member key acme --folder /var/lib/minichain/member > acme.txt')
    .action((name: string | undefined, { folder, json }: KeyOptions) => {
      const line = memberLine(name ?? hostname(), folder);
      stdout.write(json ? `${JSON.stringify({ line: line.trimEnd() })}\n` : line);
      stderr.write(`The key is in ${printable(folder)}: never copy it, and leave it out of backups\n`);
    });
}
