// The export of the member list for auditors: an allowed_signers file whose comments contain all versions of the list.
import type { Hash } from '../../../consensus/codec.js';
import { sha256 } from '../../../consensus/hash.js';
import { decodeSignerText } from '../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { signatureNamespace } from '../../../consensus/ssh-signature.js';
import type { FileKey } from './member-file.js';
import { rosterOfVersions } from './roster.js';
import { everyoneIn, keyText, readVersions, readVersion, stolenIn, versionText, versionZero } from './version.js';
import type { ListVersions } from './version.js';

const VERSION_MARK = '#|';
/** The last second of the year 9999. */
const MAX_DATE_SECONDS = 253_402_300_799;

/**
 * Returns the export, which is byte-identical on all nodes.
 * @param versions must contain version 1.
 */
export function writeExport(versions: ListVersions): string {
  const texts = versions.slice(1).map(versionText).join('');
  const namespace = signatureNamespace(versions[0].id);
  const lines = fileKeysOfVersions(versions).map(({ name, key, validAfter, validBefore, isStolen }) => {
    const options = `namespaces="${namespace}"${dateOption('valid-after', validAfter)}${dateOption('valid-before', validBefore)}`;
    const principal = /^#|\s/.test(name) ? `"${name}"` : name;
    return `${isStolen ? '# stolen ' : ''}${principal} ${options} ssh-ed25519 ${keyText(key)}\n`;
  });
  return texts.replaceAll(/^(?=.)/gm, `${VERSION_MARK} `) + lines.sort().join('');
}

/**
 * Parses an export. Only its encoding, line endings and trailing blanks may have changed since it was written.
 * @returns the versions, of which version 0 has no members. Returns undefined if the file has no `#|` lines, which means
 * that it is a plain members.txt.
 * @throws ProofError `network` if it is the export of another network, `signers` if it was changed.
 */
export function readExport(file: Uint8Array | string, genesis: Hash): ListVersions | undefined {
  const lines = decodeSignerText(file)
    .trimEnd()
    .split('\n')
    .map((line) => `${line.trimEnd()}\n`);
  if (!lines.some((line) => line.trimStart().startsWith(VERSION_MARK))) return undefined;
  const texts = versionTextsIn(lines);
  const ownGenesis = readVersion(texts[0] ?? '')?.after;
  const versions = ownGenesis === undefined ? undefined : readVersions(versionZero(ownGenesis, []), texts);
  if (versions === undefined || writeExport(versions) !== lines.join('')) {
    throw new ProofError(
      'signers',
      'the member list was changed after it was exported: ask a member for a new one from `minichain member export`',
    );
  }
  if (ownGenesis !== genesis) {
    throw new ProofError(
      'network',
      `the proof is from the network ${genesis}, but the list was exported from ${ownGenesis}: ask for the export of the proof's network`,
    );
  }
  return versions;
}

function versionTextsIn(lines: readonly string[]): string[] {
  const prefix = `${VERSION_MARK} `;
  const texts: string[] = [];
  let text = '';
  for (const line of lines.filter((one) => one.startsWith(prefix))) {
    text += line.slice(prefix.length);
    if (!line.startsWith(`${prefix}from `)) continue;
    texts.push(text);
    text = '';
  }
  return texts;
}

/**
 * Returns one line for each key in the versions. The lines' validity dates are only for ssh-keygen.
 * They are not used to grade a proof's signatures.
 */
export function fileKeysOfVersions(versions: ListVersions): FileKey[] {
  const { dated, retiredAt } = rosterOfVersions(versions);
  const stolen = stolenIn(versions);
  const keys = new Map<string, FileKey>();
  for (const version of versions.slice(1)) {
    for (const { name, key } of everyoneIn([version])) {
      if (keys.has(key)) continue;
      const hasJoinedHere = version.number > 1 && version.recovery === undefined;
      const validAfter =
        dated.find((line) => line.key === key)?.validAfter ?? (hasJoinedHere ? version.time : undefined);
      keys.set(key, { name, key, ...writableDates(validAfter, retiredAt.get(key)), isStolen: stolen.includes(key) });
    }
  }
  return [...keys.values()];
}

/**
 * Adjusts the dates so that 0 < valid-after < valid-before, because ssh-keygen refuses any other line. The dates come
 * from block times, which can repeat or decrease.
 */
function writableDates(
  after: number | undefined,
  before: number | undefined,
): Pick<FileKey, 'validAfter' | 'validBefore'> {
  const validBefore = before === undefined ? undefined : Math.min(Math.max(before, 1), MAX_DATE_SECONDS);
  const validAfter = Math.min(after ?? 0, (validBefore ?? MAX_DATE_SECONDS) - 1);
  return { validAfter: validAfter > 0 ? validAfter : undefined, validBefore };
}

export function fingerprintOfVersions(versions: ListVersions): string {
  return fingerprintOfText(writeExport(versions));
}

/**
 * Returns the fingerprint of a plain members.txt. It covers the network, names, keys and dates. It ignores the order of
 * lines, comments and line endings.
 */
export function fingerprintOfFile(file: readonly FileKey[], genesis: Hash): string {
  const lines = file.map(({ name, key, validAfter, validBefore, isStolen }) =>
    JSON.stringify([name, key, validAfter ?? null, validBefore ?? null, isStolen]),
  );
  return fingerprintOfText(['minichain members: file', genesis, ...lines.sort(), ''].join('\n'));
}

/**
 * Normalises a fingerprint, ignoring case, spaces, colons and hyphens.
 * @returns undefined unless the text is a whole fingerprint.
 */
export function readFingerprint(text: string): string | undefined {
  const digits = text.toLowerCase().replaceAll(/[\s:-]/g, '');
  return /^[\da-f]{40}$/.test(digits) ? grouped(digits) : undefined;
}

/** Fingerprints have 160 bits, because a member chooses part of the text and could search for a collision. */
function fingerprintOfText(text: string): string {
  return grouped(sha256(Buffer.from(text)).toString('hex').slice(0, 40));
}

function grouped(digits: string): string {
  return digits.replaceAll(/.{4}(?!$)/g, '$& ');
}

function dateOption(name: string, seconds: number | undefined): string {
  if (seconds === undefined) return '';
  return `,${name}="${new Date(seconds * 1000).toISOString().replaceAll(/[-:T]|\.\d+/g, '')}"`;
}
