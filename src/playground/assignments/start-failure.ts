import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';

const NOT_FOUND_CODE = 127;
/** Shell exit codes for a command that is not executable (126) or not found (9009 on Windows). */
const NOT_STARTED_CODES = new Set([126, NOT_FOUND_CODE, 9009]);
const COMPILED_SOURCE = /\.(c|cc|cpp|go|rs)$/;
/**
 * When cmd.exe or Java cannot start a program, it exits with 1 like any failing program. These failures are therefore
 * recognised by their error message.
 */
const NOT_STARTED_TEXT = /is not recognized as an internal or external command|Could not find or load main class/;

/**
 * Diagnoses a command that exited without any sign of work. Returns advice if the command never ran the solution, and
 * undefined if it did.
 * @param option the option with which the user gives the command.
 */
export function startFailure(
  command: string,
  cwd: string,
  code: number | null,
  errors: string,
  option: string,
): string | undefined {
  if (code === null || code === 0) return undefined;
  // Interpreters have no common exit code for a missing script, but all of them print the script's name. So search the
  // error output for the file names in the command.
  const words = [...command.matchAll(/"([^"]*)"|'([^']*)'|[^\s;&|<>]+/g)].map(
    (match) => match[1] ?? match[2] ?? match[0],
  );
  const isScript = (word: string): boolean => /^[^-$][^=$*]*\.[a-z]+$/i.test(word);
  const saysMissing = (word: string): boolean =>
    errors
      .split('\n')
      .some(
        (line) =>
          line.includes(basename(word)) &&
          /no such|not found|not exist|can(no|')t (open|find)|unable to access/i.test(line),
      );
  const missing = words.find((word) => isScript(word) && !existsSync(resolve(cwd, word)) && saysMissing(word));
  if (missing !== undefined) return `${missing} is missing; add it, or give the right command with ${option}`;
  if (!NOT_STARTED_CODES.has(code) && !NOT_STARTED_TEXT.test(errors)) return undefined;
  const [program = ''] = words;
  const isFile = existsSync(resolve(cwd, program));
  if (isFile && COMPILED_SOURCE.test(program))
    return `${program} is source code; compile it, and give the finished program with ${option}`;
  if (isFile && code === NOT_FOUND_CODE && program === basename(program))
    return `write ./${program}, because the shell does not look for programs in this folder`;
  return `install what it needs, make it executable, or give the right command with ${option}`;
}
