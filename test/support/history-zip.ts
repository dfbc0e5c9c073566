import { unzipSync, zipSync, type Zippable } from 'fflate';
import { historyZip } from '../../src/client/zip/write-history.js';
import { fingerprintOfVersions, writeExport } from '../../src/consensus/membership/export.js';
import { signedHistory } from './history-proof.js';
import { versionsOf } from './member-versions.js';

interface ZippedProof {
  readonly zip: Buffer;
  readonly list: string;
  readonly fingerprint: string;
}

/** A proof that all of `members` signed, with their list. */
export function zippedProof(members = ['acme', 'bolt', 'corp']): ZippedProof {
  const versions = versionsOf([members]);
  const list = writeExport(versions);
  return {
    zip: Buffer.from(historyZip(signedHistory(members), list)),
    list,
    fingerprint: fingerprintOfVersions(versions),
  };
}

export function repacked(zip: Buffer, added: Zippable, prefix = ''): Buffer {
  const files = Object.entries(unzipSync(zip)).map(([name, bytes]) => [prefix + name, bytes] as const);
  return Buffer.from(zipSync({ ...Object.fromEntries(files), ...added }, { mtime: new Date(2020, 0, 1) }));
}
