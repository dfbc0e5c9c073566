import { Command } from 'commander';
import type { WatchOptions } from '../coins/watch-wallet.js';
import { urlCommand } from '../kit/ask/client-command.js';
import type { Terminal } from '../kit/output/terminal.js';

/** The actions are imported on demand, because the help loads every command. */
export function walletCommand(terminal: Terminal): Command {
  return new Command('wallet')
    .summary('make a wallet of your own, or watch one as a light wallet')
    .description('Makes a wallet that only you can spend from, or watches a wallet without downloading blocks.')
    .addHelpText('after', '\nExamples:\n  minichain wallet new ada\n  minichain wallet watch ada.pub')
    .addCommand(newCommand(terminal))
    .addCommand(watchCommand(terminal));
}

function newCommand(terminal: Terminal): Command {
  return new Command('new')
    .summary('write a new key pair')
    .description('Writes a new secret key to a file, and its public key beside it. It never replaces a file.')
    .argument('<file>', 'the file for the secret key; the public key gets this name with .pub')
    .option('--json', 'print the public key and the names of the files as JSON')
    .addHelpText('after', '\nExample:\n  minichain wallet new ada')
    .action(async (file: string, options: { readonly json?: boolean }) => {
      const { newWallet } = await import('../coins/new-wallet.js');
      await newWallet(file, options, terminal);
    });
}

function watchCommand(terminal: Terminal): Command {
  return urlCommand('watch', 'follow a wallet with only headers and Merkle branches, until Ctrl-C')
    .description(
      'Runs a light wallet. It checks the headers, follows the most work, and counts only payments and rewards that have\n' +
        'a Merkle branch. It asks the node at --url and all nodes of its lab, or exactly those named with --ask.\n' +
        "Your token goes only to that node and its lab. Give another node's token as the password of its URL.",
    )
    .argument('<wallet>', "a name, a node's id, a public key or a key file")
    .option('--ask <node...>', 'ask these nodes only: ids of nodes in the lab, or URLs')
    .option('--genesis <hash>', "hash of the network's block 0 (default: all nodes must agree on it)")
    .option('--once', 'print the balance and exit')
    .option('--json', 'print one line of JSON per event')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain wallet watch ada.pub\n  minichain wallet watch shop --once --ask node-1 node-3\n' +
        '  minichain wallet watch shop --json --ask http://node7.example:8091',
    )
    .action(async (wallet: string, options: WatchOptions) => {
      const { watchWallet } = await import('../coins/watch-wallet.js');
      await watchWallet(wallet, options, terminal);
    });
}
