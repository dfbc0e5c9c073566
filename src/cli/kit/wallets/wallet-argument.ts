// Reads the wallets and amounts that people type.
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { hexOf } from '../../../client/bytes.js';
import { parseWallet, shortKeyWarning } from '../../../client/payments/wallets.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { parseAmount } from '../../../consensus/coins/amount.js';
import { CAST, practiceWallet } from '../../../consensus/coins/wallet.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import type { NodeClient } from '../ask/node-client.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readInput } from '../files/files.js';
import { printable, wrapped } from '../output/format.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import { namerOf, type CoinNetwork } from './coin-network.js';

const MAX_KEY_FILE_BYTES = 65_536;
const MAX_SHOWN = 80;

export const WALLET_HELP = "a name, a node's id, a public key or a .pub file";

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
}

type NodeIds = Pick<CoinNetwork, 'nodeIds'>;

/**
 * Reads what `parseWallet` reads, or a .pub file.
 * @throws CliError if the text is no wallet.
 */
export async function readWallet(text: string, { nodeIds }: NodeIds): Promise<TypedWallet> {
  // This comes first, so that a peer cannot divert a payment by naming itself after the file.
  if (text.endsWith('.pub')) return readPublicFile(text);
  const wallet = parseWallet(text, nodeIds);
  if (wallet.kind === 'practice') {
    const { key, looksLikeShortKey } = wallet;
    return { text, key, name: printable(text), isPractice: true, looksLikeShortKey };
  }
  if (isFile(text)) throw refusedWallet(text, 'of a key pair, name the .pub file');
  if (wallet.kind === 'none') throw refusedWallet(text, wallet.reason);
  return { text, key: wallet.key, name: namerOf(nodeIds)(wallet.key), isPractice: false };
}

/** Like `readWallet`, for an argument that may be any text. Returns undefined if it is no wallet. */
export function findWallet(text: string, network: NodeIds): Promise<TypedWallet | undefined> {
  return readWallet(text, network).catch((error: unknown) => {
    if (error instanceof CliError) return undefined;
    throw error;
  });
}

async function readPublicFile(path: string): Promise<TypedWallet> {
  const bytes = await readInput({ path, what: 'the public key', maxBytes: MAX_KEY_FILE_BYTES });
  const wallet = parseWallet(plainText(bytes).toString('latin1').trim());
  if (wallet.kind === 'practice') throw refusedWallet(path, 'the file contains no public key');
  if (wallet.kind === 'none') throw refusedWallet(path, wallet.reason);
  return { text: path, key: wallet.key, name: printable(path), isPractice: false };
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

/** Says why a name was probably meant as the key file of that name, if it was. */
export function doubtAboutKeyFile({ text, name, isPractice }: TypedWallet, isPayer = false): string | undefined {
  if (!isPractice) return undefined;
  // A name means the same wallet in any case, so the file may be spelt differently.
  const stems = (ignoringErrors(() => readdirSync('.')) ?? []).map((file) => file.replace(/\.pub$/, ''));
  const stem = [text, ...stems].find(
    (one) => one.toLowerCase() === text.toLowerCase() && (isFile(`${one}.pub`) || isSecretKeyFile(one)),
  );
  if (stem === undefined) return undefined;
  const file = printable(stem);
  const doubt = `${name} is a name, and not your key file`;
  if (isPayer) return `${doubt}: write ./${file}`;
  if (isFile(`${stem}.pub`)) return `${doubt}: write ${file}.pub`;
  return `${doubt}: \`minichain balance ./${file}\` shows its public key`;
}

export function isSecretKeyFile(path: string): boolean {
  if (!isFile(path) || statSync(path).size > MAX_KEY_FILE_BYTES) return false;
  return ignoringErrors(() => plainText(readFileSync(path)).includes('PRIVATE KEY')) ?? false;
}

/** @throws CliError if a name that was probably meant as a key has never been used, because its 0 would mislead. */
export function checkMeant(wallet: TypedWallet, isUsed: boolean, { stderr }: Terminal): void {
  const doubt = wallet.looksLikeShortKey ? shortKeyWarning(wallet.name) : doubtAboutKeyFile(wallet);
  if (doubt === undefined) return;
  if (!isUsed) throw new CliError(doubt, EXIT.usage);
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
  const shown = argument.includes('PRIVATE KEY') ? 'the wallet' : `"${printable(argument, MAX_SHOWN)}"`;
  return new CliError(`${shown} cannot be used: ${reason}`, EXIT.usage);
}
