import { basename } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { isNamedFile, readInput } from '../../../cli/kit/files/files.js';
import { printable } from '../../../cli/kit/output/format.js';
import { ProgressLine, QUIET_MS } from '../../../cli/kit/output/progress-line.js';
import { isDelivered, syncOutput } from '../../../cli/kit/output/standard-output.js';
import { widthOf, type Terminal } from '../../../cli/kit/output/terminal.js';
import { toCliError } from '../../../cli/kit/plain-errors.js';
import { dayOfFile, eraseLines, type Erasure } from '../private/erase-lines.js';
import { formatReport, type Tally } from '../private/erase-report.js';
import { readHashList } from '../private/hash-list.js';
import { listPrivateFiles } from '../private/scan-files.js';

const MAX_TEXT_BYTES = 64 * 1024;
const DAY_MS = 86_400_000;

interface Options extends Omit<Erasure, 'hashes' | 'announce'> {
  readonly private: string;
  readonly containingFile?: string;
  readonly hashes?: string;
  readonly keepUnsearchable?: boolean;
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
    .option('--containing <text>', 'select records with this text as whole words, also if it is escaped', oneValue)
    .addOption(
      new Option('--containing-file <file>', 'read that text from a file; - for stdin')
        .argParser(oneValue)
        .conflicts('containing'),
    )
    .option('--inside-words', 'also select records that have the text only inside longer words')
    .addOption(
      new Option('--whole-word', 'keep records that have the text only inside longer words').conflicts('insideWords'),
    )
    .option('--ignore-case', 'also select records that have the text in another letter case')
    .addOption(
      new Option('--match-case', 'keep records that have the text in another letter case').conflicts('ignoreCase'),
    )
    .option('--keep-unsearchable', 'accept that records with compressed, binary or unreadable data are kept')
    .option('--key <key>', 'select records with exactly this key', oneValue)
    .option(
      '--before <date>',
      'select records stored before this day (YYYY-MM-DD, in UTC), or older than an age such as 90d',
      oneDay,
    )
    .option('--hashes <file>', 'select records by a list of their hashes; - for stdin', oneValue)
    .option('--yes', 'erase the records, which cannot be undone')
    .addHelpText(
      'after',
      '\nExit code 5: records were kept that may have to be erased too.\n\n' +
        'Examples:\n  minichain erase --private private --containing ada@example.com\n' +
        '  minichain erase --private private --before 90d --yes\n' +
        '  minichain erase --private private --key customer/17 --yes >> erased.txt\n' +
        '  minichain erase --private private-copy --hashes erased.txt --yes',
    )
    .action((options: Options) => erase(options, terminal));
}

async function erase(options: Options, terminal: Terminal): Promise<void> {
  const hasText = (options.containing ?? options.containingFile) !== undefined;
  if (!hasText && (options.key ?? options.before ?? options.hashes) === undefined)
    throw new CliError('select the records with --containing, --key, --before or --hashes', EXIT.usage);
  if (!hasText && (options.insideWords || options.wholeWord || options.ignoreCase || options.matchCase))
    throw new CliError('the options for words and letter case require --containing', EXIT.usage);
  const { files, others } = findFiles(options, terminal);
  const containing =
    options.containingFile === undefined ? options.containing : await readText(options.containingFile, terminal);
  const hashes = options.hashes === undefined ? undefined : await readHashList(options.hashes, terminal);
  const progress = new ProgressLine(terminal, QUIET_MS);
  const announce = async (selected: readonly string[]): Promise<void> => {
    await progress.clear();
    terminal.stdout.write([...selected, ''].join('\n'));
    if (!(await isDelivered(terminal.stdout))) throw new CliError('cannot print the hashes', EXIT.failed);
    syncOutput(terminal.stdout);
  };
  let tally: Tally;
  try {
    tally = await eraseLines(files, { ...options, containing, hashes, announce }, progress);
  } catch (thrown) {
    const error = toCliError(thrown);
    if (!options.yes || !(error instanceof CliError)) throw error;
    throw new CliError(`${error.message}. The erasure is incomplete: fix the cause and run it again`, EXIT.failed);
  }
  terminal.stderr.write(formatReport(tally, options, widthOf(terminal.stderr)));
  if (tally.unreadable > 0 && tally.records + tally.selectedDamaged === 0 && !files.some(dayOfFile))
    throw new CliError('found no readable record: unpack the file, or convert it to UTF-8', EXIT.failed);
  const remains = undecided(tally, options);
  if (others.some((other) => basename(other).includes('.jsonl')))
    remains.push('the skipped files may hold copies of the records: erase in each, or delete it');
  if (remains.length > 0) throw new CliError(remains.join('; '), EXIT.skipped);
}

/** Only the user knows whether a near match is the same person. */
function undecided({ doubts }: Tally, { wholeWord, keepUnsearchable }: Options): string[] {
  const choices = [
    ...(doubts.has('other-case') ? ['--ignore-case or --match-case'] : []),
    ...(doubts.has('longer-word') && !wholeWord ? ['--inside-words or --whole-word'] : []),
  ];
  const remains =
    choices.length === 0 ? [] : [`near matches remain: to erase or keep them, add ${choices.join(', and ')}`];
  const byHand = 'erase them with --key or --hashes';
  if (doubts.has('chance') && !wholeWord)
    remains.push(`records remain whose numbers spell the text: ${byHand}, or keep them with --whole-word`);
  if (doubts.has('unsearchable') && !keepUnsearchable)
    remains.push(`records remain that could not be searched: ${byHand}, or accept them with --keep-unsearchable`);
  return remains;
}

function oneValue(value: string, previous: string | undefined): string {
  if (value.trim() === '') throw new InvalidArgumentError('It must be more than blank space.');
  // An unset shell variable makes the option take the next one as its value.
  if (value === '--yes') throw new InvalidArgumentError('its value is missing.');
  if (previous !== undefined) throw new InvalidArgumentError('It must be given once: run the command for each value.');
  return value;
}

function oneDay(value: string, previous: string | undefined): string {
  const day = /^\d{1,5}d$/.test(value) ? dayFromToday(-Number.parseInt(value, 10)) : value;
  if (!/^\d{4}-\d\d-\d\d$/.test(day) || !new Date(day).toJSON()?.startsWith(day))
    throw new InvalidArgumentError('It must be a day, such as 2026-01-31, or an age, such as 90d.');
  // Tomorrow already selects every record, so a later day is a mistake.
  if (day > dayFromToday(1))
    throw new InvalidArgumentError(`It must not be later than tomorrow, ${dayFromToday(1)}. For an age, write 90d.`);
  return oneValue(day, previous);
}

function dayFromToday(days: number): string {
  return new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 'YYYY-MM-DD'.length);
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

async function readText(path: string, { stdin }: Terminal): Promise<string> {
  const bytes = await readInput({ path, stdin, what: 'the text to erase', maxBytes: MAX_TEXT_BYTES });
  const text = plainText(bytes)
    .toString()
    .replace(/[\r\n]+$/, '');
  if (text.includes('\uFFFD') || text.includes('\0'))
    throw new CliError('--containing-file must be saved as UTF-8', EXIT.usage);
  // A list of names, or a name with an unseen space, would silently miss records.
  if (text === '' || text !== text.trim() || /[\r\n]/.test(text))
    throw new CliError('--containing-file must have one line of text, without spaces around it', EXIT.usage);
  return text;
}
