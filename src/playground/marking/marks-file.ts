import { constants, copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, parse, relative, resolve } from 'node:path';
import { checkOut, regularTarget, unwritable, writeOut } from '../../cli/kit/files/out-file.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { CSV_START, csvCell } from '../../common/text/csv.js';
import { printable } from '../../cli/kit/output/format.js';
import { pointsOf, isPassed, type Row } from './row.js';

const COLUMNS = ['folder', 'points', 'passed', 'reasons', 'status', 'identical', 'program', 'notes', 'log'];

/** Manages the output of marking: the table of marks, backups of earlier tables, and the folder of logs. */
export class MarksFile {
  /** The regular file to write, or undefined if the path is a pipe or a device. */
  private readonly target: string | undefined;
  /** The path without its extension. */
  private readonly stem: string;
  private written: string | undefined;

  constructor(
    private readonly path: string,
    private readonly separator: ',' | ';',
    private readonly onKept: (copy: string) => void,
  ) {
    checkOut(path);
    this.target = ignoringErrors(() => regularTarget(path));
    const { dir, name } = parse(this.target === undefined ? 'marks' : path);
    this.stem = join(dir, name);
  }

  /** Whether the path is the table, a copy of it or the folder of logs. */
  isOutput(path: string): boolean {
    const suffix = resolve(path).slice(resolve(this.stem).length);
    const isBeside = resolve(path).startsWith(resolve(this.stem)) && /^(-logs$|\.earlier-\d+)/.test(suffix);
    return isBeside || resolve(path) === resolve(this.path);
  }

  makeLogFolder(): string {
    return createNumbered(
      (number) => join(`${this.stem}-logs`, `run-${number}`),
      (folder) => {
        if (!existsSync(dirname(folder))) mkdirSync(dirname(folder));
        mkdirSync(folder);
      },
    );
  }

  /**
   * Replaces the table. If the file has content that this run did not write, including an edit made during the run, a
   * copy is saved first.
   */
  save(rows: readonly Row[]): void {
    if (this.target === undefined) return;
    this.keepEarlier(this.target);
    const text = this.format(rows);
    writeOut(this.path, text);
    this.written = text;
  }

  /**
   * If the output is a pipe or a device, writes the table to it. Such an output cannot be rewritten, so it gets the
   * table only once, at the end.
   */
  finish(rows: readonly Row[]): void {
    if (this.target === undefined) writeOut(this.path, this.format(rows));
  }

  private keepEarlier(target: string): void {
    if (!existsSync(target)) return;
    if (this.written !== undefined && readFileSync(target, 'utf8') === this.written) return;
    const copy = createNumbered(
      (number) => `${this.stem}.earlier-${number}${parse(this.path).ext}`,
      (path) => copyFileSync(target, path, constants.COPYFILE_EXCL),
    );
    this.onKept(copy);
  }

  private format(rows: readonly Row[]): string {
    const lines = [COLUMNS, ...rows.map((row) => this.cellsOf(row))];
    return CSV_START + lines.map((cells) => `${cells.join(this.separator)}\r\n`).join('');
  }

  private cellsOf({ folder, outcome, identical, program, notes, log }: Row): string[] {
    const text = (value: string | undefined): string => (value ? csvCell(printable(value)) : '');
    const result =
      outcome.status === 'marked'
        ? [
            String(pointsOf(outcome.marks)),
            isPassed(outcome.marks) ? 'yes' : 'no',
            text([...new Set(outcome.marks.map(({ reason }) => reason))].join('. ')),
          ]
        : ['', '', text(`not marked: ${outcome.reason}`)];
    const details = [identical.join(', '), program, notes.join('. '), log && relative(dirname(this.stem), log)];
    return [csvCell(folder), ...result, outcome.status, ...details.map(text)];
  }
}

/**
 * Calls `create` for the first of `pathOf(1)`, `pathOf(2)` and so on that does not exist yet, and returns that path.
 */
function createNumbered(pathOf: (number: number) => string, create: (path: string) => void): string {
  for (let number = 1; ; number++) {
    const path = pathOf(number);
    try {
      create(path);
      return path;
    } catch (error) {
      const { code, path: failed } = error as NodeJS.ErrnoException;
      if (code !== 'EEXIST' || failed === dirname(path)) throw unwritable(path, error);
    }
  }
}
