// Keeps `pay` and `mine --to` from making a mistake that they can recognise.
import { doubtAboutRecipient, practiceWallets, type NamedWallet } from '../../client/payments/mistakes.js';
import type { NodeClient } from '../kit/ask/node-client.js';
import { printable } from '../kit/output/format.js';
import type { CoinNetwork } from '../kit/wallets/coin-network.js';
import { publicFilesInFolder } from '../kit/wallets/key-files.js';
import { doubtAboutKeyFile, findWallet, type TypedWallet } from '../kit/wallets/wallet-argument.js';

const RECENT_BLOCKS = 50;

/** Says why the recipient is probably not the wallet that the user means, if there is a reason. */
export async function findDoubt(
  client: NodeClient,
  network: CoinNetwork,
  recipient: TypedWallet,
  payer?: TypedWallet,
): Promise<string | undefined> {
  const aboutFile = doubtAboutKeyFile(recipient);
  if (aboutFile !== undefined) return aboutFile;
  const named = [...practiceWallets(network.nodeIds), ...(await walletsInFolder(network)), ...(payer ? [payer] : [])];
  const doubt = doubtAboutRecipient(recipient, named);
  if (doubt !== undefined || recipient.isPractice) return doubt;
  // The chain comes last, because it also knows a mistyped key that somebody has paid.
  return doubtAboutRecipient(recipient, [...named, ...(await walletsOnChain(client, payer))]);
}

async function walletsInFolder(network: CoinNetwork): Promise<NamedWallet[]> {
  const wallets: NamedWallet[] = [];
  for (const name of publicFilesInFolder()) {
    const wallet = await findWallet(name, network);
    if (wallet !== undefined) wallets.push(wallet);
  }
  return wallets;
}

/** Returns the wallets of the newest blocks and of the payer's latest activity. A node has no list of all wallets. */
async function walletsOnChain(client: NodeClient, payer: TypedWallet | undefined): Promise<NamedWallet[]> {
  const { blocks } = await client.call((api) => api.chain({ limit: RECENT_BLOCKS }));
  const items = payer === undefined ? [] : (await client.call((api) => api.activity(payer.key))).items;
  const outputs = [
    ...blocks.flatMap(({ transactions }) => transactions).flatMap((transaction) => transaction.outputs ?? []),
    ...items.flatMap(({ recipients }) => recipients),
  ];
  const keys = new Set([...outputs.map(({ owner }) => owner), ...items.flatMap((item) => item.payer ?? [])]);
  return Array.from(keys, (key) => ({ name: 'a wallet on this chain', key: printable(key) }));
}
