// A member may be asked to confirm that a member list file is genuine. This module compares such a file with the lists
// that the member's own node knows.
import type { Members } from '../../../../client/answers.js';
import { list } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import { fingerprintOfFile, fingerprintOfVersions, readExport } from '../../../consensus/membership/export.js';
import { fileKeysOf } from '../../../consensus/membership/member-file.js';
import { readSignerFile } from '../../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';

type Versions = NonNullable<Members['versions']>;

export interface FileMatch {
  /**
   * `export` and `plain` mean that the file matches a version of the member list, as an export or as a plain
   * members.txt. `own` means that it matches no version, but does match the node's own members.txt.
   */
  readonly kind: 'export' | 'plain' | 'own' | 'none';
  /** The fingerprint as `verify` shows it, or null if `verify` would reject the file for this network. */
  readonly fingerprint: string | null;
  readonly version: number | null;
  /** Whether the matched version is in force. */
  readonly isCurrent: boolean;
  /** Fingerprints of the keys that were declared stolen after the matched version. */
  readonly stolenSince: readonly string[];
  readonly sentence: string;
}

export function matchFile(file: Uint8Array, view: Members, genesis: Hash): FileMatch {
  const { versions = [] } = view;
  try {
    const exported = readExport(file, genesis);
    if (exported !== undefined) return matchExport(fingerprintOfVersions(exported), versions);
    const keys = fileKeysOf(readSignerFile(file), genesis);
    if (keys.length === 0) return noMatch('The file has no member key for this network');
    return matchPlainList(fingerprintOfFile(keys, genesis), view);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return noMatch(
      error.check === 'network'
        ? 'The file is an export of another network'
        : 'The file is malformed, or it is an export that was edited',
    );
  }
}

export function noMatch(reason: string, fingerprint: string | null = null): FileMatch {
  const sentence = `${reason}: do not confirm it.`;
  return { kind: 'none', fingerprint, version: null, isCurrent: false, stolenSince: [], sentence };
}

function matchExport(fingerprint: string, versions: Versions): FileMatch {
  const version = versions.find((one) => one.fingerprint === fingerprint);
  if (version !== undefined) return versionMatch('export', fingerprint, version.number, versions);
  return noMatch('The file is an export, but not of a version that this node knows', fingerprint);
}

function matchPlainList(fingerprint: string, { versions = [], file }: Members): FileMatch {
  // Several versions can have the same members, so take the newest match.
  const version = versions.findLast((one) => one.fileFingerprint === fingerprint);
  if (version !== undefined) return versionMatch('plain', fingerprint, version.number, versions);
  if (file === undefined) return noMatch('The node has no member list', fingerprint);
  if (file.fingerprint !== fingerprint) {
    const reason = "The file's names, keys or dates match neither a version nor this node's members.txt";
    return noMatch(reason, fingerprint);
  }
  const advice =
    file.state === 'same'
      ? 'The other members have not approved this exact file: confirm it only if you know that its dates are right.'
      : 'It differs from the list in force: do not confirm it.';
  const sentence = `The file matches this node's own members.txt, but no version of the list. ${advice}`;
  return { kind: 'own', fingerprint, version: null, isCurrent: false, stolenSince: [], sentence };
}

function versionMatch(kind: 'export' | 'plain', fingerprint: string, version: number, versions: Versions): FileMatch {
  const later = versions.filter(({ number }) => number > version);
  const stolenSince = later.flatMap(({ stolen }) => stolen);
  const what = `The file is ${kind === 'export' ? 'the export' : 'a plain list'} of version ${version}`;
  const latest = later.at(-1);
  const sentence =
    latest === undefined
      ? `${what}, which is in force. You can confirm its fingerprint.`
      : `${what}, but version ${latest.number} is in force. ${adviceOnOld(stolenSince)}`;
  return { kind, fingerprint, version, isCurrent: latest === undefined, stolenSince, sentence };
}

function adviceOnOld(stolenSince: readonly string[]): string {
  const current = 'a current list from `minichain member export`';
  if (stolenSince.length === 0) return `Confirm it only as an earlier list, and offer ${current}.`;
  return `The file does not show that ${list([...stolenSince])} ${stolenSince.length === 1 ? 'was' : 'were'} declared stolen since: do not confirm it, and send ${current}.`;
}
