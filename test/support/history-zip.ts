import { unzipSync, zipSync, type Zippable } from 'fflate';
import { readHistoryZip, type ZippedHistory } from '../../src/log/client/zip/read-history.js';
import { HistoryZip } from '../../src/log/client/zip/write-history.js';
import { fingerprintOfVersions, writeExport } from '../../src/log/consensus/membership/export.js';
import { filesOfProof } from '../../src/log/consensus/proofs/history/folder.js';
import { signedHistory, type SignedHistory } from './history-proof.js';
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
    zip: historyZip([signedHistory(members)], list),
    list,
    fingerprint: fingerprintOfVersions(versions),
  };
}

export function repacked(zip: Buffer, added: Zippable, prefix = ''): Buffer {
  const files = Object.entries(unzipSync(zip)).map(([name, bytes]) => [prefix + name, bytes] as const);
  return Buffer.from(zipSync({ ...Object.fromEntries(files), ...added }, { mtime: new Date(2020, 0, 1) }));
}

export function historyZip(parts: readonly SignedHistory[], list: string): Buffer {
  const chunks: Uint8Array[] = [];
  const zip = new HistoryZip((chunk) => chunks.push(chunk));
  for (const [name, text] of parts.flatMap((part, at) => [...filesOfProof(part, at + 1)])) zip.add(name, text);
  zip.end(list);
  return Buffer.concat(chunks);
}

export function unpackHistory(
  zip: Buffer,
): (Pick<ZippedHistory, 'ignored' | 'harmless'> & { files: Map<string, Uint8Array> }) | undefined {
  const history = readHistoryZip(zip);
  if (history === undefined) return undefined;
  const { files, ignored, harmless } = history;
  return { ignored, harmless, files: new Map([...files].map(([name, { unpack }]) => [name, unpack()])) };
}
