import { isUtf8 } from 'node:buffer';
import { lstatSync, readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { sep } from 'node:path';
import { getFileNameLowLevel } from 'yauzl';

/**
 * A read-only view of a file or folder among the submissions, on disk or in a zip file. Contents are read on demand.
 */
export type Item = Folder | File | Unusable;

export interface Folder {
  readonly kind: 'folder';
  readonly name: string;
  list(): Item[];
}

export interface File {
  readonly kind: 'file';
  readonly name: string;
  readonly bytes: number;
  readonly isExecutable: boolean;
  read(): Promise<Buffer>;
}

export interface Unusable {
  readonly kind: 'unusable';
  readonly name: string;
  /** The problem, phrased to follow the item's name in a sentence. */
  readonly reason: string;
}

export const LINK_REASON = 'is a symbolic link, which is not followed';
const CLUTTER = /^(__MACOSX|__pycache__|\.git|\.DS_Store|\._.*|Thumbs\.db|desktop\.ini)$/i;

/** Reports whether the item was added by an operating system or a tool. */
export function isClutter({ name }: Item): boolean {
  return CLUTTER.test(name);
}

/**
 * @param followsLinks whether to follow `path` if it is a symbolic link. If true, links directly inside that folder are
 * followed too, provided that they point to folders. It is true only for the path that the lecturer named.
 */
export function itemOnDisk(path: Buffer, name: string, followsLinks = false): Item {
  try {
    const stats = followsLinks ? statSync(path) : lstatSync(path);
    if (stats.isDirectory()) return { kind: 'folder', name, list: () => itemsIn(path, followsLinks) };
    if (!stats.isFile())
      return { kind: 'unusable', name, reason: stats.isSymbolicLink() ? LINK_REASON : 'is not a regular file' };
    return {
      kind: 'file',
      name,
      bytes: stats.size,
      isExecutable: (stats.mode & 0o100) !== 0,
      read: () => readFile(path),
    };
  } catch (error) {
    return { kind: 'unusable', name, reason: unreadable(error) };
  }
}

function itemsIn(folder: Buffer, followsLinks: boolean): Item[] {
  return readdirSync(folder, 'buffer').map((rawName): Item => {
    const path = Buffer.concat([folder, Buffer.from(sep), rawName]);
    const item = itemOnDisk(path, decodeName(rawName));
    const isLinkedFolder =
      followsLinks && item.kind === 'unusable' && itemOnDisk(path, item.name, true).kind === 'folder';
    return isLinkedFolder ? { kind: 'folder', name: item.name, list: () => itemsIn(path, false) } : item;
  });
}

/**
 * Decodes a file name as UTF-8 if it is valid UTF-8, and otherwise as Latin-1 or code page 437. Latin-1 has no letters
 * from 0x80 to 0x9f, so a name with such bytes is taken to come from a zip file in code page 437.
 */
function decodeName(name: Buffer): string {
  if (isUtf8(name)) return name.toString();
  const isCp437 = name.some((byte) => byte >= 0x80 && byte <= 0x9f);
  return isCp437 ? getFileNameLowLevel(0, name, [], true) : name.toString('latin1');
}

export function unreadable(error: unknown): string {
  const { code, message, syscall } = error as NodeJS.ErrnoException;
  return `cannot be read (${syscall === undefined ? message : code})`;
}
