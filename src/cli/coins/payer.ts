import type { CheckedOrder } from '../../client/payments/build-payment.js';
import { hexOf } from '../../client/bytes.js';
import { keyOfLine } from '../../client/entries/signing-key.js';
import { parseWallet } from '../../client/payments/wallets.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { practiceWallet } from '../../consensus/coins/wallet.js';
import { bytesToSign, decodeArmour } from '../../consensus/ssh-signature.js';
import { CliError, EXIT } from '../kit/exit.js';
import { pathExists } from '../kit/files/files.js';
import { printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';
import { loadKey, unusableKey, signMessage, type LoadedKey } from '../kit/sign/sign-entry.js';
import type { CoinNetwork } from '../kit/wallets/coin-network.js';
import { isSecretKeyFile, readWallet, type TypedWallet } from '../kit/wallets/wallet-argument.js';

/** An Ed25519 public key in SSH's wire format, as hex digits. */
const WIRE_KEY = /0000000b7373682d6564323535313900000020([0-9a-f]{64})/;

export interface Payer extends TypedWallet {
  readonly sign: CheckedOrder['sign'];
}

/**
 * @param text a practice wallet, an OpenSSH key file, or the .pub file of a key in the SSH agent.
 * @throws CliError
 */
export async function readPayer(text: string, network: CoinNetwork, { env }: Terminal): Promise<Payer> {
  if (text.endsWith('.pub')) await refuseBesideOpenSecret(text.replace(/\.pub$/, ''));
  if (text.endsWith('.pub') || isPath(text)) return payerOfFile(text, env);
  const wallet = await readWallet(text, network);
  if (!wallet.isPractice) {
    throw new CliError('a public key cannot pay: give the name of its wallet, or its private key file', EXIT.usage);
  }
  const { sign } = practiceWallet(text);
  return { ...wallet, sign: (message, namespace) => Promise.resolve(sign(bytesToSign(message, namespace))) };
}

/**
 * Like `readWallet`, but also takes the public key from a secret key's file. It asks for no passphrase.
 * @throws CliError
 */
export function readWalletOrKeyFile(
  text: string,
  network: Pick<CoinNetwork, 'nodeIds'>,
  { env }: Terminal,
): Promise<TypedWallet> {
  return !text.endsWith('.pub') && isPath(text) ? payerOfFile(text, env) : readWallet(text, network);
}

/** Node ids are left out, so that a peer cannot take the place of a key file by naming itself after it. */
function isPath(text: string): boolean {
  return parseWallet(text).kind !== 'practice' && (pathExists(text) || /^[.~]?\//.test(text));
}

/** ssh-keygen would silently sign with the secret key beside a .pub file, and the public key would seem to pay. */
async function refuseBesideOpenSecret(path: string): Promise<void> {
  if (!isSecretKeyFile(path) || (await loadKey(path)).file.kind !== 'private') return;
  const shown = shellWord(printable(path.includes('/') ? path : `./${path}`));
  throw new CliError(`a public key cannot pay: name the secret key, ${shown}`, EXIT.usage);
}

async function payerOfFile(path: string, env: Terminal['env']): Promise<Payer> {
  const loaded = await loadKey(path);
  const key = publicKeyIn(loaded);
  if (key === undefined)
    throw unusableKey(path, 'its public key cannot be read: make a key with `minichain wallet new FILE`');
  const sign = async (message: Uint8Array, namespace: string): Promise<Uint8Array> => {
    const decoded = decodeArmour(await signMessage(Buffer.from(message), namespace, path, loaded, env));
    if (decoded.kind !== 'decoded') throw unusableKey(path, decoded.reason);
    return decoded.signature;
  };
  return { text: key, key, name: printable(path), isPractice: false, sign };
}

/** A payment names its payer before it is signed, so this must work without a passphrase. */
function publicKeyIn({ file, plain }: LoadedKey): string | undefined {
  if (file.kind === 'private') return hexOf(file.key.publicKey);
  const text = plain.toString('latin1');
  if (file.kind === 'public') {
    const key = keyOfLine(text);
    return key && hexOf(key);
  }
  // An OpenSSH key file stores the public key unencrypted, ahead of the private one.
  return WIRE_KEY.exec(Buffer.from(text.replaceAll(/-----.*?-----/g, ''), 'base64').toString('hex'))?.[1];
}
