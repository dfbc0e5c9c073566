import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumberArgument } from '../../cli/ask/client-command.js';
import { CliError, EXIT } from '../../cli/exit.js';
import { pathExists } from '../../cli/files/files.js';
import { makeOutDirectory, writeOut } from '../../cli/files/out-file.js';
import { untilStopped } from '../../cli/live/until-stopped.js';
import { endWithNpm } from '../../cli/npm-parent.js';
import { pairs, printable, wrapped } from '../../cli/output/format.js';
import { widthOf, type Terminal } from '../../cli/output/terminal.js';
import { mineYourName } from '../assignments/mine-your-name.js';
import type { Odds } from '../assignments/race.js';
import type { Sandbox } from '../assignments/sandbox.js';
import { selfishMiner } from '../assignments/selfish-miner.js';
import type { Mark } from '../assignments/solution.js';
import { sandboxFor } from '../marking/isolation.js';
import { markClass } from '../marking/mark-class.js';
import { wantedBy } from '../marking/program.js';
import { isPassed, pointsOf, totalOf } from '../marking/row.js';

const ASSIGNMENTS = {
  'mine-your-name': { about: 'an hour: find a block, see your name on it', file: 'mine.py', run: mineYourName },
  'selfish-miner': { about: 'a day: get more blocks than your share', file: 'selfish.py', run: selfishMiner },
};
const MARKING_OPTIONS = ['mark', 'markAll', 'live', 'seconds', 'alpha', 'gamma', 'seed'];
const HINT = '\n`minichain assignment NAME` writes a folder with the text and a starter.\n';
type Name = keyof typeof ASSIGNMENTS;
type Options = Omit<Odds, 'seed'> &
  Partial<{
    mark: string;
    markAll: string;
    out: string;
    live: boolean;
    json: boolean;
    semicolons: boolean;
    trustPrograms: boolean;
    seconds: number;
    seed: number;
  }>;

export function assignmentCommand(terminal: Terminal): Command {
  return new Command('assignment')
    .description('hand out a programming assignment, and mark solutions')
    .addArgument(
      new Argument('[name]', 'the assignment to hand out or mark (default: list them)').choices(
        Object.keys(ASSIGNMENTS),
      ),
    )
    .option('--mark <command>', 'run the solution in this folder, with your permissions; exit code 0 means passed')
    .option(
      '--mark-all <path>',
      'mark each submission in a folder or zip file, isolated; exit code 0 means all were marked',
    )
    .option('--trust-programs', 'with --mark-all: run the programs with your permissions, not isolated')
    .option('--semicolons', 'with --mark-all: separate the columns with semicolons')
    .option(
      '--out <path>',
      "the folder to write (default: the assignment's name), or the file for all marks (default: marks.csv)",
    )
    .addOption(
      new Option('--live', 'run it on three nodes and watch it on their page').conflicts(['markAll', 'gamma', 'json']),
    )
    .option('--seconds <n>', 'CPU time for a solution (default: 45, with --live 300)', wholeNumberArgument(1, 600))
    .option('--alpha <share>', "selfish-miner: the miner's share of the hash rate", shareUpTo(0.45), 0.4)
    .option('--gamma <share>', 'selfish-miner: the share of other miners that follow it in a tie', shareUpTo(1), 0)
    .option('--seed <n>', 'selfish-miner: the random seed, to repeat a race', wholeNumberArgument(0, 1e9))
    .option('--json', 'print the list or the marks as JSON')
    .addHelpText('after', '\nExample:\n  minichain assignment mine-your-name --mark "python3 mine.py"')
    .action(async (name: Name | undefined, options: Options, command: Command) => {
      const isRun = MARKING_OPTIONS.some((option) => command.getOptionValueSource(option) === 'cli');
      const list = Object.entries(ASSIGNMENTS).map(([key, { about }]) => [key, about] as const);
      if (options.semicolons && options.markAll === undefined)
        throw new CliError('--semicolons needs --mark-all', EXIT.usage);
      if (options.trustPrograms && options.markAll === undefined)
        throw new CliError('--trust-programs needs --mark-all', EXIT.usage);
      if (options.out !== undefined && isRun && options.markAll === undefined)
        throw new CliError('only --mark-all writes marks to --out: to save one result, use --json', EXIT.usage);
      if (name === undefined && isRun) throw new CliError(`name ${list.map(([key]) => key).join(' or ')}`, EXIT.usage);
      if (name === undefined)
        terminal.stdout.write(options.json ? `${JSON.stringify(Object.fromEntries(list))}\n` : pairs(list) + HINT);
      else if (isRun) await untilStopped((signal) => mark(name, options, givenOptions(command), terminal, signal));
      else handOut(name, options.out ?? name, terminal);
    });
}

