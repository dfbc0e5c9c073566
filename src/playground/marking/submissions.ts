import { basename, extname } from 'node:path';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { printable } from '../../cli/kit/output/format.js';
import { usablePath } from '../../common/files/usable-path.js';
import { isClutter, itemOnDisk, unreadable, type Item } from './file-tree.js';
import type { Upload } from './one-author.js';
import { isCanvasStudent, platformNameOf, withoutCanvasSuffix } from './platform-names.js';
import { isDocument, isProgramName } from './program.js';
import { isZip, openZip } from './zip.js';

const MAX_WRAPPERS = 5;
const COMPILED = /\.(java|kt|cs|c|cc|cpp|go)$/;
const PART_OF_PROJECT = /^(src|lib|tests?|docs?|venv|node_modules|Makefile|mine-your-name|selfish-miner|own-node)$/i;

export interface Submission {
  readonly name: string;
  readonly items: readonly Item[];
  /** The files with names like Canvas's, unless the export has shown that they are one student's. */
  readonly uploads: readonly Upload[];
}

interface Search {
  /** The files that a marking command may run. */
  readonly wanted: readonly string[];
  /** Reports whether this item in the class's folder was written by the marking itself. */
  isOutput(name: string): boolean;
  onSkipped(name: string): void;
}

/** Splits the folder or zip file that was exported for a class into submissions with distinct names. */
export async function findSubmissions(path: string, search: Search): Promise<Submission[]> {
  const root = itemOnDisk(Buffer.from(usablePath(path)), basename(path), true);
  const refuse = (why: string): CliError =>
    new CliError(`${printable(`${path} ${why}`)}: name the folder or the zip file with the submissions`, EXIT.usage);
  if (root.kind === 'unusable') throw refuse(root.reason);
  let items: Item[];
  try {
    items = (root.kind === 'folder' ? root : await openZip(root)).list();
  } catch (error) {
    throw refuse(unreadable(error));
  }
  const found = await submissionsIn(
    items.filter(({ name }) => !search.isOutput(name)),
    search,
    0,
  );
  if (found.length === 0) throw refuse('is empty');
  const names = new Set<string>();
  return found.map((submission) => {
    let { name } = submission;
    for (let number = 2; names.has(name); number++) name = `${submission.name} (${number})`;
    names.add(name);
    return { ...submission, name };
  });
}

async function submissionsIn(all: readonly Item[], search: Search, depth: number): Promise<Submission[]> {
  const items = visible(all).sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const item of all) if (!isClutter(item) && isHidden(item)) search.onSkipped(item.name);
  const isAlone = items.filter(({ name, kind }) => kind !== 'file' || !isDocument(name)).length === 1;
  const byStudent = Map.groupBy(items, (item) => platformNameOf(item)?.student ?? item);
  const students = items.flatMap((item) => platformNameOf(item)?.student ?? []);
  const found: Submission[] = [];
  for (const [key, group] of byStudent) {
    if (typeof key === 'string') {
      found.push({ ...fromPlatform(group), uploads: isCanvasStudent(key, students) ? [] : uploadsAmong(group) });
    } else if (await isClass(key, isAlone, search.wanted, depth)) {
      const inside = await submissionsIn(await contentsOf(key), search, depth + 1);
      found.push(
        ...inside.map((one) => (isAlone && hasOwnName(one) ? one : { ...one, name: `${key.name}/${one.name}` })),
      );
    } else {
      found.push({ name: key.name, items: opened(key), uploads: await uploadsIn(key, search.wanted) });
    }
  }
  return found;
}

/**
 * Combines the files and folders that a learning platform exported for one student into one submission. The files get
 * back the names that the student gave them.
 */
function fromPlatform(group: readonly Item[]): Omit<Submission, 'uploads'> {
  const named = group.flatMap((item) => {
    const name = platformNameOf(item);
    return name === undefined ? [] : { item, ...name };
  });
  const items = named.flatMap(({ item, platform, ownName }) => {
    if (ownName === '') return opened(item);
    // Imports may use either name: `util-1.py` was probably resubmitted, and `sha-256.js` was not.
    const original = withoutCanvasSuffix(ownName);
    const isFree = named.every(
      (other) => other.item === item || ![other.ownName, withoutCanvasSuffix(other.ownName)].includes(original),
    );
    if (platform !== 'canvas' || !isFree || isZip(item)) return { ...item, name: ownName };
    // A second file would break a command such as `gcc *.c`.
    const names = new Set(COMPILED.test(ownName) ? [original] : [ownName, original]);
    return [...names].map((name) => ({ ...item, name }));
  });
  const main = named.find(({ rowName }) => rowName.includes('_assignsubmission_file')) ?? named[0];
  return { name: main?.rowName ?? '', items };
}

