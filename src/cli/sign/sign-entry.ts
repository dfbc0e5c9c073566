import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { whyOpenToOthers } from '../../common/private-file.js';
import { readKeyFile } from '../../consensus/private-key.js';
import { RuleError } from '../../consensus/rule-error.js';
import { encodeSignedTransaction } from '../../consensus/signed-entry.js';
import { signWith } from '../../consensus/ed25519.js';
import { bytesToSign, decodeArmour, encodeArmour, signatureNamespace } from '../../consensus/ssh-signature.js';
import { checkSignature, checkTransaction } from '../../consensus/transaction.js';
import { plainText } from '../../consensus/proofs/plain-text.js';
import { whyNotToSign } from '../../consensus/proofs/witness/statement.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readInput } from '../files/files.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';

const MAX_SHOWN = 300;
/** Those of the largest RSA keys, which are refused by name, have 13,000. */
const MAX_KEY_BYTES = 65_536;

/**
 * Signs an entry with a key of OpenSSH. A key without a passphrase is read here; for all others ssh-keygen asks for the
 * passphrase, or the agent.
 * @param genesis hash of the network's genesis.
 * @returns the SSH signature. @throws CliError where the key cannot sign, or nobody but a witness signs such a text.
 */
export async function signEntry(data: string, keyPath: string, genesis: string, env: Terminal['env']): Promise<string> {
  const refusal = whyNotToSign(data);
  if (refusal !== undefined) throw new CliError(refusal, EXIT.usage);
  const namespace = signatureNamespace(genesis);
  const payload = Buffer.from(data, 'utf8');
  const { bytes, plain, file } = await loadKey(keyPath);
  if (file.kind !== 'private') {
    if (!isFile(keyPath)) {
      throw refusedKey(keyPath, 'ssh-keygen has to read it too, which a pipe does not allow: name its file');
    }
    if (plain.length < bytes.length) {
      throw refusedKey(keyPath, 'ssh-keygen reads no UTF-16 and no byte order mark: save it as plain text');
    }
  }
  const armour =
    file.kind === 'private'
      ? encodeArmour(
          { publicKey: file.key.publicKey, signature: signWith(file.key.seed, bytesToSign(payload, namespace)) },
          namespace,
        )
      : await askSshKeygen({ path: keyPath, isLocked: file.kind === 'encrypted' }, payload, namespace, env);
  checkSigned(data, armour, genesis);
  return armour;
}

interface LoadedKey {
  readonly bytes: Buffer;
  /** The same as UTF-8 without a byte order mark. */
  readonly plain: Buffer;
  readonly file: Exclude<ReturnType<typeof readKeyFile>, { kind: 'refused' }>;
}

/** @throws CliError if the file is no usable key, or a private key that others can read. */
export async function loadKey(keyPath: string): Promise<LoadedKey> {
  const bytes = await readInput({ path: keyPath, what: 'the key', most: MAX_KEY_BYTES });
  const plain = plainText(bytes);
  const file = readKeyFile(plain.toString('latin1'));
  if (file.kind === 'refused') throw refusedKey(keyPath, file.reason);
  if (file.kind !== 'public') checkPermissions(keyPath);
  return { bytes, plain, file };
}

/**
 * Checks an SSH signature of an entry as a node would.
 * @throws CliError that says what is wrong with it.
 */
export function checkSigned(data: string, armour: string, genesis: string): void {
  const decoded = decodeArmour(armour);
  if (decoded.kind !== 'decoded') throw new CliError(`the signature cannot be used: ${decoded.reason}`, EXIT.failed);
  const namespace = signatureNamespace(genesis);
  if (decoded.namespace !== namespace) {
    const found = printable(decoded.namespace, 100);
    throw new CliError(
      `the signature is for namespace "${found}"; that of this network is ${namespace}: was it made for another one?`,
      EXIT.failed,
    );
  }
  try {
    const entry = encodeSignedTransaction(data, decoded);
    checkTransaction(entry);
    checkSignature(entry, genesis);
  } catch (error) {
    if (error instanceof RuleError) throw new CliError(`${error.message} (${error.code})`, EXIT.failed);
    throw error;
  }
}

function checkPermissions(path: string): void {
  const reason = whyOpenToOthers(path);
  if (reason !== undefined) throw new CliError(`the key ${path} is not used, because ${reason}`, EXIT.failed);
}

/**
 * Has ssh-keygen ask for a passphrase in the terminal, where there is one. By itself it takes the data on stdin for a sign that there
 * is none: it then starts a window (SSH_ASKPASS) where DISPLAY is set, whether or not that program is installed, and else may read
 * the passphrase from the data. What the user has chosen with SSH_ASKPASS_REQUIRE stays.
 */
function askingEnv(env: Terminal['env'], hasTerminal: boolean): Terminal['env'] {
  if (process.platform === 'win32' || env['SSH_ASKPASS_REQUIRE']) return env;
  if (!hasTerminal) return { ...env, SSH_ASKPASS_REQUIRE: 'force' };
  // OpenSSH before 8.4 does not know SSH_ASKPASS_REQUIRE.
  const { DISPLAY: _x11, WAYLAND_DISPLAY: _wayland, ...rest } = env;
  return { ...rest, SSH_ASKPASS_REQUIRE: 'never' };
}

function isInTerminal(): boolean {
  if (process.platform === 'win32') return process.stderr.isTTY;
  try {
    closeSync(openSync('/dev/tty', 'r+'));
    return true;
  } catch {
    return false;
  }
}

interface SshKey {
  readonly path: string;
  /** It has a passphrase. */
  readonly isLocked: boolean;
}

async function askSshKeygen(
  { path, isLocked }: SshKey,
  payload: Buffer,
  namespace: string,
  given: Terminal['env'],
): Promise<string> {
  const hasTerminal = isInTerminal();
  const env = askingEnv(given, hasTerminal);
  const child = spawn('ssh-keygen', ['-Y', 'sign', '-n', namespace, '-f', path], { env, stdio: 'pipe' });
  // It may end without reading what it should sign.
  child.stdin.on('error', () => undefined);
  child.stdin.end(payload);
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject).once('close', resolve);
  });
  try {
    const [code, armour, said] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
    if (code === 0) return armour;
    const reason = said
      .split(/\r?\n/)
      .filter((line) => line !== '' && !line.startsWith('Signing data'))
      .join('; ');
    const hint =
      isLocked && !hasTerminal && !given['SSH_ASKPASS_REQUIRE']
        ? '; the key has a passphrase, and there is no terminal to ask for it: add the key to ssh-agent, or run this in a terminal'
        : '';
    throw new CliError(`ssh-keygen could not sign with ${path}: ${printable(reason, MAX_SHOWN)}${hint}`, EXIT.failed);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const what = 'a key with a passphrase, or one in the agent, is asked by ssh-keygen, which is not installed here';
    throw new CliError(`${what}: install the OpenSSH client`, EXIT.failed);
  }
}

export function refusedKey(path: string, reason: string): CliError {
  return new CliError(`the key ${path} cannot be used: ${reason}`, EXIT.failed);
}
