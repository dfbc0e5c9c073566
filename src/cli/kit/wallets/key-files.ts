// Finds the key files that an argument may mean. A file's content decides whether it is a key.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { hexOf } from '../../../client/bytes.js';
import { isPracticeName, parseWallet } from '../../../client/payments/wallets.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import { readKeyFile, type KeyFile } from '../../../consensus/private-key.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { publicKeyLine } from '../../../consensus/ssh-signature.js';
import { isFile } from '../files/files.js';
import { printable } from '../output/format.js';

export const MAX_KEY_FILE_BYTES = 65_536;
/** An editor or a browser may have added an ending, as in ada.pub.txt. */
const PUBLIC_ENDING = /\.pub(\.\w+)?$/i;

/** Reports whether an argument names a file. A bare name never does, because it is a practice wallet. */
export function isKeyPath(text: string, nodeIds: readonly string[]): boolean {
  if (parseWallet(text).kind !== 'none') return false;
  // A peer must not take the place of a key file by naming itself after it.
  if (text.endsWith('.pub') || keyFileAt(text) !== undefined) return true;
  return !isPracticeName(text, nodeIds) && (isFile(text) || /^(\.{1,2}|~)?\//.test(text));
}

/** Returns undefined unless this is a readable file that contains a key, even an unusable one. */
export function keyFileAt(path: string): KeyFile | undefined {
  if (!isFile(path) || statSync(path).size > MAX_KEY_FILE_BYTES) return undefined;
  const text = ignoringErrors(() => keyTextOf(path, readFileSync(path))) ?? '';
  const file = readKeyFile(text);
  return file.kind === 'unusable' && file.keyCount === 0 ? undefined : file;
}

/** Hex digits may be a hash or a secret, so they are a key only as the whole content of a .pub file. */
export function keyTextOf(path: string, bytes: Uint8Array): string {
  const text = plainText(bytes).toString('latin1');
  const digits = PUBLIC_ENDING.test(path) ? /^\s*([\da-f]{64})\s*$/i.exec(text)?.[1] : undefined;
  return digits === undefined ? text : publicKeyLine(Buffer.from(digits, 'hex'));
}

export function publicFilesInFolder(): string[] {
  return filesInFolder().filter((file) => PUBLIC_ENDING.test(file));
}

/** Says which key file in the current folder a practice wallet's name was probably meant as, if any. */
export function doubtAboutName(name: string, { isPayer }: { readonly isPayer: boolean }): string | undefined {
  // A name means the same wallet in any case, so the file may be spelt differently.
  const namesakes = filesInFolder()
    .filter((file) => `${file}.`.toLowerCase().startsWith(`${name}.`.toLowerCase()))
    .map((file) => ({ file, kind: keyFileAt(file)?.kind }));
  const order = isPayer
    ? ['private', 'encrypted', 'public', 'unusable']
    : ['public', 'private', 'encrypted', 'unusable'];
  const [best] = order.flatMap((wanted) => namesakes.filter(({ kind }) => kind === wanted));
  if (best === undefined) return undefined;
  const path = shellWord(printable(isPayer || !best.file.includes('.') ? `./${best.file}` : best.file));
  const advice = best.kind === 'unusable' ? ` ${path}, whose key is no wallet` : `: write ${path}`;
  return `${printable(name)} is a name, and not your key file${advice}`;
}

/** Says so if the other file of a pair has another key than `key`, which is in the file at `path`. */
export function doubtAboutPair(path: string, key: string): string | undefined {
  const [secret, shared] = PUBLIC_ENDING.test(path) ? [path.replace(PUBLIC_ENDING, ''), path] : [path, `${path}.pub`];
  const other = keyFileAt(path === secret ? shared : secret)?.publicKey;
  if (other === undefined || hexOf(other) === key) return undefined;
  const files = `${printable(shared)} and ${printable(secret)} have different keys`;
  return `${files}, so the secret key cannot spend what the public key receives: rename the file that does not belong there`;
}

function filesInFolder(): string[] {
  return ignoringErrors(() => readdirSync('.')) ?? [];
}