function uploadsAmong(items: readonly Item[]): Upload[] {
  return items.flatMap((item) => {
    const name = platformNameOf(item);
    return name?.platform === 'canvas' ? { exportedName: item.name, item: { ...item, name: name.ownName } } : [];
  });
}

/** Finds such files at any depth, except beside the program, where they are probably its results. */
async function uploadsIn(item: Item, wanted: readonly string[], depth = 0): Promise<Upload[]> {
  const items = depth < MAX_WRAPPERS ? visible(await contentsOf(item)) : [];
  if (items.some(({ name }) => isProgramName(name, wanted))) return [];
  const uploads = uploadsAmong(items);
  for (const inside of items.filter((one) => platformNameOf(one) === undefined)) {
    uploads.push(...(await uploadsIn(inside, wanted, depth + 1)));
  }
  return uploads;
}

/** Reports whether a folder or zip file contains several submissions rather than the work of one student. */
async function isClass(item: Item, isAlone: boolean, wanted: readonly string[], depth: number): Promise<boolean> {
  if (depth >= MAX_WRAPPERS || platformNameOf(item) !== undefined) return false;
  const all = await contentsOf(item);
  const items = visible(all);
  const names = items.flatMap((inside) => platformNameOf(inside) ?? []);
  if (names.some(({ platform }) => platform === 'moodle')) return true;
  // Treat this as a Canvas export only if the file names point to several students. One such name is not enough,
  // because a student's own file with a date in its name can look like a name from Canvas.
  const students = new Set(names.map(({ student }) => student)).size;
  const programs = items.filter(({ name, kind }) => kind !== 'file' || !isDocument(name));
  if (students > 1 && (isAlone || (programs.length > 0 && programs.every((inside) => platformNameOf(inside)))))
    return true;
  if (all.some(({ name }) => name === '.git')) return false;
  if (items.some(({ name }) => isProgramName(name, wanted))) return false;
  const [only, second] = programs;
  if (only === undefined) return false;
  if (second === undefined) return isClass(only, isAlone, wanted, depth + 1);
  let repositories = 0;
  for (const inside of items) if ((await contentsOf(inside)).some(({ name }) => name === '.git')) repositories++;
  if (repositories > 1) return true;
  if (!isAlone || items.some(({ name }) => PART_OF_PROJECT.test(name))) return false;
  const isSource = (name: string): boolean => wanted.some((file) => extname(file) === extname(name));
  return items.filter((inside) => inside.kind === 'folder' || isZip(inside) || isSource(inside.name)).length > 1;
}

/**
 * Reports whether the submission's name is enough to identify the student. That is assumed if the name comes from a
 * learning platform or the submission is a Git repository. Otherwise the enclosing folder may be what identifies the
 * student.
 */
function hasOwnName({ name, items }: Submission): boolean {
  return /_\d+(_assignsubmission_\w+)?$|^anon_\w{5}$/.test(name) || items.some((item) => item.name === '.git');
}

/**
 * Lists a folder or zip file. Returns an empty list if the item cannot be opened. The reason is reported later, in the
 * submission's row in the table of marks.
 */
async function contentsOf(item: Item): Promise<Item[]> {
  if (item.kind === 'folder') return opened(item);
  if (item.kind === 'unusable' || !isZip(item)) return [];
  return openZip(item).then(opened, () => []);
}

function opened(item: Item): Item[] {
  try {
    return item.kind === 'folder' ? item.list() : [item];
  } catch (error) {
    return [{ kind: 'unusable', name: item.name, reason: unreadable(error) }];
  }
}

function isHidden({ kind, name }: Item): boolean {
  return kind !== 'unusable' && name.startsWith('.');
}

function visible(items: readonly Item[]): Item[] {
  return items.filter((item) => !isClutter(item) && !isHidden(item));
}
