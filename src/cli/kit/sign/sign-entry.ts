import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { whyOpenToOthers } from '../../../common/files/private-file.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import { readKeyFile, type KeyFile } from '../../../consensus/private-key.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { encodeSignedTransaction } from '../../../consensus/signed-entry.js';
import { signWith } from '../../../consensus/ed25519.js';
import { bytesToSign, decodeArmour, encodeArmour, signatureNamespace } from '../../../consensus/ssh-signature.js';
import { checkSignature, checkTransaction } from '../../../consensus/transaction.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { whyNotToSign } from '../../../consensus/proofs/witness/statement.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readInput } from '../files/files.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';

const MAX_SHOWN = 300;
/**
 * RSA keys cannot sign entries, but the limit is large enough to read one (up to 13,000 bytes). The error can then name
 * the key's type instead of its size.
 */
const MAX_KEY_BYTES = 65_536;

/**
 * Signs an entry with an OpenSSH key.
 * @param genesis hash of the network's genesis block.
 * @returns the SSH signature.
 * @throws CliError if the key cannot sign, or if only a witness may sign this text.
 */
export async function signEntry(data: string, keyPath: string, genesis: string, env: Terminal['env']): Promise<string> {
  const refusal = whyNotToSign(data);
  if (refusal !== undefined) throw new CliError(refusal, EXIT.usage);
  const key = await loadKey(keyPath);
  const armour = await signMessage(Buffer.from(data, 'utf8'), signatureNamespace(genesis), keyPath, key, env);
  checkSigned(data, armour, genesis);
  return armour;
}

/**
 * Returns the SSH signature of a message. A private key without a passphrase is used directly. Any other key is passed
 * to ssh-keygen, which prompts for the passphrase or uses the SSH agent.
 * @throws CliError if the key cannot sign.
 */
export async function signMessage(
  message: Buffer,
  namespace: string,
  keyPath: string,
  { bytes, plain, file }: LoadedKey,
  env: Terminal['env'],
): Promise<string> {
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return encodeArmour({ publicKey, signature: signWith(seed, bytesToSign(message, namespace)) }, namespace);
  }
  if (!isFile(keyPath)) {
    throw unusableKey(keyPath, 'ssh-keygen has to read it too, which a pipe does not allow: name its file');
  }
  if (plain.length < bytes.length) {
    throw unusableKey(keyPath, 'ssh-keygen cannot read UTF-16 or a byte order mark: save it as plain text');
  }
  return signWithSshKeygen({ path: keyPath, isLocked: file.kind === 'encrypted' }, message, namespace, env);
}

export interface LoadedKey {
  readonly bytes: Buffer;
  /** The content as UTF-8 without a byte order mark. */
  readonly plain: Buffer;
  readonly file: Exclude<KeyFile, { kind: 'unusable' }>;
}

/** @throws CliError if the file is not a usable key, or is a private key that other users can read. */
export async function loadKey(keyPath: string): Promise<LoadedKey> {
  const bytes = await readInput({ path: keyPath, what: 'the key', maxBytes: MAX_KEY_BYTES });
  const plain = plainText(bytes);
  const file = readKeyFile(plain.toString('latin1'));
  if (file.kind === 'unusable') throw unusableKey(keyPath, file.reason);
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
      `the signature is for namespace "${found}", but this network uses ${namespace}: was it made for another network?`,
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
 * Returns an environment in which ssh-keygen prompts for a passphrase on the terminal, if there is one. By default,
 * ssh-keygen assumes that there is no terminal when the data to sign arrives on stdin. If DISPLAY is set, it then tries
 * to start SSH_ASKPASS, even if that program is not installed. If DISPLAY is not set, it may read the passphrase from
 * the data. If the user has set SSH_ASKPASS_REQUIRE, the environment is returned unchanged.
 */
function promptEnv(env: Terminal['env'], hasTerminal: boolean): Terminal['env'] {
  if (process.platform === 'win32' || env['SSH_ASKPASS_REQUIRE']) return env;
  if (!hasTerminal) return { ...env, SSH_ASKPASS_REQUIRE: 'force' };
  // OpenSSH before 8.4 ignores SSH_ASKPASS_REQUIRE, so remove the display variables too.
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
  readonly isLocked: boolean;
}

async function signWithSshKeygen(
  { path, isLocked }: SshKey,
  payload: Buffer,
  namespace: string,
  given: Terminal['env'],
): Promise<string> {
  const hasTerminal = isInTerminal();
  const env = promptEnv(given, hasTerminal);
  const child = spawn('ssh-keygen', ['-Y', 'sign', '-n', namespace, '-f', path], { env, stdio: 'pipe' });
  // ssh-keygen may exit without reading its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(payload);
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject).once('close', resolve);
  });
  try {
    const [code, armour, errorOutput] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
    if (code === 0) return armour;
    const reason = errorOutput
      .split(/\r?\n/)
      .filter((line) => line !== '' && !line.startsWith('Signing data'))
      .join('; ');
    // Only a failure proves that the layout matters: the agent may have the key, and some builds accept CRLF.
    const layout = /passphrase/i.test(reason) ? undefined : await whyBadLayout(path.replace(/\.pub$/, ''));
    if (layout !== undefined) throw unusableKey(path, layout);
    const hint =
      isLocked && !hasTerminal && !given['SSH_ASKPASS_REQUIRE']
        ? '; the key has a passphrase, and there is no terminal to ask for it: add the key to ssh-agent, or run this in a terminal'
        : '';
    throw new CliError(`ssh-keygen could not sign with ${path}: ${printable(reason, MAX_SHOWN)}${hint}`, EXIT.failed);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const what = 'a key with a passphrase or in the agent needs ssh-keygen, which is not installed';
    throw new CliError(`${what}: install the OpenSSH client`, EXIT.failed);
  }
}

/** Explains a private key file that OpenSSH rejects only because of its white space. */
export async function whyBadLayout(path: string): Promise<string | undefined> {
  if (!isFile(path)) return undefined;
  const bytes = await readInput({ path, what: 'the key', maxBytes: MAX_KEY_BYTES }).catch(() => undefined);
  const content = bytes?.toString('latin1') ?? '';
  const isTidy = /^-----BEGIN .*-----\n[^]*\n-----END .*-----\n/.test(content);
  if (isTidy || !content.includes('BEGIN OPENSSH PRIVATE KEY')) return undefined;
  if (!/^\s*-----BEGIN/.test(content))
    return 'OpenSSH cannot read a private key that follows other text: delete that text';
  const fault = content.includes('\r')
    ? 'has Windows line ends (CRLF)'
    : 'has stray spaces, or lacks its last line break';
  const repair = `perl -ni -le 'print if s/^\\s*(.*\\S)\\s*$/$1/' -- ${shellWord(path)}`;
  return `OpenSSH cannot read a private key that ${fault}. To repair the file:\n  ${repair}`;
}

export function unusableKey(path: string, reason: string): CliError {
  return new CliError(`the key ${path} cannot be used: ${reason}`, EXIT.failed);
}
