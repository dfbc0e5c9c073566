// Finds the disclosures among an auditor's files, and checks them against the histories.
import { Disclosure, DisclosureReader, MAX_IGNORED_BYTES, mayHideRecords } from '../../common/records/disclosure.js';
import { identityOf, type PrivateRecord } from '../../common/records/private-record.js';
import { MAX_BROWSER_HISTORY_BYTES, isStatementOrHistory, isZipName } from '../../consensus/proofs/history/folder.js';
import type { GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { CheckedHistory } from './check-histories.js';
import { CHUNK_BYTES, TOO_LARGE, nameOf, type Source } from './read-files.js';

const PROBE_BYTES = 64 * 1024;

/** Also recognises a reformatted or empty disclosure, so that the check can say what is wrong with it. */
export async function looksLikeDisclosure(source: Source): Promise<boolean> {
  if (isZipName(source.path) || isStatementOrHistory(nameOf(source))) return false;
  try {
    const start = await bytesAt(source, 0, PROBE_BYTES);
    // Without its zero bytes, unmarked UTF-16 is ASCII.
    const text = plainText(start).toString().replaceAll('\0', '');
    if (text.trim() === '') return source.path.endsWith('.jsonl');
    return /"author"\s*:\s*"SHA256:/.test(text) && /"line"\s*:\s*"/.test(text);
  } catch {
    return false;
  }
}

/** Applies `mayHideRecords` to an unpacked file, or to an added one, whose content may have to be read again. */
export async function mayHideRecordsIn(file: GivenFile | (GivenFile & Source)): Promise<boolean> {
  if (file.bytes !== undefined || !('open' in file)) return mayHideRecords(file.bytes);
  const bytes = await bytesAt(file, 0, MAX_IGNORED_BYTES + 1).catch(() => undefined);
  return bytes === undefined || bytes.length > MAX_IGNORED_BYTES || mayHideRecords(bytes);
}

/** Returns the start of an unpacked or added file, which is enough to tell what kind of file it is. */
export async function headOf(file: GivenFile | (GivenFile & Source)): Promise<Buffer> {
  if (file.bytes !== undefined || !('open' in file)) return Buffer.from(file.bytes ?? []);
  return Buffer.from(await bytesAt(file, 0, MAX_IGNORED_BYTES).catch(() => []));
}

/** Each line must belong to one of the proven histories. Otherwise they all fail, since it could be meant for any. */
export async function withDisclosures(results: CheckedHistory[], files: readonly Source[]): Promise<CheckedHistory[]> {
  if (files.length === 0) return results;
  const checks = results.map((result) => {
    const check = new Disclosure();
    if (result.kind === 'proven') check.expect(result.proven.entries);
    return check;
  });
  const texts = new Map<string, PrivateRecord>();
  try {
    await readAll(files, checks, texts);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return results.map((result) =>
      result.kind === 'proven' ? { folder: result.folder, kind: 'failed', error } : result,
    );
  }
  return results.map((result, at) =>
    result.kind === 'proven' ? { ...result, texts, disclosed: checks[at]!.result } : result,
  );
}

async function readAll(
  files: readonly Source[],
  checks: readonly Disclosure[],
  texts: Map<string, PrivateRecord>,
): Promise<void> {
  const accept = (record: PrivateRecord): boolean => {
    texts.set(identityOf(record), record);
    return checks.map((check) => check.accept(record)).includes(true);
  };
  let total = 0;
  for (const file of files) {
    for (const check of checks) check.startFile();
    const reader = new DisclosureReader(file.path, accept);
    for (let at = 0; ; at += CHUNK_BYTES) {
      const chunk = await bytesAt(file, at, CHUNK_BYTES);
      total += chunk.length;
      if (total > MAX_BROWSER_HISTORY_BYTES) throw new ProofError('format', TOO_LARGE);
      reader.push(chunk);
      if (chunk.length < CHUNK_BYTES) break;
    }
    reader.end();
  }
}

async function bytesAt({ open }: Source, start: number, length: number): Promise<Uint8Array> {
  try {
    return new Uint8Array(await (await open()).slice(start, start + length).arrayBuffer());
  } catch {
    throw new ProofError('format', 'the disclosure was moved or changed after you added it; add it again');
  }
}
