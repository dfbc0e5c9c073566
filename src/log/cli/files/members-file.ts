// Edits members.txt line by line, so that comments, order and unrelated options are preserved.
import type { Readable } from 'node:stream';
import {
  MAX_SIGNERS_BYTES,
  decodeSignerText,
  readSignerFile,
  type SignerLine,
} from '../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { printable } from '../../../cli/kit/output/format.js';
import type { Output } from '../../../cli/kit/output/terminal.js';
import { readInput } from '../../../cli/kit/files/files.js';
import { writeOut } from '../../../cli/kit/files/out-file.js';
import { warnAboutList } from '../../../cli/kit/files/signers-file.js';

const STOLEN_MARK = '# stolen ';
/**
 * An export stores the versions of the member list in comments with this prefix. Those comments are dropped, because
 * they would be wrong in an edited file.
 */
const EXPORT_MARK = '#|';
/** White space and commas between quotes do not separate fields or options. */
const QUOTED = String.raw`"(?:\\"|[^"])*"`;
const FIELD = String.raw`(?:${QUOTED}|[^\s"])+`;
const NAMES = String.raw`\s*[^\s"]*(?:"[^"]*"|(?=\s))`;
const PARTS = new RegExp(String.raw`^(${NAMES})\s*(?:(${FIELD})\s+)??((?:sk-)?(?:ssh|ecdsa)-.*)$`, 's');
const OPTION = new RegExp(`(?:${QUOTED}|[^,"])+`, 'g');

export interface KeyLine {
  readonly kind: 'key';
  /** The line without the `# stolen` mark. */
  readonly text: string;
  readonly signer: SignerLine;
  readonly isStolen: boolean;
}

/** A line of kind `other` is a comment, a blank line, or a line that names a certificate authority. */
export type FileLine = KeyLine | { readonly kind: 'other'; readonly text: string };

type DateOption = 'valid-after' | 'valid-before';

/** @throws CliError (usage) */
export async function readMembersFile(path: string, stderr: Output): Promise<FileLine[]> {
  return parseMembersFile(path, await readMembersBytes(path, stderr));
}

/**
 * @param stdin lets `-` name standard input.
 * @throws CliError (usage)
 */
export async function readMembersBytes(path: string, stderr: Output, stdin?: Readable): Promise<Uint8Array> {
  const bytes = await readInput({
    path,
    ...(stdin && { stdin }),
    what: 'the member list',
    maxBytes: MAX_SIGNERS_BYTES,
  });
  await warnAboutList(path, bytes, stderr);
  return bytes;
}

/**
 * @param path for error messages.
 * @throws CliError (usage)
 */
export function parseMembersFile(path: string, bytes: Uint8Array): FileLine[] {
  const text = decodeSignerText(bytes);
  checkText(path, text);
  return text
    .trimEnd()
    .split('\n')
    .filter((line) => !line.startsWith(EXPORT_MARK))
    .map(parseLine);
}

/**
 * Replaces the file atomically, using UTF-8 and LF line endings. Keeps the file's mode and, when run as root, its
 * owner.
 * @throws CliError, in which case the file is unchanged.
 */
export function writeMembersFile(path: string, lines: readonly FileLine[]): void {
  const text = lines.map((line) => `${lineText(line)}\n`).join('');
  checkText(path, text);
  writeOut(path, text);
}

export function lineText(line: FileLine): string {
  return line.kind === 'key' && line.isStolen ? STOLEN_MARK + line.text : line.text;
}

/** @throws ProofError for a malformed line. */
export function parseLine(text: string): FileLine {
  const {
    lines: [signer],
    stolen: [stolen],
  } = readSignerFile(text);
  if (signer !== undefined) return { kind: 'key', text, signer, isStolen: false };
  if (stolen === undefined) return { kind: 'other', text };
  return { kind: 'key', text: text.replace(/^\s*#\s*stolen\s+/i, ''), signer: stolen, isStolen: true };
}

export function hasVote({ signer, isStolen }: KeyLine): boolean {
  return signer.validBefore === Infinity && !isStolen;
}

export function nameOf({ signer }: KeyLine): string {
  return signer.names[0] ?? '';
}

/**
 * Adds `valid-after`, unless the line has it.
 * @param now in seconds since the epoch.
 */
export function asStarted(line: KeyLine, now: number): KeyLine {
  return line.signer.validAfter > 0 ? line : withDate(line, 'valid-after', now);
}

/**
 * Adds `valid-before`, unless the line has it.
 * @param now in seconds since the epoch.
 */
export function asEnded(line: KeyLine, now: number): KeyLine {
  const { validAfter, validBefore } = line.signer;
  // ssh-keygen requires `valid-before` to be later than `valid-after`.
  return validBefore === Infinity ? withDate(line, 'valid-before', Math.max(now, validAfter + 1)) : line;
}

export function asStolen(line: KeyLine, now: number): KeyLine {
  return { ...asEnded(line, now), isStolen: true };
}

/** Removes `valid-before` and the `# stolen` mark. */
export function asRestored(line: KeyLine): KeyLine {
  return { ...withDate(line, 'valid-before', undefined), isStolen: false };
}

function withDate(line: KeyLine, option: DateOption, seconds: number | undefined): KeyLine {
  const [, names, given = '', key] = PARTS.exec(line.text) ?? [];
  const options = (given.match(OPTION) ?? []).filter((text) => !text.toLowerCase().startsWith(`${option}=`));
  if (seconds !== undefined) {
    options.push(`${option}="${new Date(seconds * 1000).toISOString().replaceAll(/[-:T]|\.\d+/g, '')}"`);
  }
  const edited = parseLine([names, options.join(','), key].filter(Boolean).join(' '));
  if (edited.kind === 'key') return { ...edited, isStolen: line.isStolen };
  throw new CliError(`cannot edit the line of ${printable(nameOf(line))}: set ${option} by hand`, EXIT.failed);
}

function checkText(path: string, text: string): void {
  try {
    readSignerFile(text);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(`${printable(path)}: ${printable(error.message)}`, EXIT.usage);
  }
}
