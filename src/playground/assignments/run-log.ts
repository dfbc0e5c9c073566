import { dirname, resolve } from 'node:path';
import { makeOutDirectory, writeOut } from '../../cli/files/out-file.js';
import { printable } from '../../cli/output/format.js';
import type { Attempt, Mark, RunRecord } from './solution.js';

const LINE_CHARS = 1_000;

/**
 * Grades an attempt by calling `mark`, which also fills in the RunRecord for the log. Writes the log to `logPath` even
 * if `mark` throws.
 */
export async function withLog(
  attempt: Attempt & { readonly seed?: number },
  mark: (record: RunRecord) => Promise<Mark[]>,
): Promise<Mark[]> {
  const { command, folder, seconds, seed, logPath, signal } = attempt;
  const record: RunRecord = { errorLines: [] };
  const started = new Date().toISOString();
  const write = (result: readonly string[]): void => {
    if (logPath === undefined) return;
    const time = (value: number | undefined): string =>
      value === undefined ? 'not measured' : `${value.toFixed(2)} s`;
    const lines = [
      `Command: ${command}`,
      `Folder: ${resolve(folder)}`,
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
  const marks = await mark(record).catch((error: Error): never => {
    write(signal.aborted ? stopped : [`Not marked: ${error.message}`]);
    throw error;
  });
  const lines = marks.map(({ points, isEarned, reason }) => `${isEarned ? points : 0}/${points}  ${reason}`);
  write(signal.aborted ? stopped : lines);
  return marks;
}
