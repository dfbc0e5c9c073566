// Replaces node:fs, cli/kit/files/out-file.ts and node/base/config/read-first-bytes.ts with files in memory. The
// cluster keeps the lab's chains here, and the key and the database of each node between two of its runs.
import type * as fs from 'node:fs';
import { basename, resolve } from 'node:path';
import type * as outFile from '../../../cli/kit/files/out-file.js';

/** The files that the program reads beside its own modules, by name and in Base64. The build sets this constant. */
declare const PROGRAM_FILES: Readonly<Record<string, string>>;

const files = new Map<string, Uint8Array>();

function filesAt(path: fs.PathLike): string[] {
  return [...files.keys()].filter((name) => `${name}/`.startsWith(`${resolve(String(path))}/`));
}

export function findFile(path: string): Uint8Array | undefined {
  return files.get(resolve(path));
}

export const existsSync: typeof fs.existsSync = (path) => filesAt(path).length > 0;

export const rmSync: typeof fs.rmSync = (path) => {
  for (const name of filesAt(path)) files.delete(name);
};

export function readdirSync(path: string): string[] {
  const inside = filesAt(path).map((name) => name.slice(resolve(path).length + 1));
  return [...new Set(inside.map((name) => name.replace(/\/.*/, '')))];
}

export function readFileSync(path: string | URL, encoding?: BufferEncoding): Buffer | string {
  const builtIn = path instanceof URL ? PROGRAM_FILES[basename(path.pathname)] : undefined;
  const bytes = builtIn === undefined ? findFile(String(path)) : Buffer.from(builtIn, 'base64');
  if (bytes === undefined) throw Object.assign(new Error(`no such file: ${String(path)}`), { code: 'ENOENT' });
  return encoding === undefined ? Buffer.from(bytes) : Buffer.from(bytes).toString(encoding);
}

export function readFirstBytes(path: string, maxBytes: number): Buffer {
  return Buffer.from(readFileSync(path)).subarray(0, maxBytes);
}

export const writeOut: typeof outFile.writeOut = (path, content) => {
  files.set(resolve(path), typeof content === 'string' ? Buffer.from(content) : content);
};

export const removeDurably: typeof outFile.removeDurably = (path) => rmSync(path);

/** A directory exists as soon as it has a file. */
export const makeOutDirectory: typeof outFile.makeOutDirectory = () => undefined;
