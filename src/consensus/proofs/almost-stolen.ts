// Finds lines that were probably meant to declare a key stolen, but are only comments.
import { publicKeyLine } from '../ssh-signature.js';

const MAX_WARNINGS = 10;
const THEFT = /stol+e|stoeln|stoln|revoked|compromised/i;
const KEY_OR_FINGERPRINT = /AAAA[\w+/]{20,}|SHA256:[\w+/]{8,}/g;
const LEADING_MARK = /^\W*stolen\b/i;

interface ListedKey {
  readonly names: readonly string[];
  readonly fingerprint: string | undefined;
  readonly publicKey: Uint8Array;
  readonly lineNumber: number;
}

/** Returns warnings that give the line's number, and none of its text. */
export function almostStolenWarnings(
  text: string,
  lines: readonly ListedKey[],
  stolen: readonly ListedKey[],
): string[] {
  const declarations = new Set(stolen.map(({ lineNumber }) => lineNumber));
  const stolenKeys = new Set(
    stolen.flatMap(({ fingerprint, publicKey }) =>
      fingerprint === undefined ? [] : [fingerprint, publicKeyLine(publicKey).split(' ')[1]],
    ),
  );
  const trustedNames = new Set(lines.flatMap(({ names }) => names));
  for (const name of stolen.flatMap(({ names }) => names)) trustedNames.delete(name);

  const isAlmost = (line: string): boolean => {
    // An export keeps its versions in such comments.
    if (line.startsWith('#|')) return false;
    const keys = line.match(KEY_OR_FINGERPRINT);
    if (keys !== null) return THEFT.test(remarkOf(line)) && keys.some((key) => !stolenKeys.has(key));
    if (!LEADING_MARK.test(line)) return false;
    const words = line.replace(LEADING_MARK, '').match(/[^\s:,"!]+/g);
    return words === null ? stolen.length === 0 : words.some((word) => trustedNames.has(word));
  };
  return text
    .split('\n')
    .flatMap((line, at) => (!declarations.has(at + 1) && isAlmost(line.trim()) ? at + 1 : []))
    .slice(0, MAX_WARNINGS)
    .map(
      (number) =>
        `line ${number} does not declare a key stolen: write exactly "# stolen NAME ssh-ed25519 KEY", or reword the line if the key is safe`,
    );
}

/** Leaves out keys and a signer's name, which may contain any word. */
function remarkOf(line: string): string {
  const pieces = line.split(KEY_OR_FINGERPRINT);
  return pieces.slice(/^(#|stolen:?\s)/i.test(line) ? 0 : 1).join(' ');
}
