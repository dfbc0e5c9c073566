import { Command } from 'commander';
import type { Terminal } from '../../../../cli/kit/output/terminal.js';
import { addCommand, removeCommand } from './change.js';
import { exportCommand } from './export.js';
import { keyCommand } from './key.js';
import { listCommand } from './list.js';
import { recoverCommand } from './recover.js';

export function memberCommand(terminal: Terminal): Command {
  return new Command('member')
    .summary('set up the members of a network, whose votes make blocks final')
    .description(
      'The log contains the member list in force. A node approves a change when its own members.txt asks for it.\n' +
        'docs/log/members.md has the commands for each machine.',
    )
    .addHelpText('after', '\nExample:\n  minichain member key acme')
    .addCommand(keyCommand(terminal))
    .addCommand(listCommand(terminal))
    .addCommand(addCommand(terminal))
    .addCommand(removeCommand(terminal))
    .addCommand(exportCommand(terminal))
    .addCommand(recoverCommand(terminal));
}
