import { signWith } from '../../../consensus/ed25519.js';
import { bytesToSign, encodeArmour, keyBlob, signatureNamespace } from '../../../consensus/ssh-signature.js';
import type { Terminal } from '../output/terminal.js';
import { loadKey, unusableKey, whyBadLayout } from './sign-entry.js';
import { signWithAgent } from './ssh-agent.js';

/** Returns the SSH signature of an entry. The caller ensures that `whyNotToSign` allows the text. */
export type StreamSigner = (data: string, genesis: string, signal: AbortSignal) => Promise<string>;

/**
 * Loads a key once in order to sign many entries. This avoids starting a process or prompting for the passphrase for
 * each entry.
 * @throws CliError
 */
export async function openStreamSigner(keyPath: string, env: Terminal['env']): Promise<StreamSigner> {
  const { file } = await loadKey(keyPath);
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return signerOf(publicKey, (message) => Promise.resolve(signWith(seed, message)));
  }
  if (file.kind !== 'public') {
    const advice = '--lines cannot ask for a passphrase: add the key to ssh-agent, and name its .pub file';
    const layout = await whyBadLayout(keyPath);
    throw unusableKey(keyPath, layout === undefined ? advice : `${advice}. ${layout}`);
  }
  const socketPath = env['SSH_AUTH_SOCK'];
  if (!socketPath) throw unusableKey(keyPath, 'a public key needs ssh-agent, and SSH_AUTH_SOCK is not set');
  const blob = keyBlob(file.publicKey);
  return signerOf(file.publicKey, (message, signal) => signWithAgent(socketPath, blob, message, signal));
}

function signerOf(
  publicKey: Uint8Array,
  sign: (message: Buffer, signal: AbortSignal) => Promise<Uint8Array>,
): StreamSigner {
  return async (data, genesis, signal) => {
    const namespace = signatureNamespace(genesis);
    const signature = await sign(bytesToSign(Buffer.from(data), namespace), signal);
    return encodeArmour({ publicKey, signature }, namespace);
  };
}
