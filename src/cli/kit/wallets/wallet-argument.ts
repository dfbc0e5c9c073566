// Reads the wallets and amounts that people type.
import { hexOf } from '../../../client/bytes.js';
import { parseWallet, shortKeyWarning } from '../../../client/payments/wallets.js';
import { hasPrivateKey } from '../../../common/text/has-private-key.js';
import { parseAmount } from '../../../consensus/coins/amount.js';
import { CAST, practiceWallet } from '../../../consensus/coins/wallet.js';
import { readKeyFile } from '../../../consensus/private-key.js';
import type { NodeClient } from '../ask/node-client.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readInput } from '../files/files.js';
import { printable, wrapped } from '../output/format.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import { namerOf, type CoinNetwork } from './coin-network.js';
import { doubtAboutName, doubtAboutPair, isKeyPath, keyTextOf, MAX_KEY_FILE_BYTES } from './key-files.js';

const MAX_SHOWN = 80;

export const WALLET_HELP = "a name, a node's id, a public key or a key file";

export interface TypedWallet {
  /** The argument, with which another command finds the same wallet. */
  readonly text: string;
  /** 64 hex digits. */
  readonly key: string;
  /** Safe to print. */
  readonly name: string;
  readonly isPractice: boolean;
  /** Whether it is a name that was probably meant as the start of a key. */
  readonly looksLikeShortKey?: boolean;
  /** The file from which the key was read. */
  readonly path?: string;
}

type NodeIds = Pick<CoinNetwork, 'nodeIds'>;

/**
 * Reads what `parseWallet` reads, or the public key of any key file. It asks for no passphrase.
 * @throws CliError if the text is no wallet.
 */
export async function readWallet(text: string, { nodeIds }: NodeIds): Promise<TypedWallet> {
  if (isKeyPath(text, nodeIds)) return readFileWallet(text);
  const wallet = parseWallet(text, nodeIds);
  if (wallet.kind === 'practice') {
    const { key, looksLikeShortKey } = wallet;
    return { text, key, name: printable(text), isPractice: true, looksLikeShortKey };
  }
  if (wallet.kind === 'none') throw refusedWallet(text, wallet.reason);
  return { text, key: wallet.key, name: namerOf(nodeIds)(wallet.key), isPractice: false };
}

/** Like `readWallet`, for an argument that may be any text. Returns undefined if it is no wallet. */
export async function findWallet(text: string, network: NodeIds): Promise<TypedWallet | undefined> {
  // Reading a text such as /dev/stdin might never end.
  if (isKeyPath(text, network.nodeIds) && !isFile(text)) return undefined;
  return readWallet(text, network).catch((error: unknown) => {
    if (error instanceof CliError) return undefined;
    throw error;
  });
}

async function readFileWallet(path: string): Promise<TypedWallet> {
  const bytes = await readInput({ path, what: 'the key', maxBytes: MAX_KEY_FILE_BYTES });
  const file = readKeyFile(keyTextOf(path, bytes));
  if (file.kind === 'unusable') throw refusedWallet(path, file.reason);
  if (file.publicKey === undefined) throw refusedWallet(path, 'its passphrase also hides the public key');
  const wallet = parseWallet(hexOf(file.publicKey));
  if (wallet.kind === 'none') throw refusedWallet(path, wallet.reason);
  return { text: path, key: wallet.key, name: printable(path), isPractice: false, path };
}

/**
 * @param option names the option in the error message.
 * @returns cents.
 * @throws CliError (usage)
 */
export function readAmount(text: string, { option, allowZero = false }: AmountOptions = {}): number {
  try {
    return parseAmount(text, { allowZero });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new CliError(`${option === undefined ? '' : `${option}: `}${printable(error.message)}`, EXIT.usage);
  }
}

interface AmountOptions {
  readonly option?: string;
  readonly allowZero?: boolean;
}

/** Says which of the wallets anybody can spend from. */
export function notePracticeWallets(wallets: readonly TypedWallet[], { stderr }: Terminal): void {
  const names = [...new Set(wallets.filter(({ isPractice }) => isPractice).map(({ name }) => name))];
  if (names.length === 0) return;
  const list = new Intl.ListFormat('en-GB').format(names);
  const note =
    names.length === 1
      ? `${list} is a practice wallet: anybody can spend from it.`
      : `${list} are practice wallets: anybody can spend from them.`;
  stderr.write(wrapped(note, widthOf(stderr)));
}

/** Says why the key files in the folder suggest that another wallet was meant, if they do. */
export function doubtAboutKeyFile({ text, key, path, isPractice }: TypedWallet, isPayer = false): string | undefined {
  if (isPractice) return doubtAboutName(text, { isPayer });
  return path === undefined ? undefined : doubtAboutPair(path, key);
}

/** @throws CliError if a name that was probably meant as a key has never been used, because its 0 would mislead. */
export function checkMeant(wallet: TypedWallet, isUsed: boolean, { stderr }: Terminal): void {
  const doubt = wallet.looksLikeShortKey ? shortKeyWarning(wallet.name) : doubtAboutKeyFile(wallet);
  if (doubt === undefined) return;
  if (!isUsed && wallet.isPractice) throw new CliError(doubt, EXIT.usage);
  stderr.write(wrapped(`minichain: warning: ${doubt}`, widthOf(stderr)));
}

/** Every typo is a valid wallet, so a recipient that nobody has used deserves a second look. */
export async function warnOfNewRecipient(
  client: NodeClient,
  { key, name, isPractice }: TypedWallet,
  { nodeIds }: CoinNetwork,
  { stderr }: Terminal,
): Promise<void> {
  if ([...CAST, ...nodeIds].some((known) => hexOf(practiceWallet(known).key) === key)) return;
  const { isKnown } = (await client.ask('GET /wallets/:key', { params: { key }, query: { limit: 1 } })).body;
  if (isKnown) return;
  const advice = isPractice ? 'check the spelling, because every name is a wallet' : 'check that it is the right key';
  stderr.write(wrapped(`minichain: warning: ${name} is new to this chain: ${advice}`, widthOf(stderr)));
}

function refusedWallet(argument: string, reason: string): CliError {
  const shown = hasPrivateKey(argument) ? 'the wallet' : `"${printable(argument, MAX_SHOWN)}"`;
  return new CliError(`${shown} cannot be used: ${reason}`, EXIT.usage);
}
