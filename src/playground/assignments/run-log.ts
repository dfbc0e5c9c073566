import { dirname, resolve } from 'node:path';
import { makeOutDirectory, writeOut } from '../../cli/kit/files/out-file.js';
import { printable } from '../../cli/kit/output/format.js';
import { withErrorLines } from './error-output.js';
import { NotMarkedError, type Attempt, type Mark, type RunRecord } from './solution.js';

const LINE_CHARS = 1_000;

/**
 * Grades an attempt by calling `mark`, which also fills in the RunRecord for the log. Writes the log to `logPath` even
 * if `mark` throws.
 * @throws NotMarkedError if a graded program has earned no point and given no valid answer.
 */
export async function withLog(
  attempt: Attempt & { readonly seed?: number },
  mark: (record: RunRecord) => Promise<Mark[]>,
): Promise<Mark[]> {
  const { command, folder, seconds, seed, logPath, signal, isGraded } = attempt;
  const record: RunRecord = { hasValidAnswer: false, errorLines: [] };
  const started = new Date().toISOString();
  const write = (result: readonly string[]): void => {
    if (logPath === undefined) return;
    const time = (value: number | undefined): string =>
      value === undefined ? 'not measured' : `${value.toFixed(2)} s`;
    const lines = [
      `Command: ${command}`,
      `Folder: ${resolve(folder, attempt.subfolder ?? '.')}`,
      `Started: ${started}`,
      ...(seed === undefined ? [] : [`Seed: ${seed}`]),
      `CPU time: ${time(record.cpuSeconds)} (limit: ${seconds} s)`,
      `Wall-clock time: ${time(record.wallSeconds)}`,
      `Exit: ${record.exit ?? 'not started'}`,
      '',
      ...result,
      '',
      record.errorLines.length > 0 ? 'Standard error:' : 'Standard error: empty',
      ...record.errorLines.map((line) => `| ${line}`),
    ];
    makeOutDirectory(dirname(logPath));
    writeOut(logPath, lines.map((line) => `${printable(line, LINE_CHARS)}\n`).join(''));
  };
  const stopped = ['Not marked: stopped before the end'];
  try {
    const marks = await mark(record);
    if (isGraded && !record.hasValidAnswer && !marks.some(({ isEarned }) => isEarned))
      throw new NotMarkedError(
        `it gave no valid answer: ${[...new Set(marks.map(({ reason }) => reason))].join('. ')}`,
      );
    const lines = marks.map(({ points, isEarned, reason }) => `${isEarned ? points : 0}/${points}  ${reason}`);
    write(signal.aborted ? stopped : lines);
    return marks;
  } catch (error) {
    const { message } = error as Error;
    write(signal.aborted ? stopped : [`Not marked: ${message}`]);
    throw isGraded && error instanceof NotMarkedError
      ? new NotMarkedError(withErrorLines(message, record.errorLines))
      : error;
  }
}
