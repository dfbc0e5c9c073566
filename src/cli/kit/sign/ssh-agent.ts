// The sign request of the SSH agent protocol (draft-ietf-sshm-ssh-agent).
import { connect } from 'node:net';
import { SIGNATURE_BYTES } from '../../../consensus/ed25519.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';

const SIGN_REQUEST = 13;
const SIGN_RESPONSE = 14;
const LENGTH_BYTES = 4;
/**
 * Size of a sign response: the message type, followed by a length-prefixed blob. The blob contains "ssh-ed25519" and
 * the signature, each with its own length prefix.
 */
const RESPONSE_BYTES = 1 + 3 * LENGTH_BYTES + 'ssh-ed25519'.length + SIGNATURE_BYTES;

/**
 * @param keyBlob the public key in SSH's wire format.
 * @throws CliError
 */
export async function signWithAgent(
  socketPath: string,
  keyBlob: Buffer,
  message: Buffer,
  signal: AbortSignal,
): Promise<Buffer> {
  const noFlags = Buffer.alloc(4);
  const request = Buffer.concat([Buffer.of(SIGN_REQUEST), withLength(keyBlob), withLength(message), noFlags]);
  let response: Buffer;
  try {
    response = await exchange(socketPath, request, signal);
  } catch (error) {
    signal.throwIfAborted();
    const reason = printable((error as Error).message);
    throw new CliError(`ssh-agent does not respond (${reason}): check SSH_AUTH_SOCK`, EXIT.failed);
  }
  if (response[0] === SIGN_RESPONSE && response.length === RESPONSE_BYTES) return response.subarray(-SIGNATURE_BYTES);
  throw new CliError('ssh-agent refused to sign: add the key with ssh-add, or unlock the agent', EXIT.failed);
}

async function exchange(path: string, request: Buffer, signal: AbortSignal): Promise<Buffer> {
  signal.throwIfAborted();
  const socket = connect({ path });
  const abort = (): void => void socket.destroy();
  signal.addEventListener('abort', abort);
  try {
    socket.write(withLength(request));
    let received = Buffer.alloc(0);
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      received = Buffer.concat([received, chunk]);
      const body = received.subarray(LENGTH_BYTES);
      if (body.length > 0 && body.length >= Math.min(received.readUInt32BE(), RESPONSE_BYTES + 1)) return body;
    }
    throw new Error('connection closed');
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

function withLength(bytes: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}
