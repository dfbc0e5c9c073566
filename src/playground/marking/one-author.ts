// Canvas names a file STUDENT_ID_FILEID_NAME. A class that was told to write lab_3_ID_NAME looks the same, and would
// become one student. Files that are grouped by such names therefore need evidence that they have one author.
import { posix } from 'node:path';
import { NotMarkedError } from '../assignments/solution.js';
import type { Item } from './file-tree.js';
import { withoutCanvasSuffix } from './platform-names.js';
import { LAUNCHER, NOT_OWN_WORK, isDocument, isProgramName, isStarterOf, type Wanted } from './program.js';
import { unpack } from './unpack.js';
import { isZip } from './zip.js';

const NOT_A_PROGRAM = /\.(class|pyc|log|json|toml|ya?ml)$/i;

export interface Upload {
  readonly exportedName: string;
  /** The file, under the name that follows the ids. */
  readonly item: Item;
}

interface Part {
  readonly exportedName: string;
  readonly name: string;
  /** Empty for a zip file, which is a submission by itself. */
  readonly text: string;
}

/** @throws NotMarkedError unless the programs among the uploads have the same ids, or use each other. */
export async function checkOneAuthor(uploads: readonly Upload[], choices: readonly Wanted[]): Promise<void> {
  const parts = await partsOf(uploads, choices);
  const ids = new Set(parts.map(({ exportedName, name }) => exportedName.slice(0, -name.length)));
  // Canvas gives each file an id of its own, so a repeated id is a student's.
  if (ids.size <= 1 || (ids.size === parts.length && isOneProgram(parts))) return;
  const names = parts.map(({ exportedName }) => exportedName).join(', ');
  throw new NotMarkedError(
    `these files may be from several students: ${names}; give each student a folder, and remove the ids from the names`,
  );
}

async function partsOf(uploads: readonly Upload[], choices: readonly Wanted[]): Promise<Part[]> {
  const parts: Part[] = [];
  const starters: Part[] = [];
  for (const { exportedName, item } of uploads) {
    const { files, problems } = await unpack([item]);
    const file = files.find(({ path }) => !isDocument(path) && !NOT_OWN_WORK.test(path) && !NOT_A_PROGRAM.test(path));
    if (file === undefined && problems.length === 0) continue;
    const source = isZip(item) ? undefined : file;
    const isStarter = source !== undefined && choices.some((wanted) => isStarterOf(wanted, source));
    (isStarter ? starters : parts).push({ exportedName, name: item.name, text: source?.content.toString() ?? '' });
  }
  // A student may hand in the unused starters of the other languages too.
  const wanted = choices.flatMap(({ files }) => files);
  const isSpare = ({ name }: Part): boolean =>
    [...parts, ...starters].some(
      (other) => isProgramName(other.name, wanted) && posix.extname(other.name) !== posix.extname(name),
    );
  return [...parts, ...starters.filter((starter) => !isSpare(starter))];
}

function isOneProgram(parts: readonly Part[]): boolean {
  if (new Set(parts.map(({ name }) => name)).size < parts.length) return false;
  const linked = new Set(parts.slice(0, 1));
  for (const part of linked) for (const other of parts) if (uses(part, other) || uses(other, part)) linked.add(other);
  return linked.size === parts.length;
}

function uses({ name, text }: Part, other: Part): boolean {
  // A launcher need not name its sources, as in `make` or `gcc *.c`.
  if (LAUNCHER.test(name)) return other.text !== '';
  const { name: stem, ext } = posix.parse(withoutCanvasSuffix(other.name));
  const word = `\\b${stem.replaceAll(/\W/g, '.')}\\b`;
  const has = (pattern: string): boolean => new RegExp(pattern, 'm').test(text);
  if (ext === '.java') return has(`${word}(?!\\.java)`) && !has(`(class|record|interface|enum) ${word}`);
  return has(`(^\\s*(import (\\w+, *)*|from \\.?|#include ")|['"]\\./)${word}(?! from)`);
}
