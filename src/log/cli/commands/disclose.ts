import { Command } from 'commander';
import { privateLine, readPrivateEntry, type PrivateEntry } from '../../common/records/private-record.js';
import type { HistoryQuery } from '../../consensus/history/query.js';
import { readStatement, type HistoryStatement } from '../../consensus/history/statement.js';
import { partsIn } from '../../consensus/proofs/history/folder.js';
import { restoredText } from '../../consensus/proofs/history/history-file.js';
import { statedEntries } from '../../consensus/proofs/history/history-proof.js';
import { checkContinues, checkLast } from '../../consensus/proofs/history/parts.js';
import { queryInWords } from '../../consensus/proofs/history/conclusion.js';
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { checkNewFile, writeNewFile } from '../../../cli/kit/files/new-file.js';
import { count, plural, printable, wrapped } from '../../../cli/kit/output/format.js';
import { ProgressLine, QUIET_MS } from '../../../cli/kit/output/progress-line.js';
import { widthOf, type Output, type Terminal } from '../../../cli/kit/output/terminal.js';
import { StoredRecords, listChanged, privatePaths, whereElse } from '../private/stored-records.js';
import { historyPathOf, openHistory, type HistorySource } from './verify/history-files.js';

const WRITE_CHARS = 64 * 1024;

/** `time` is when the entry was stored, in seconds since the epoch. */
type StatedEntry = PrivateEntry & { readonly time: number };

interface Options {
  readonly private: readonly string[];
  readonly out?: string;
}

export function discloseCommand(terminal: Terminal): Command {
  return new Command('disclose')
    .summary('print the private records of a history proof, for an auditor')
    .description(
      "Prints the stored line of each private record in a history proof, oldest first. It needs no node. It leaves the check of the members' signatures to `verify`.",
    )
    .argument('<proof>', 'the zip or folder that `history --prove` wrote')
    .requiredOption(
      '--private <path>',
      "the node's node.private_dir, or a file of records; may be repeated",
      privatePaths,
    )
    .option(
      '--out <file>',
      'write a new file that only you can read; use this in PowerShell, where > can change letters',
    )
    .addHelpText(
      'after',
      '\nExit code 1: the proof is damaged, or none of its private records was found.\n\n' +
        'Examples:\n  minichain disclose case-7.zip --private private/ --out case-7.jsonl',
    )
    .action(async (given: string, options: Options) => {
      const path = historyPathOf([given]);
      if (path === undefined)
        throw new CliError(`${printable(given)} is not a zip or folder from \`history --prove\``, EXIT.usage);
      try {
        const write = (output: Output): Promise<void> => disclose(openHistory(path), options.private, output, terminal);
        await (options.out === undefined || options.out === '-'
          ? write(terminal.stdout)
          : intoFile(options.out, write));
      } catch (error) {
        if (!(error instanceof ProofError)) throw error;
        throw new CliError(`cannot use the proof: ${printable(error.message)}`, EXIT.failed);
      }
    });
}

async function intoFile(path: string, write: (output: Output) => Promise<void>): Promise<void> {
  if (path === '') throw new CliError('--out takes the name of a new file', EXIT.usage);
  await checkNewFile(path);
  await writeNewFile(path, (append) => write({ write: (text) => append(Buffer.from(text)) }), 0o600);
}

async function disclose(
  source: HistorySource,
  paths: readonly string[],
  output: Output,
  terminal: Terminal,
): Promise<void> {
  const progress = new ProgressLine(terminal, QUIET_MS);
  let records = 0;
  // The first pass rejects a damaged proof before any text is written.
  const query = await progress.during(
    readEntries(source, (entries) => {
      records += entries.length;
      progress.show(`reading the proof: ${plural(records, 'private record')}`);
    }),
  );
  if (records === 0) throw new CliError('this history has no private records', EXIT.failed);
  const stored = await StoredRecords.scan(paths, query.key, terminal);
  let disclosed = 0;
  const write = async (entries: readonly StatedEntry[]): Promise<void> => {
    let text = '';
    for (const entry of entries) {
      const record = stored.find(entry);
      if (record === undefined) {
        stored.noteLacking(entry, entry.time);
        continue;
      }
      const line = privateLine(record, record);
      text += `${output.isTTY ? printable(line) : line}\n`;
      disclosed += 1;
      if (text.length < WRITE_CHARS) continue;
      await output.write(text);
      text = '';
      if (!output.isTTY) progress.show(`disclosing: ${count(disclosed)} of ${count(records)}`);
    }
    await output.write(text);
  };
  await progress.during(readEntries(source, write));
  const counts = `${plural(records, 'private record')}${textOf(queryInWords(query))}: ${count(disclosed)} disclosed`;
  const changed = stored.changedLines();
  const rest = disclosed < records ? `, ${count(records - disclosed)} not found (${whereElse(stored, changed)})` : '';
  const say = (text: string): unknown => terminal.stderr.write(wrapped(text, widthOf(terminal.stderr)));
  if (changed.count > 0) {
    say(
      'Warning: these lines are not in the proof. They were changed, or stored outside its period, or left by a crash. `minichain check-data` compares them with the whole log.',
    );
    terminal.stderr.write(listChanged(changed));
  }
  if (disclosed === 0) throw new CliError(counts + rest, EXIT.failed);
  say(`${counts}${rest}.`);
}

/** Passes the private entries to `take`, one part at a time. */
async function readEntries(
  { names, read }: HistorySource,
  take: (entries: StatedEntry[]) => void | Promise<void>,
): Promise<HistoryQuery> {
  let last: HistoryStatement | undefined;
  for (const part of partsIn(names)) {
    const statement = readStatement(restoredText(await read(part.statement)));
    if (statement === undefined) throw new ProofError('format', `${part.statement} is not a statement about a history`);
    checkContinues(last, statement);
    last = statement;
    const entries = statedEntries(await read(part.history), statement).flatMap(({ data, author, time }) => {
      const entry = readPrivateEntry(data, author);
      return entry === undefined ? [] : { ...entry, time };
    });
    // Otherwise a forged proof about one subject could obtain the texts of another.
    if (!entries.every((entry) => isAbout(entry, statement.query)))
      throw new ProofError('data', `${part.history} has a private record of another key or author`);
    await take(entries);
  }
  if (last === undefined) throw new ProofError('format', 'it has no statement');
  checkLast(last);
  return last.query;
}

function isAbout({ keys, author }: PrivateEntry, { key, authors }: HistoryQuery): boolean {
  return (key === undefined || keys.includes(key)) && (authors === undefined || authors.includes(author));
}
