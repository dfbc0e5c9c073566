import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import { fromBufferPromise, getFileNameLowLevel, type Entry, type ZipFile } from 'yauzl';
import { count } from '../../common/text/words.js';
import { LINK_REASON, type File, type Folder, type Item } from './file-tree.js';

const MAX_ZIP_BYTES = 1e9;
const MAX_ENTRIES = 200_000;
const UTF8_FLAG = 0x800;
const TYPE_BITS = 0o170000;
const LINK_TYPE = 0o120000;

interface Placed {
  readonly folders: readonly string[];
  /** Undefined if the zip entry is a folder. */
  readonly item?: Item;
}

export function isZip(item: Item): boolean {
  return item.kind === 'file' && /\.zip$/i.test(item.name);
}

/** Presents a zip file as an in-memory folder. Nothing is written to disk. */
export async function openZip(file: File): Promise<Folder> {
  if (file.bytes > MAX_ZIP_BYTES) throw new Error('it is larger than 1 GB');
  const content = await file.read();
  const zip = await fromBufferPromise(content, { decodeStrings: false }).catch(() => {
    throw new Error('it is corrupt or not a zip file');
  });
  if (zip.entryCount > MAX_ENTRIES) throw new Error(`it has more than ${count(MAX_ENTRIES)} entries`);
  const entries: Placed[] = [];
  for await (const entry of zip.eachEntry()) entries.push(place(zip, entry));
  return folderOf(file.name, entries, 0);
}

function place(zip: ZipFile, entry: Entry): Placed {
  // Ignore the entry's UTF-8 flag and check the bytes instead, because macOS writes UTF-8 names without setting the
  // flag.
  const flags = isUtf8(entry.fileNameRaw) ? UTF8_FLAG : 0;
  const path = getFileNameLowLevel(flags, entry.fileNameRaw, entry.extraFields, false);
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  const isAbsolute = /^(\/.|[a-z]:\/)/i.test(path);
  if (isAbsolute || parts.includes('..')) {
    const folders = isAbsolute ? [] : parts.slice(0, parts.indexOf('..'));
    const name = isAbsolute ? path : parts.slice(folders.length).join('/');
    return { folders, item: { kind: 'unusable', name, reason: 'has a path that leaves its folder' } };
  }
  const name = parts.at(-1);
  if (name === undefined || path.endsWith('/')) return { folders: parts };
  const folders = parts.slice(0, -1);
  const mode = entry.externalFileAttributes >>> 16;
  if ((mode & TYPE_BITS) === LINK_TYPE) return { folders, item: { kind: 'unusable', name, reason: LINK_REASON } };
  const read = (): Promise<Buffer> => readEntry(zip, entry);
  return {
    folders,
    item: { kind: 'file', name, bytes: entry.uncompressedSize, isExecutable: (mode & 0o100) !== 0, read },
  };
}

/**
 * Reads an entry and verifies its checksum. The zip library (yauzl) enforces the declared size, but does not check the
 * checksum.
 */
async function readEntry(zip: ZipFile, entry: Entry): Promise<Buffer> {
  if (entry.isEncrypted()) throw new Error('it is encrypted');
  if (!entry.canDecodeFileData()) throw new Error(`compression method ${entry.compressionMethod} is not supported`);
  const content = await buffer(await zip.openReadStreamPromise(entry));
  if (crc32(content) !== entry.crc32) throw new Error('it is corrupt');
  return content;
}

function folderOf(name: string, entries: readonly Placed[], depth: number): Folder {
  const list = (): Item[] => {
    const groups = Map.groupBy(entries, ({ folders }) => folders[depth]);
    return [...groups].flatMap(([folder, inside]) =>
      folder === undefined ? inside.flatMap(({ item }) => item ?? []) : folderOf(folder, inside, depth + 1),
    );
  };
  return { kind: 'folder', name, list };
}
