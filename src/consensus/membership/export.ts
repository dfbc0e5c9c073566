// The auditor's file: an allowed_signers file whose comments contain all versions of the member list.
import { sha256 } from '../hash.js';
import { signatureNamespace } from '../ssh-signature.js';
import type { FileKey } from './member-file.js';
import { rosterOfHistory } from './roster.js';
import { everyoneIn, keyText, stolenIn, versionText, type History } from './version.js';

/** The same bytes on all nodes. @param history with version 1 at least. */
export function writeExport(history: History): string {
  const versions = history.slice(1).map(versionText).join('');
  const namespace = signatureNamespace(history[0].id);
  const lines = fileKeysOfHistory(history).map(({ name, key, validAfter, validBefore, isStolen }) => {
    const options = `namespaces="${namespace}"${dateOption('valid-after', validAfter)}${dateOption('valid-before', validBefore)}`;
    const principal = /^#|\s/.test(name) ? `"${name}"` : name;
    return `${isStolen ? '# stolen ' : ''}${principal} ${options} ssh-ed25519 ${keyText(key)}\n`;
  });
  return versions.replaceAll(/^(?=.)/gm, '#| ') + lines.sort().join('');
}

/** One line for each key that the history names. The dates are for ssh-keygen and minichain 0.2; grading does not use them. */
export function fileKeysOfHistory(history: History): FileKey[] {
  const { dated, retiredAt } = rosterOfHistory(history);
  const stolen = stolenIn(history);
  const keys = new Map<string, FileKey>();
  for (const version of history.slice(1)) {
    for (const { name, key } of everyoneIn([version])) {
      if (keys.has(key)) continue;
      const hasJoinedHere = version.number > 1 && version.recovery === undefined;
      const validAfter =
        dated.find((line) => line.key === key)?.validAfter ?? (hasJoinedHere ? version.time : undefined);
      keys.set(key, { name, key, validAfter, validBefore: retiredAt.get(key), isStolen: stolen.includes(key) });
    }
  }
  return [...keys.values()];
}

/** Of the export that ends with the last version of this history. */
export function fingerprintOfHistory(history: History): string {
  return fingerprintOfText(writeExport(history));
}

/** Of a plain members.txt. It covers names, keys and dates, but not order, comments or line ends. */
export function fingerprintOfFile(file: readonly FileKey[]): string {
  const lines = file.map(({ name, key, validAfter, validBefore, isStolen }) =>
    JSON.stringify([name, key, validAfter ?? null, validBefore ?? null, isStolen]),
  );
  return fingerprintOfText(['minichain members: file', ...lines.sort(), ''].join('\n'));
}

/** 160 bits, because a member chooses part of the text and could search for a collision. */
function fingerprintOfText(text: string): string {
  return sha256(Buffer.from(text))
    .toString('hex')
    .slice(0, 40)
    .replaceAll(/.{4}(?!$)/g, '$& ');
}

function dateOption(name: string, seconds: number | undefined): string {
  if (seconds === undefined) return '';
  return `,${name}="${new Date(seconds * 1000).toISOString().replaceAll(/[-:T]|\.\d+/g, '')}"`;
}
