// Replaces each zip that holds a history with its files, as if the auditor had added a folder of that name.
import { checkZipSize } from '../../client/zip/entries.js';
import { readHistoryZip } from '../../client/zip/read-history.js';
import { sha256 } from '../../consensus/hash.js';
import { isZipName } from '../../consensus/proofs/history/folder.js';
import { pairFiles, type GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import type { HistoryResult } from './check-histories.js';
import type { Source } from './read-files.js';

const MAX_ZIPS = 20;

export type AddedFile = GivenFile & Source;

export interface Opened {
  readonly files: GivenFile[];
  /** The zips that could not be opened. */
  readonly failures: HistoryResult[];
  /** Paths of zipped files that are not part of a history. */
  readonly ignored: string[];
}

export async function openZips(added: readonly AddedFile[]): Promise<Opened> {
  // Next to a .tlog-proof, a zip is a stamped document.
  const hasProofs = pairFiles(added).pairs.some(({ proof }) => proof !== undefined);
  const zips = hasProofs ? [] : added.filter(({ path }) => isZipName(path));
  const opened: Opened = { files: added.filter((file) => !zips.includes(file)), failures: [], ignored: [] };
  for (const [at, zip] of zips.entries()) {
    try {
      if (at >= MAX_ZIPS) throw new ProofError('format', `add at most ${MAX_ZIPS} zips at a time`);
      await openInto(opened, zip);
    } catch (error) {
      if (!(error instanceof ProofError)) throw error;
      opened.files.push(zip);
      opened.failures.push({ folder: zip.path, kind: 'failed', error });
    }
  }
  return opened;
}

async function openInto({ files, ignored }: Opened, zip: AddedFile): Promise<void> {
  if (zip.problem !== undefined) throw new ProofError('format', zip.problem);
  const file = await zip.open();
  checkZipSize(file.size);
  const history = readHistoryZip(Buffer.from(zip.bytes ?? new Uint8Array(await file.arrayBuffer())));
  if (history === undefined) return void files.push(zip);
  for (const [name, bytes] of history.files) files.push({ path: `${zip.path}/${name}`, sha256: sha256(bytes), bytes });
  ignored.push(...history.ignored.map((path) => `${zip.path}/${path}`));
}
