// Keeps commands from dropping a part of their command line silently.
import { InvalidArgumentError, type Command } from 'commander';
import type { Terminal } from './output/terminal.js';

/** For commander, which would keep only the last value: an option that names one input. */
export function singleInput(value: string, previous: string | undefined): string {
  if (previous === undefined || previous === value) return value;
  throw new InvalidArgumentError('the option takes one file: run the command once for each.');
}

/**
 * Warns about each of these options that is on the command line. It is no error, because earlier releases accepted them.
 * @param flags such as `--timeout`.
 * @param when completes the sentence, such as "without --wait".
 */
export function warnOfUnused(command: Command, flags: readonly string[], when: string, { stderr }: Terminal): void {
  for (const option of command.options) {
    const isGiven = command.getOptionValueSource(option.attributeName()) === 'cli';
    if (isGiven && flags.includes(option.long ?? '')) {
      stderr.write(`minichain: warning: ${option.long} has no effect ${when}\n`);
    }
  }
}

/** A command also accepts its own options together with a subcommand, which reads only those that it declares too. */
export function warnOfParentOptions(command: Command, terminal: Terminal): void {
  const { parent } = command;
  if (parent === null) return;
  const own = new Set(command.options.map(({ long }) => long));
  const flags = parent.options.flatMap(({ long }) => (long === undefined || own.has(long) ? [] : long));
  warnOfUnused(parent, flags, `with \`${parent.name()} ${command.name()}\``, terminal);
}
