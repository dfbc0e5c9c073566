import { basename } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { LineSplitter, type Line } from '../../common/line-splitter.js';
import { CliError, EXIT } from '../exit.js';
import { isNamedFile, readInputParts } from '../files/files.js';
import { count, plural, printable, wrapped } from '../output/format.js';
import { ProgressLine, QUIET_MS } from '../output/progress-line.js';
import { isDelivered, syncOutput } from '../output/standard-output.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import { toCliError } from '../plain-errors.js';
import { dayOfFile, eraseLines, type Erasure, type Tally } from '../private/erase-lines.js';
import { listPrivateFiles } from '../private/scan-files.js';

const MAX_LIST_BYTES = 512 * 1024 * 1024;
const MAX_LIST_LINE_BYTES = 4096;
const EXAMPLE_WIDTH = 160;

interface Options extends Omit<Erasure, 'hashes' | 'announce'> {
  readonly private: string;
  readonly hashes?: string;
}

export function eraseCommand(terminal: Terminal): Command {
  return new Command('erase')
    .summary('erase private records, even while the node runs')
    .description(
      'Overwrites the private records that match all given selectors, and prints their hashes. Without --yes, it only\n' +
        'shows what it would erase. The log keeps its entries, so every proof still verifies. Run it on each copy of the\n' +
        'folder too.',
    )
    .requiredOption('--private <path>', "the node's node.private_dir, a copy of it, or one file", oneValue)
    .option('--containing <text>', 'select records with this text, also if it is escaped', oneValue)
    .option('--ignore-case', 'let --containing match upper and lower case alike')
    .option('--key <key>', 'select records with exactly this key', oneValue)
    .option('--before <date>', 'select records stored before this day (YYYY-MM-DD, in UTC)', oneDay)
    .option('--hashes <file>', 'select records by their hashes, one per line; - for stdin', oneValue)
    .option('--yes', 'erase the records, which cannot be undone')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain erase --private private --containing ada@example.com\n' +
        '  minichain erase --private private --key customer/17 --yes >> erased.txt\n' +
        '  minichain erase --private private-copy --hashes erased.txt --yes',
    )
    .action((options: Options) => erase(options, terminal));
}

async function erase(options: Options, terminal: Terminal): Promise<void> {
  if ((options.containing ?? options.key ?? options.before ?? options.hashes) === undefined)
    throw new CliError('select the records with --containing, --key, --before or --hashes', EXIT.usage);
  if (options.ignoreCase && options.containing === undefined)
    throw new CliError('--ignore-case requires --containing', EXIT.usage);
  const { files, others } = findFiles(options, terminal);
  const hashes = options.hashes === undefined ? undefined : await readHashes(options.hashes, terminal);
  const progress = new ProgressLine(terminal, QUIET_MS);
  const announce = async (selected: readonly string[]): Promise<void> => {
    await progress.clear();
    terminal.stdout.write([...selected, ''].join('\n'));
    if (!(await isDelivered(terminal.stdout))) throw new CliError('cannot print the hashes', EXIT.failed);
    syncOutput(terminal.stdout);
  };
  let tally: Tally;
  try {
    tally = await eraseLines(files, { ...options, hashes, announce }, progress);
  } catch (thrown) {
    const error = toCliError(thrown);
    if (!options.yes || !(error instanceof CliError)) throw error;
    throw new CliError(`${error.message}. The erasure is incomplete: fix the cause and run it again`, EXIT.failed);
  }
  report(tally, options, terminal);
  if (tally.unreadable > 0 && tally.records + tally.selectedDamaged === 0 && !files.some(dayOfFile))
    throw new CliError('found no readable record: unpack the file, or convert it to UTF-8', EXIT.failed);
  if (others.some((other) => basename(other).includes('.jsonl')))
    throw new CliError('the skipped files may hold copies of the records: erase in each, or delete it', EXIT.skipped);
}

function oneValue(value: string, previous: string | undefined): string {
  if (value.trim() === '') throw new InvalidArgumentError('It must be more than blank space.');
  // An unset shell variable makes the option take the next one as its value.
  if (value === '--yes') throw new InvalidArgumentError('its value is missing.');
  if (previous !== undefined) throw new InvalidArgumentError('It must be given once: run the command for each value.');
  return value;
}

function oneDay(value: string, previous: string | undefined): string {
  if (/^\d{4}-\d\d-\d\d$/.test(value) && new Date(value).toJSON()?.startsWith(value)) return oneValue(value, previous);
  throw new InvalidArgumentError('It must be a day, such as 2026-01-31.');
}

function findFiles({ private: path, before }: Options, { stderr }: Terminal): ReturnType<typeof listPrivateFiles> {
  const { files, others } = listPrivateFiles(path);
  if (files[0] === path && !isNamedFile(path))
    throw new CliError(`${path} is neither a node's folder of private records nor a regular file`, EXIT.usage);
  if (before !== undefined && !files.every(dayOfFile))
    throw new CliError("--before needs a node's own files, because only their names have a date", EXIT.usage);
  for (const other of others)
    stderr.write(`minichain: warning: skipped ${printable(other)}: if it has records, name it with --private\n`);
  return { files, others };
}

async function readHashes(path: string, { stdin }: Terminal): Promise<Set<string>> {
  const hashes = new Set<string>();
  const add = (line: Line): void => {
    if (line.kind === 'empty') return;
    const hash = line.kind === 'text' ? /^[0-9a-f]{64}(?!\S)/i.exec(line.text)?.[0] : undefined;
    if (hash === undefined) throw new CliError(`line ${line.number} of --hashes must be 64 hex digits`, EXIT.usage);
    hashes.add(hash.toLowerCase());
  };
  const splitter = new LineSplitter(MAX_LIST_LINE_BYTES);
  const input = { path, stdin, what: 'the list of hashes', maxBytes: MAX_LIST_BYTES };
  await readInputParts(input, (chunk) => splitter.push(chunk).forEach(add));
  splitter.end().forEach(add);
  if (hashes.size === 0) throw new CliError('the list of hashes is empty: give one hash per line', EXIT.usage);
  return hashes;
}

function report(tally: Tally, { yes }: Options, { stderr }: Terminal): void {
  const { records, selected, selectedDamaged, interrupted, deletedFiles, unreadable, firstUnreadable } = tally;
  const width = widthOf(stderr);
  const say = (text: string): unknown => stderr.write(wrapped(text, width));
  const damaged = selectedDamaged > 0 ? `, and ${plural(selectedDamaged, 'damaged line')}` : '';
  const examples = yes ? [] : tally.examples;
  const end = examples.length > 0 ? ', such as:' : '.';
  say(`${yes ? 'Erased' : 'Would erase'} ${count(selected)} of ${plural(records, 'record')}${damaged}${end}`);
  for (const example of examples) stderr.write(`  ${printable(example, Math.min(width, EXAMPLE_WIDTH) - 2)}\n`);
  if (interrupted > 0)
    say(`${yes ? 'Finished' : 'Would finish'} an interrupted erasure of ${plural(interrupted, 'record')}.`);
  if (deletedFiles > 0) say(`${yes ? 'Deleted' : 'Would delete'} ${plural(deletedFiles, 'file')}.`);
  if (firstUnreadable !== undefined)
    say(`Kept ${plural(unreadable, 'unreadable line')}. Check the first: ${printable(firstUnreadable)}`);
  if (!yes && examples.length + interrupted + deletedFiles > 0) say('Nothing was changed. Add --yes to erase.');
}
