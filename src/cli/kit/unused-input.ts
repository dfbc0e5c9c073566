// Keeps commands from dropping a part of their command line silently.
import type { Readable } from 'node:stream';
import { InvalidArgumentError, type Command } from 'commander';
import { CliError, EXIT } from './exit.js';

/** Services and CI jobs often inherit a pipe that stays open and empty, so a command cannot wait for its end. */
const PEEK_MS = 200;

/** Reports whether piped or redirected input has data ready. It cannot be read afterwards. */
export async function hasInput(stdin: Readable): Promise<boolean> {
  if ('isTTY' in stdin && stdin.isTTY === true) return false;
  const { promise, resolve } = Promise.withResolvers<void>();
  // After a stall, timers run before pending input is delivered.
  const timer = setTimeout(() => setImmediate(resolve), PEEK_MS);
  stdin.once('readable', resolve).once('end', resolve).once('error', resolve);
  await promise;
  clearTimeout(timer);
  const hasData = stdin.readableLength > 0;
  stdin.destroy();
  return hasData;
}

/**
 * Commander parser for an option that names one input. By default, commander would silently keep only the last value.
 */
export function singleInput(value: string, previous: string | undefined): string {
  if (previous === undefined || previous === value) return value;
  throw new InvalidArgumentError('the option takes one file: run the command once for each.');
}

/**
 * @param flags long names of options that would have no effect, such as `--timeout`.
 * @param when completes the sentence "... has no effect", such as "without --wait".
 * @throws CliError (usage) if the user gave one of them.
 */
export function checkUnused(command: Command, flags: readonly string[], when: string): void {
  for (const option of command.options) {
    const isGiven = command.getOptionValueSource(option.attributeName()) === 'cli';
    if (isGiven && flags.includes(option.long ?? '')) {
      throw new CliError(`${option.long} has no effect ${when}, so nothing was done`, EXIT.usage);
    }
  }
}

/**
 * Refuses options of the parent command that the subcommand would ignore. Commander accepts them, but a subcommand
 * reads only the options that it also declares.
 */
export function checkParentOptions(command: Command): void {
  const { parent } = command;
  if (parent === null) return;
  const own = new Set(command.options.map(({ long }) => long));
  const flags = parent.options.flatMap(({ long }) => (long === undefined || own.has(long) ? [] : long));
  checkUnused(parent, flags, `with \`${parent.name()} ${command.name()}\``);
}
