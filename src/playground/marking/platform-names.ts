import type { Item } from './file-tree.js';

const MOODLE = /^(.+_\d+)_assignsubmission_(file|onlinetext|[a-z]+)(?:_(.*))?$/;
/**
 * A group's name can be empty, or end in a short number such as `team_1`. That number is an id instead if the file's id
 * would otherwise be a short number or a year, because those begin names such as `1_intro.py`.
 */
const CANVAS = /^(.*?(?:_\d\d?(?!_\d+_(?:20)?\d\d?_))?)_(?:late_)?(\d+)_(?:\d+_|(?=(?:text|link)\.html$))(.+)$/i;
const CANVAS_ANONYMOUS = /^(?:late_)?(anon)_(?:late_)?([a-z\d]{5})_(?:\d+_|(?=(?:text|link)\.html$))(.+)$/i;
/** A name such as `2026_03_01_notes.py` would otherwise count as a file of the Canvas group "2026". */
const STARTS_WITH_DATE = /^(20\d\d_\d\d?_\d\d?_|[0-3]?\d_[0-3]?\d_20\d\d_|([0-3]\d_){3}|20\d{6}_|\d+[-.])/;

export interface PlatformName {
  readonly platform: 'moodle' | 'canvas';
  /** A key that is the same for all files and folders of one student. */
  readonly student: string;
  readonly rowName: string;
  /** The file name that the student chose. It is empty for a folder that the platform created. */
  readonly ownName: string;
}

/** Parses the name that a learning platform gave to a file or folder. */
export function platformNameOf({ kind, name }: Item): PlatformName | undefined {
  const [, student, plugin, ownName = ''] = MOODLE.exec(name) ?? [];
  if (student !== undefined) {
    const rowName = ownName === '' ? name : `${student}_assignsubmission_${plugin}`;
    return { platform: 'moodle', student, rowName, ownName };
  }
  const [, login, id, file] = CANVAS_ANONYMOUS.exec(name) ?? CANVAS.exec(name) ?? [];
  if (file === undefined || kind === 'folder' || STARTS_WITH_DATE.test(name)) return undefined;
  return { platform: 'canvas', student: `${login}_${id}`, rowName: `${login}_${id}`, ownName: file };
}

/**
 * Reports whether an export has shown that this student's name and id are a person's. The number of a task is short, and
 * the name or number of a course is the same for most of the class.
 * @param all the student of each file in the export.
 */
export function isCanvasStudent(student: string, all: readonly string[]): boolean {
  const partsOf = (key: string): string[] => /^(.*)_(\d{3,})$/.exec(key.toLowerCase())?.slice(1) ?? [];
  const [name, id] = partsOf(student);
  const others = all.filter((other) => other !== student).map(partsOf);
  const isDistinct = ([otherName, otherId]: string[]): boolean =>
    otherId !== undefined && otherName !== name && otherId !== id;
  return /^anon_\w{5}$/.test(student) || (id !== undefined && others.filter(isDistinct).length >= all.length / 2);
}

/** Removes the number that Canvas appends to a resubmitted file. The same number may also be the student's own. */
export function withoutCanvasSuffix(name: string): string {
  return name.replace(/-\d+(?=(\.[^.]+)?$)/, '');
}

/** Removes what browsers, file managers and Canvas add to a repeated name: `mine (1).py`, `mine copy.py`, `mine-1.py`. */
export function withoutCopySuffix(name: string): string {
  return name.replace(/(?: ?\(\d+\)|-\d+|(?: -)? copy(?: \d+)?| \d+)+(?=\.[^.]+$)/i, '');
}