/** Returns the options that the user gave, except those that name a path. */
function givenOptions(command: Command): string[] {
  return command.options.flatMap((option) => {
    const key = option.attributeName();
    if (['markAll', 'out'].includes(key) || command.getOptionValueSource(key) !== 'cli') return [];
    return [`--${option.name()}`, ...(option.required ? [String(command.getOptionValue(key))] : [])];
  });
}

const shareUpTo =
  (max: number) =>
  (text: string): number => {
    if (/^\d*\.?\d+$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a number from 0 to ${max}, such as 0.3.`);
  };

function handOut(name: Name, folder: string, { stdout }: Terminal): void {
  if (pathExists(folder)) throw new CliError(`${printable(folder)} already exists: choose another --out`, EXIT.failed);
  makeOutDirectory(folder);
  for (const file of ['README.md', ASSIGNMENTS[name].file]) writeOut(join(folder, file), handoutOf(name, file));
  stdout.write(`Begin with ${printable(join(folder, 'README.md'))}\n`);
}

function handoutOf(name: Name, file: string): Buffer {
  return readFileSync(join(import.meta.dirname, '../assignments/handouts', name, file));
}

async function mark(
  name: Name,
  options: Options,
  given: readonly string[],
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const { file, run } = ASSIGNMENTS[name];
  const { markAll, live, out = 'marks.csv', seconds = live ? 300 : 45, seed = randomInt(1e9) } = options;
  const command = options.mark ?? `${process.platform === 'win32' ? 'py' : 'python3'} ${file}`;
  const attempt = { ...options, command, seconds, seed, terminal, signal };
  endWithNpm(terminal);
  if (markAll === undefined)
    return markOne(run({ ...attempt, folder: '.', showsStderr: true }), options, terminal, signal);
  let sandbox: Sandbox | undefined;
  return markClass({
    path: markAll,
    wanted: wantedBy(command, handoutOf(name, file), options.mark === undefined),
    out,
    separator: options.semicolons ? ';' : ',',
    isJson: options.json === true,
    terminal,
    signal,
    prepare() {
      if (!options.trustPrograms) sandbox = sandboxFor({ path: markAll, out, words: [name, ...given] }, terminal);
    },
    run: (folder, logPath) => run({ ...attempt, sandbox, folder, showsStderr: false, ...(logPath && { logPath }) }),
  });
}

async function markOne(
  running: Promise<Mark[]>,
  { live, json }: Options,
  { stdout }: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const marks = await running.catch((error: Error): Mark[] | Promise<never> =>
    signal.aborted ? [] : Promise.reject(error),
  );
  if (signal.aborted && live) return;
  if (signal.aborted) throw new CliError('stopped before the end', EXIT.failed);
  const passed = isPassed(marks);
  if (json) {
    stdout.write(`${JSON.stringify({ folder: '.', points: pointsOf(marks), passed, marks })}\n`);
  } else {
    for (const { isEarned, points, reason } of marks) {
      const label = live ? 'Result' : `${isEarned ? points : 0}/${points}`;
      stdout.write(wrapped(`${label}  ${printable(reason)}`, widthOf(stdout)));
    }
    if (!live) stdout.write(`${totalOf(marks)}\n`);
  }
  if (!passed) throw new CliError('not passed', EXIT.failed);
}
