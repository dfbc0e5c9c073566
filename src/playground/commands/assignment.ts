import { randomInt } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumberArgument } from '../../cli/ask/client-command.js';
import { CliError, EXIT } from '../../cli/exit.js';
import { isThere } from '../../cli/files/files.js';
import { checkOut, makeOutDirectory, writeOut } from '../../cli/files/out-file.js';
import { untilStopped } from '../../cli/live/until-stopped.js';
import { endWithNpm } from '../../cli/npm-parent.js';
import { CSV_START, csvCell } from '../../cli/output/csv.js';
import { pairs, printable, wrapped } from '../../cli/output/format.js';
import { widthOf, type Terminal } from '../../cli/output/terminal.js';
import { mineYourName } from '../assignments/mine-your-name.js';
import type { Odds } from '../assignments/race.js';
import { selfishMiner } from '../assignments/selfish-miner.js';
import type { Mark } from '../assignments/solution.js';

const ASSIGNMENTS = {
  'mine-your-name': { about: 'an hour: find a block, see your name on it', file: 'mine.py', run: mineYourName },
  'selfish-miner': { about: 'a day: get more blocks than your share', file: 'selfish.py', run: selfishMiner },
};
const OF_MARKING = ['mark', 'markAll', 'live', 'seconds', 'alpha', 'gamma', 'seed'];
const HINT = '\n`minichain assignment NAME` writes a folder with the text and a starter.\n';
type Name = keyof typeof ASSIGNMENTS;
type Options = Omit<Odds, 'seed'> &
  Partial<{ mark: string; markAll: string; out: string; live: boolean; json: boolean; seconds: number; seed: number }>;

export function assignmentCommand(terminal: Terminal): Command {
  return new Command('assignment')
    .description('hand out a programming assignment, and mark solutions')
    .addArgument(new Argument('[name]', 'writes its folder (default: list them)').choices(Object.keys(ASSIGNMENTS)))
    .option('--mark <command>', 'run the solution in this folder, with your rights; exit code 0 means passed')
    .option('--mark-all <folder>', 'mark each folder in this one')
    .option('--out <path>', 'the folder to write (default: its name), or the marks of all (default: marks.csv)')
    .addOption(new Option('--live', 'watch it on the page of three nodes').conflicts(['markAll', 'gamma', 'json']))
    .option('--seconds <n>', 'time for a solution (default: 45, with --live 300)', wholeNumberArgument(1, 600))
    .option('--alpha <share>', "selfish-miner: the miner's share of all hashes", shareUpTo(0.45), 0.4)
    .option('--gamma <share>', 'selfish-miner: the share of the others that follows it in a tie', shareUpTo(1), 0)
    .option('--seed <n>', 'selfish-miner: repeat the luck of a race', wholeNumberArgument(0, 1e9))
    .option('--json', 'print the list or the marks as JSON')
    .addHelpText('after', '\nExample:\n  minichain assignment mine-your-name --mark "python3 mine.py"')
    .action(async (name: Name | undefined, options: Options, command: Command) => {
      const isRun = OF_MARKING.some((option) => command.getOptionValueSource(option) === 'cli');
      const list = Object.entries(ASSIGNMENTS).map(([key, { about }]) => [key, about] as const);
      if (name === undefined && isRun) throw new CliError(`name ${list.map(([key]) => key).join(' or ')}`, EXIT.usage);
      if (name === undefined)
        terminal.stdout.write(options.json ? `${JSON.stringify(Object.fromEntries(list))}\n` : pairs(list) + HINT);
      else if (isRun) await untilStopped((signal) => mark(name, options, terminal, signal));
      else handOut(name, options.out ?? name, terminal);
    });
}

const shareUpTo =
  (most: number) =>
  (text: string): number => {
    if (/^\d*\.?\d+$/.test(text) && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`It must be a number from 0 to ${most}, such as 0.3.`);
  };

function handOut(name: Name, folder: string, { stdout }: Terminal): void {
  if (isThere(folder)) throw new CliError(`${printable(folder)} is there already: name another --out`, EXIT.failed);
  const source = join(import.meta.dirname, '../assignments/handouts', name);
  makeOutDirectory(folder);
  for (const file of ['README.md', ASSIGNMENTS[name].file])
    writeOut(join(folder, file), readFileSync(join(source, file)));
  stdout.write(`Begin with ${printable(join(folder, 'README.md'))}\n`);
}

async function mark(name: Name, options: Options, terminal: Terminal, signal: AbortSignal): Promise<void> {
  const { file, run } = ASSIGNMENTS[name];
  const { markAll, live, out = 'marks.csv', seconds = live ? 300 : 45, seed = randomInt(1e9) } = options;
  const command = options.mark ?? `${process.platform === 'win32' ? 'py' : 'python3'} ${file}`;
  const show = (line: readonly string[]): string => wrapped(line.join('  '), widthOf(terminal.stdout));
  const rows = ['folder,points,passed,reasons'];
  if (markAll !== undefined) checkOut(out);
  endWithNpm(terminal);
  for (const student of markAll === undefined ? ['.'] : foldersIn(markAll)) {
    const attempt = { ...options, command, folder: join(markAll ?? '.', student), seconds, seed, terminal, signal };
    const marks = await run({ ...attempt, showsStderr: markAll === undefined }).catch(
      (error: Error): Mark[] | Promise<never> => (signal.aborted ? [] : Promise.reject(error)),
    );
    if (signal.aborted && live) return;
    if (signal.aborted) throw new CliError('stopped before the end', EXIT.failed);
    const points = marks.reduce((sum, one) => sum + (one.isEarned ? one.points : 0), 0);
    const passed = marks.every(({ isEarned }) => isEarned);
    const lines = marks.map(
      (one) => [live ? 'Result' : `${one.isEarned ? one.points : 0}/${one.points}`, printable(one.reason)] as const,
    );
    const total = live ? '' : `${points} of 10 points${passed ? ', passed' : ''}\n`;
    const text = markAll === undefined ? lines.map(show).join('') : `${printable(student)}: `;
    terminal.stdout.write(
      options.json ? `${JSON.stringify({ folder: student, points, passed, marks })}\n` : text + total,
    );
    rows.push(
      [csvCell(student), points, passed ? 'yes' : 'no', csvCell(lines.map(([, reason]) => reason).join('. '))].join(),
    );
    // After each student, so that Ctrl-C loses nothing. Excel needs the byte order mark for names.
    if (markAll !== undefined) writeOut(out, `${CSV_START}${rows.join('\r\n')}\r\n`);
    else if (!passed) throw new CliError('not passed', EXIT.failed);
  }
}

function foldersIn(path: string): string[] {
  const isFolder = (name: string): boolean => isThere(join(path, name)) && statSync(join(path, name)).isDirectory();
  const names = isFolder('') ? readdirSync(path).filter((name) => !/^(\.|__)/.test(name) && isFolder(name)) : [];
  if (names.length > 0) return names.sort();
  throw new CliError(`${printable(path)} must be a folder with a folder for each student`, EXIT.usage);
}
