// Reads what an auditor drops or chooses: files and whole folders.
import { sha256 } from '@noble/hashes/sha2.js';
import { TAIL_BYTES, inspectDocument } from '../../client/zip/inspect-document.js';
import {
  MAX_BROWSER_HISTORY_BYTES,
  MAX_HISTORY_FILE_BYTES,
  isStatementOrHistory,
} from '../../consensus/proofs/history/folder.js';
import type { GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { MAX_TLOG_BYTES } from '../../consensus/proofs/log/tlog-proof.js';

export const CHUNK_BYTES = 4 * 1024 * 1024;
export const TOO_LARGE = `this page holds at most ${MAX_BROWSER_HISTORY_BYTES / 2 ** 20} MiB of histories; use \`minichain verify\``;

export interface Source {
  readonly path: string;
  readonly open: () => Promise<File>;
}

type Handle =
  | FileSystemFileHandle
  | { readonly kind: 'directory'; readonly name: string; values: () => AsyncIterable<Handle> };

interface DroppedItem extends DataTransferItem {
  readonly getAsFileSystemHandle?: () => Promise<Handle | null>;
}

export function nameOf({ path }: Pick<Source, 'path'>): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function chosenFiles(files: FileList): Source[] {
  return [...files].map((file) => ({ path: file.webkitRelativePath || file.name, open: () => Promise.resolve(file) }));
}

/** Must be called during the drop event, because the browser clears the items afterwards. */
export async function droppedFiles({ items, files }: DataTransfer): Promise<Source[]> {
  const plain = chosenFiles(files);
  const dropped: DroppedItem[] = [...items].filter(({ kind }) => kind === 'file');
  const found = dropped.map(async (item, at) => {
    const entry = item.webkitGetAsEntry();
    if (!entry?.isDirectory) return plain.slice(at, at + 1);
    // Both APIs are needed: on a file:// page Chromium can list a folder only through a file system handle, and other
    // browsers do not support such handles.
    const handle = await item.getAsFileSystemHandle?.();
    return handle ? filesOfHandle(handle, handle.name) : filesOfEntry(entry);
  });
  return (await Promise.all(found)).flat();
}

async function filesOfHandle(handle: Handle, path: string): Promise<Source[]> {
  if (handle.kind === 'file') return [{ path, open: () => handle.getFile() }];
  const sources: Source[] = [];
  for await (const child of handle.values()) sources.push(...(await filesOfHandle(child, `${path}/${child.name}`)));
  return sources;
}

async function filesOfEntry(entry: FileSystemEntry): Promise<Source[]> {
  const path = entry.fullPath.slice(1);
  if (entry.isFile) {
    return [
      { path, open: () => new Promise((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)) },
    ];
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const sources: Source[] = [];
  // readEntries returns at most 100 entries per call, so repeat until it returns none.
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return sources;
    for (const child of batch) sources.push(...(await filesOfEntry(child)));
  }
}

export function bytesHeldBy(files: readonly GivenFile[]): number {
  return files.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
}

/** @param earlier the files that are in memory already. */
export async function readFile({ path, open }: Source, earlier: Iterable<GivenFile>): Promise<GivenFile> {
  try {
    const file = await open();
    const piece = async (at: number): Promise<Buffer> =>
      Buffer.from(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
    const isHistory = isStatementOrHistory(nameOf({ path }));
    if (isHistory && file.size > MAX_TLOG_BYTES && file.size <= MAX_HISTORY_FILE_BYTES) {
      if (bytesHeldBy([...earlier]) + file.size > MAX_BROWSER_HISTORY_BYTES) {
        return { path, sha256: Buffer.alloc(0), bytes: undefined, problem: TOO_LARGE };
      }
      const bytes = Buffer.from(await file.arrayBuffer());
      return { path, sha256: Buffer.from(sha256(bytes)), bytes, unprovable: inspectDocument(bytes) };
    }
    const first = await piece(0);
    const hash = sha256.create().update(first);
    for (let at = CHUNK_BYTES; at < file.size; at += CHUNK_BYTES) hash.update(await piece(at));
    // Of a very large file, only the start and the place of a zip's directory are inspected.
    const inspected =
      file.size > MAX_BROWSER_HISTORY_BYTES ? new Blob([file.slice(0, CHUNK_BYTES), file.slice(-TAIL_BYTES)]) : file;
    const unprovable = inspectDocument(file.size <= CHUNK_BYTES ? first : Buffer.from(await inspected.arrayBuffer()));
    return {
      path,
      sha256: Buffer.from(hash.digest()),
      bytes: file.size <= MAX_TLOG_BYTES ? first : undefined,
      unprovable,
    };
  } catch (error) {
    const problem = `it cannot be read (${(error as Error).name}); try the buttons instead of dropping it`;
    return { path, sha256: Buffer.alloc(0), bytes: undefined, problem };
  }
}
