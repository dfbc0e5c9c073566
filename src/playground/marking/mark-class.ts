import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { makeTemporaryDirectory } from '../../cli/kit/files/out-file.js';
import { printable } from '../../cli/kit/output/format.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { plural } from '../../common/text/words.js';
import type { Mark } from '../assignments/solution.js';
import { MarksFile } from './marks-file.js';
import { checkOneAuthor } from './one-author.js';
import { findProgram, type Program, type Wanted } from './program.js';
import { jsonOf, lineOf, pointsOf, type Outcome, type Row } from './row.js';
import { findSubmissions, type Submission } from './submissions.js';
import { unpack, writeFiles } from './unpack.js';

const NOT_REACHED: Outcome = { status: 'not marked', reason: 'marking has not reached this submission' };

export interface Marking {
  /** The folder or zip file with the submissions. */
  readonly path: string;
  readonly wanted: readonly Wanted[];
  readonly out: string;
  readonly separator: ',' | ';';
  readonly isJson: boolean;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  /** Called after the submissions are found and before anything is written. It throws to refuse the marking. */
  prepare?(): void;
  run(folder: string, logPath: string | undefined, program: Pick<Program, 'command' | 'subfolder'>): Promise<Mark[]>;
}

/**
 * Marks all submissions and writes one row for each.
 * @throws CliError at the end if any submission could not be marked.
 */
export async function markClass(marking: Marking): Promise<void> {
  const { path, wanted, out, terminal, signal } = marking;
  const report = (text: string): void => void terminal.stderr.write(`${printable(text)}\n`);
  const table = new MarksFile(out, marking.separator, (copy) => report(`The earlier ${out} is kept as ${copy}`));
  const submissions = await findSubmissions(path, {
    wanted: wanted.flatMap(({ files }) => files),
    isOutput: (name) => table.isOutput(join(path, name)),
    onSkipped: (name) => report(`Skipped ${name}, because its name begins with a dot`),
  });
  marking.prepare?.();
  const pending = await inspect(submissions, wanted);
  const rows = pending.map(({ row }) => row);
  let logs: string | undefined;
  try {
    logs = table.makeLogFolder();
  } catch (error) {
    report(`No logs are kept: ${(error as Error).message}`);
  }
  // Save before the first run and after every run, so that an interruption still leaves a row for every student.
  table.save(rows);
  for (const [index, { submission, row }] of pending.entries()) {
    if (signal.aborted) break;
    const log = logs && join(logs, logName(index, row.folder));
    const outcome = row.outcome === NOT_REACHED ? await outcomeOf(submission, log, marking) : row.outcome;
    if (signal.aborted) break;
    const result = { ...row, outcome, ...(log !== undefined && existsSync(log) && { log }) };
    rows[index] = result;
    table.save(rows);
    terminal.stdout.write(`${marking.isJson ? JSON.stringify(jsonOf(result)) : printable(lineOf(result))}\n`);
  }
  table.finish(rows);

  const notMarked = rows.filter(({ outcome }) => outcome.status === 'not marked').length;
  const identical = rows.filter((row) => row.identical.length > 0).length;
  const counts = `${rows.length - notMarked} marked, ${notMarked} not marked, ${identical} flagged as identical`;
  report(`${plural(rows.length, 'submission')}: ${counts}`);
  report(`Marks: ${out}${logs === undefined ? '' : `, logs: ${logs}`}`);
  if (signal.aborted) throw new CliError('stopped before the end', EXIT.failed);
  if (notMarked > 0)
    throw new CliError(
      `${plural(notMarked, 'submission')} not marked: see the reasons in ${printable(out)}`,
      EXIT.failed,
    );
}

/**
 * Finds each submission's program and detects identical programs, before any program is run. Only one submission is in
 * memory at a time.
 */
async function inspect(
  submissions: readonly Submission[],
  wanted: readonly Wanted[],
): Promise<{ submission: Submission; row: Row }[]> {
  const found: { submission: Submission; row: Row; fingerprint?: string }[] = [];
  for (const submission of submissions) {
    const row: Row = { folder: submission.name, outcome: NOT_REACHED, identical: [], notes: [] };
    try {
      const unpacked = await unpack(submission.items);
      await checkOneAuthor(submission.uploads, wanted);
      const { path, notes, isStarter, fingerprint } = findProgram(unpacked, wanted);
      if (isStarter) found.push({ submission, row: { ...row, program: path, identical: ['the untouched starter'] } });
      else found.push({ submission, row: { ...row, program: path, notes }, fingerprint });
    } catch (error) {
      found.push({ submission, row: { ...row, outcome: { status: 'not marked', reason: (error as Error).message } } });
    }
  }
  return found.map(({ submission, row, fingerprint }) => {
    if (fingerprint === undefined) return { submission, row };
    const twins = found.filter((other) => other.fingerprint === fingerprint && other.row !== row);
    return { submission, row: { ...row, identical: twins.map((twin) => twin.row.folder) } };
  });
}

async function outcomeOf(submission: Submission, log: string | undefined, marking: Marking): Promise<Outcome> {
  const folder = makeTemporaryDirectory();
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  // Replace the temporary path, which means nothing to the reader, with the submission's name.
  const shown = (reason: string): string => reason.replaceAll(folder, () => submission.name);
  process.once('exit', remove);
  let doubt: string | undefined;
  try {
    const program = findProgram(await unpack(submission.items), marking.wanted);
    doubt = program.doubt;
    writeFiles(program.files, folder);
    const marks = (await marking.run(folder, log, program)).map((mark) => ({ ...mark, reason: shown(mark.reason) }));
    if (doubt === undefined || pointsOf(marks) > 0) return { status: 'marked', marks };
    return { status: 'not marked', reason: [doubt, ...marks.map(({ reason }) => reason)].join('. ') };
  } catch (error) {
    return { status: 'not marked', reason: [doubt, shown((error as Error).message)].filter(Boolean).join('. ') };
  } finally {
    process.off('exit', remove);
    remove();
  }
}

/**
 * Returns the file name for a student's log. The leading number keeps the logs apart if two students' names differ only
 * in case or punctuation.
 */
function logName(index: number, student: string): string {
  const name = Array.from(student.replace(/[^\p{L}\p{M}\p{N}_-]+/gu, '-')).slice(0, 50);
  return `${String(index + 1).padStart(3, '0')}-${name.join('')}.log`;
}
