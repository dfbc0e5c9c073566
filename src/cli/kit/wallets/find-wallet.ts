import { shellWord } from '../../../common/text/shell-quote.js';
import { commandOf, type ClientOptions } from '../ask/client-command.js';
import type { NodeClient } from '../ask/node-client.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import { nodeIdsOf } from './coin-network.js';
import { findWallet, type TypedWallet } from './wallet-argument.js';

/** For a command that also works without coins. Returns undefined unless the text is a wallet of this network. */
export async function findWalletOn(client: NodeClient, text: string): Promise<TypedWallet | undefined> {
  const network = await client.ask('GET /network', {}).catch(() => undefined);
  if (network?.body.coins === undefined) return undefined;
  return findWallet(text, { nodeIds: await nodeIdsOf(client).catch(() => []) });
}

export function activityCommand({ text }: TypedWallet, options: ClientOptions, terminal: Terminal): string {
  return commandOf(`balance ${shellWord(printable(text, Infinity))} --activity`, options, terminal);
}
