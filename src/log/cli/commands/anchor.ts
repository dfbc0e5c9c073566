import type { Command } from 'commander';
import type { AnchorView } from '../../../client/answers.js';
import { bitcoinInWords } from '../../../consensus/proofs/work/words.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../../../cli/kit/ask/client-command.js';
import { asAnswer } from '../../../cli/kit/ask/node-client.js';
import { count, printable } from '../../../cli/kit/output/format.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';

export function anchorCommand(terminal: Terminal): Command {
  return clientCommand('anchor', "anchor the chain in Bitcoin now, through the node's calendars")
    .addHelpText(
      'after',
      '\nA node with `anchor.calendars` in its settings does this automatically once an hour if there are new entries. The hash reaches Bitcoin\n' +
        'a few hours later: run this command again to check.\n\nExample:\n  minichain anchor',
    )
    .action(async (options: ClientOptions) => {
      const answer = await clientOf(options, terminal).call((api) => api.anchor());
      print(terminal, options, asAnswer(answer), inWords);
    });
}

function inWords({ height, hash, bitcoin }: AnchorView): string {
  const blocks = `all blocks up to ${count(height)} (${printable(hash)})`;
  const isPending = bitcoin.blocks.length === 0;
  return `The hash of ${blocks} ${isPending ? '' : 'is '}${printable(bitcoinInWords(bitcoin))}\n`;
}
