import type { CheckedOrder } from '../../client/payments/build-payment.js';
import { hexOf } from '../../client/bytes.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { practiceWallet } from '../../consensus/coins/wallet.js';
import { bytesToSign, decodeArmour } from '../../consensus/ssh-signature.js';
import { CliError, EXIT } from '../kit/exit.js';
import { printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';
import { loadKey, unusableKey, signMessage } from '../kit/sign/sign-entry.js';
import type { CoinNetwork } from '../kit/wallets/coin-network.js';
import { isKeyPath, keyFileAt } from '../kit/wallets/key-files.js';
import { readWallet, type TypedWallet } from '../kit/wallets/wallet-argument.js';

export interface Payer extends TypedWallet {
  readonly sign: CheckedOrder['sign'];
}

/**
 * @param text a practice wallet, an OpenSSH key file, or the .pub file of a key in the SSH agent.
 * @throws CliError
 */
export async function readPayer(text: string, network: CoinNetwork, { env }: Terminal): Promise<Payer> {
  if (text.endsWith('.pub')) refuseBesideOpenSecret(text.replace(/\.pub$/, ''));
  if (isKeyPath(text, network.nodeIds)) return payerOfFile(text, env);
  const wallet = await readWallet(text, network);
  if (!wallet.isPractice) {
    throw new CliError('a public key cannot pay: give the name of its wallet, or its private key file', EXIT.usage);
  }
  const { sign } = practiceWallet(text);
  return { ...wallet, sign: (message, namespace) => Promise.resolve(sign(bytesToSign(message, namespace))) };
}

/** ssh-keygen would silently sign with the secret key beside a .pub file, and the public key would seem to pay. */
function refuseBesideOpenSecret(path: string): void {
  if (keyFileAt(path)?.kind !== 'private') return;
  const shown = shellWord(printable(path.includes('/') ? path : `./${path}`));
  throw new CliError(`a public key cannot pay: name the secret key, ${shown}`, EXIT.usage);
}

async function payerOfFile(path: string, env: Terminal['env']): Promise<Payer> {
  const loaded = await loadKey(path);
  // A payment names its payer before it is signed, so the key must be readable without a passphrase.
  const key = loaded.file.publicKey && hexOf(loaded.file.publicKey);
  if (key === undefined)
    throw unusableKey(path, 'its public key cannot be read: make a key with `minichain wallet new FILE`');
  const sign = async (message: Uint8Array, namespace: string): Promise<Uint8Array> => {
    const decoded = decodeArmour(await signMessage(Buffer.from(message), namespace, path, loaded, env));
    if (decoded.kind !== 'decoded') throw unusableKey(path, decoded.reason);
    return decoded.signature;
  };
  return { text: key, key, name: printable(path), isPractice: false, path, sign };
}
