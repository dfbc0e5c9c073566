// The member list that an auditor checks proofs against: an export, or a plain members.txt.
import type { Hash } from '../../../consensus/codec.js';
import {
  fileKeysOfVersions,
  fingerprintOfFile,
  fingerprintOfVersions,
  readExport,
  readFingerprint,
} from '../membership/export.js';
import { fileKeysOf, type FileKey } from '../membership/member-file.js';
import { rosterOfFile, rosterOfVersions, type Roster } from '../membership/roster.js';
import { fingerprintOfKey, type Version } from '../membership/version.js';
import { membersOf, readSignerFile, type SignerLine } from '../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';

export interface MemberList {
  readonly keys: readonly FileKey[];
  readonly roster: Roster;
  readonly fingerprint: string;
  /** The lines for this network, including those of stolen keys. */
  readonly lines: readonly SignerLine[];
  /** The list's versions, starting with version 1. Undefined for a plain members.txt. */
  readonly versions: readonly Version[] | undefined;
  readonly warnings: readonly string[];
}

export interface Thefts {
  /** Fingerprints of the keys that the member list declares stolen, including keys that were never members. */
  readonly stolenKeys: readonly string[];
  /** One sentence for each line of the member list that almost declares a key stolen. */
  readonly listWarnings: readonly string[];
}

export function theftsIn({ roster, warnings }: MemberList): Thefts {
  return {
    stolenKeys: roster.stolen.map(fingerprintOfKey),
    listWarnings: warnings.map((warning) => `In the member list, ${warning}.`),
  };
}

/** @throws ProofError `signers` if the file is invalid, `network` if it is the export of another network. */
export function readMemberList(members: Uint8Array | string, genesis: Hash): MemberList {
  const file = readSignerFile(members);
  const withKeys = [...file.lines, ...file.stolen].filter(({ fingerprint }) => fingerprint !== undefined);
  const lines = membersOf(withKeys, genesis).flatMap(({ keys }) => keys);
  const versions = readExport(members, genesis);
  if (versions !== undefined) {
    const fingerprint = fingerprintOfVersions(versions);
    return {
      keys: fileKeysOfVersions(versions),
      roster: rosterOfVersions(versions),
      fingerprint,
      lines,
      versions: versions.slice(1),
      warnings: [],
    };
  }
  const keys = fileKeysOf(file, genesis);
  return {
    keys,
    roster: rosterOfFile(keys),
    fingerprint: fingerprintOfFile(keys, genesis),
    lines,
    versions: undefined,
    warnings: file.warnings,
  };
}

/** @throws ProofError `fingerprint` */
export function checkFingerprint(actual: string, pinned: string): void {
  const wanted = readFingerprint(pinned);
  if (wanted === actual) return;
  throw new ProofError(
    'fingerprint',
    wanted === undefined
      ? 'a fingerprint has 40 hex digits: copy all of it from `minichain member list`'
      : `the list has the fingerprint ${actual}, not ${wanted}: ask a member for the list with that fingerprint`,
  );
}
