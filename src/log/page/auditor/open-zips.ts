// Replaces each zip that holds a history with its files, as if the auditor had added a folder of that name.
import { readHistoryZip, type ZippedHistory } from '../../client/zip/read-history.js';
import { sha256 } from '../../../consensus/hash.js';
import { classifyZip } from '../../consensus/proofs/history/among-documents.js';
import { MAX_BROWSER_HISTORY_BYTES, isZipName } from '../../consensus/proofs/history/folder.js';
import { pairFiles, type GivenFile, type IgnoredFile } from '../../consensus/proofs/log/pair-files.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { HistoryResult } from './check-histories.js';
import { TOO_LARGE, bytesHeldBy, type Source } from './read-files.js';

const MAX_ZIPS = 20;
export const NOT_IN_HISTORY = 'not part of a history';

export type AddedFile = GivenFile & Source;

export interface Opened {
  readonly files: GivenFile[];
  /** The zips that could not be opened. */
  readonly failures: HistoryResult[];
  /** Zipped files that are not checked. They fail the histories. */
  readonly ignored: IgnoredFile[];
  /** Zipped files that need no proof, and are only named. */
  readonly harmless: IgnoredFile[];
}

/** Reports whether a new file is one of the zips that `openZips` may open after each change. */
export function isZipToOpen(file: GivenFile, earlier: Iterable<GivenFile>): boolean {
  return isZipName(file.path) && [...earlier].filter(({ path }) => isZipName(path)).length < MAX_ZIPS;
}

export async function openZips(added: readonly AddedFile[]): Promise<Opened> {
  const { pairs } = pairFiles(added);
  const stamped = new Set(pairs.flatMap(({ document, proof }) => (proof === undefined ? [] : [document])));
  const zips: AddedFile[] = [];
  const opened: Opened = { files: [], failures: [], ignored: [], harmless: [] };
  for (const file of added) {
    if (!isZipName(file.path) || stamped.has(file)) opened.files.push(file);
    else {
      const { isHistory, note } =
        stamped.size === 0
          ? { isHistory: true }
          : await classifyZip(file.path, async () => (await historyIn(file)) !== undefined);
      (isHistory ? zips : opened.files).push(file);
      if (note !== undefined) opened.ignored.push(note);
    }
  }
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

async function openInto({ files, ignored, harmless }: Opened, zip: AddedFile): Promise<void> {
  const history = await historyIn(zip);
  if (history === undefined) return void files.push(zip);
  checkFits([...history.files.values()].reduce((sum, { size }) => sum + size, bytesHeldBy(files)));
  // Unpack everything first, so that a damaged zip adds no file.
  const unpacked = [...history.files].map(([name, { unpack }]) => ({ path: `${zip.path}/${name}`, bytes: unpack() }));
  for (const { path, bytes } of unpacked) files.push({ path, sha256: sha256(bytes), bytes });
  for (const path of history.ignored) ignored.push({ path: `${zip.path}/${path}`, reason: NOT_IN_HISTORY });
  for (const path of history.harmless) harmless.push({ path: `${zip.path}/${path}`, reason: 'not needed' });
}

async function historyIn(zip: AddedFile): Promise<ZippedHistory | undefined> {
  if (zip.problem !== undefined) throw new ProofError('format', zip.problem);
  return readHistoryZip(zip.bytes ? Buffer.from(zip.bytes) : await readLargeZip(zip));
}

async function readLargeZip({ open }: Source): Promise<Buffer> {
  const refuse = (): never => {
    throw new ProofError('format', 'it was moved or changed after you added it; add it again');
  };
  const file = await open().catch(refuse);
  checkFits(file.size);
  return Buffer.from(await file.arrayBuffer().catch(refuse));
}

function checkFits(bytes: number): void {
  if (bytes > MAX_BROWSER_HISTORY_BYTES) throw new ProofError('format', TOO_LARGE);
}
