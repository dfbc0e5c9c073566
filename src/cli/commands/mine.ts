import type { Command } from 'commander';
import type { MinedBlocks } from '../../client/answers.js';
import { clientCommand, clientOf, print, wholeNumberArgument, type ClientOptions } from '../ask/client-command.js';
import { printable } from '../output/format.js';
import { asAnswer } from '../ask/node-client.js';
import type { Terminal } from '../output/terminal.js';

export function mineCommand(terminal: Terminal): Command {
  return clientCommand('mine', 'mine blocks now, even if no entries are pending, and wait for them')
    .argument('[blocks]', 'number of blocks, up to 1000', wholeNumberArgument(1, 1000), 1)
    .addHelpText('after', '\nExamples:\n  minichain mine\n  minichain mine 3 --url http://localhost:8092')
    .action(async (blocks: number, options: ClientOptions) => {
      const client = clientOf(options, terminal);
      const mine = async (number: number): Promise<void> => {
        print(terminal, options, asAnswer(await client.call((api) => api.mine(number))), showMined);
      };
      if (options.json) return mine(blocks);
      // Mine one block per request, so that each is printed as soon as it is found.
      for (let mined = 0; mined < blocks; mined++) await mine(1);
    });
}

function showMined({ blocks }: MinedBlocks): string {
  return blocks.map(({ index, hash }) => `mined block ${index} ${printable(hash)}\n`).join('');
}
