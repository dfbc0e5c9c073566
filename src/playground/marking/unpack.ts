import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { NotMarkedError } from '../assignments/solution.js';
import { isClutter, unreadable, type Item } from './file-tree.js';
import { isZip, openZip } from './zip.js';

const MAX_BYTES = 200e6;
const MAX_FILES = 10_000;
const MAX_FOLDER_DEPTH = 32;
const MAX_ZIP_DEPTH = 3;
const OTHER_ARCHIVE = /\.(rar|7z|tar|tgz|gz|bz2|xz|zst|zipx)$/i;

export interface SubmittedFile {
  /** Relative path with forward slashes. A zip file appears in the path as if it were a folder. */
  readonly path: string;
  readonly content: Buffer;
  readonly isExecutable: boolean;
}

export interface Unpacked {
  readonly files: SubmittedFile[];
  /** Descriptions of the items that were skipped, with the reasons. */
  readonly problems: string[];
}

/**
 * Reads a submission into memory, including the contents of its zip files.
 * @throws NotMarkedError if a limit is exceeded.
 */
export async function unpack(submitted: readonly Item[]): Promise<Unpacked> {
  const { files, problems }: Unpacked = { files: [], problems: [] };
  let bytes = 0;
  let seen = 0;

  async function add(item: Item, folders: readonly string[], zipDepth: number): Promise<void> {
    if (isClutter(item)) return;
    const parts = [...folders, item.name];
    const path = parts.join('/');
    if (item.kind === 'file') bytes += item.bytes;
    if (bytes > MAX_BYTES || ++seen > MAX_FILES) throw new NotMarkedError('it has more than 200 MB or 10,000 files');
    if (parts.length > MAX_FOLDER_DEPTH) throw new NotMarkedError(`its folders are more than ${MAX_FOLDER_DEPTH} deep`);
    try {
      if (item.kind === 'unusable') {
        problems.push(`${path} ${item.reason}`);
      } else if (item.kind === 'folder') {
        for (const inside of item.list()) await add(inside, parts, zipDepth);
      } else if (!isZip(item)) {
        if (OTHER_ARCHIVE.test(path)) problems.push(`${path} is not unpacked, because only zip files are supported`);
        files.push({ path, content: await item.read(), isExecutable: item.isExecutable });
      } else if (zipDepth < MAX_ZIP_DEPTH) {
        for (const inside of (await openZip(item)).list()) await add(inside, parts, zipDepth + 1);
      } else {
        problems.push(`${path} is not unpacked, because it is inside ${MAX_ZIP_DEPTH} other zip files`);
      }
    } catch (error) {
      if (error instanceof NotMarkedError) throw error;
      problems.push(`${path} ${unreadable(error)}`);
    }
  }

  for (const item of submitted) await add(item, [], 0);
  return { files, problems };
}

/**
 * Writes the files into `folder`, all as regular files.
 * @throws NotMarkedError if a path leads outside `folder`.
 */
export function writeFiles(files: readonly SubmittedFile[], folder: string): void {
  for (const { path, content, isExecutable } of files) {
    const target = join(folder, path);
    if (!target.startsWith(folder + sep)) throw new NotMarkedError(`${path} has a path that leaves its folder`);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, content, { mode: isExecutable ? 0o755 : 0o644 });
  }
}
