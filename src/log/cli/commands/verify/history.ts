// Checks the zip or folder that `minichain history --prove` wrote.
import { resolve, sep } from 'node:path';
import {
  Disclosure,
  DisclosureReader,
  countPrivate,
  hasRecords,
  judgeHistory,
  listOfFiles,
  mayHideRecords,
  type Disclosed,
  type Enclosures,
  type HistoryVerdict,
} from '../../../common/records/disclosure.js';
import { ENCLOSED_LIST_FILE, partsIn, type PartNames } from '../../../consensus/proofs/history/folder.js';
import {
  HistoryCheck,
  type HistoryFiles,
  type HistorySummary,
} from '../../../consensus/proofs/history/history-proof.js';
import { historySentencesOf } from '../../../consensus/proofs/history/conclusion.js';
import { SYSTEM_FILE } from '../../../consensus/proofs/log/pair-files.js';
import { say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { CliError, EXIT } from '../../../../cli/exit.js';
import { filesBelow, isFolder, readInputParts } from '../../../../cli/files/files.js';
import { count, plural, wrapped } from '../../../../cli/output/format.js';
import { widthOf, type Terminal } from '../../../../cli/output/terminal.js';
import { authorsOf, showAuthors, type Author } from '../../../../cli/commands/verify/authors.js';
import { mayHideRecordsAt, openHistory, type HistorySource } from './history-files.js';
import type { VerifyOptions } from '../../../../cli/commands/verify/options.js';
import { framedByList } from './tlog-proof.js';

export interface CheckedHistory extends Enclosures {
  readonly proof: HistorySummary;
  readonly ignored: readonly string[];
  /** The files that are not checked, but get no warning. */
  readonly skipped: readonly string[];
  readonly authors: Author[] | undefined;
  /** Warnings about an enclosed list. Those about --members are printed when that file is read. */
  readonly listNotes: readonly string[];
  readonly disclosed: Disclosed;
}

export interface JudgedHistory extends CheckedHistory {
  readonly verdict: HistoryVerdict;
}

/** @throws ProofError */
export function withVerdict(checked: CheckedHistory, options: VerifyOptions): JudgedHistory {
  const { proof, disclosed } = checked;
  return {
    ...checked,
    verdict: judgeHistory(proof, disclosed, checked, { ...options, nowSeconds: Date.now() / 1000 }),
  };
}

/** @throws ProofError, CliError (usage, partial) */
export async function verifyHistory(path: string, options: VerifyOptions, terminal: Terminal): Promise<void> {
  const { stdout } = terminal;
  const checked = await (options.private === undefined
    ? checkHistory(path, options)
    : checkDisclosed(path, options.private, options, terminal));
  const judged = withVerdict(checked, options);
  await stdout.write(options.json ? `${JSON.stringify(historyView(judged))}\n` : showHistory(judged, widthOf(stdout)));
  if (judged.verdict.result !== 'failed') return;
  const { records, disclosed } = checked.disclosed;
  throw new CliError(
    `${count(records - disclosed)} of ${plural(records, 'private record')} not disclosed`,
    EXIT.partial,
  );
}

async function checkDisclosed(
  path: string,
  files: readonly string[],
  options: VerifyOptions,
  terminal: Terminal,
): Promise<CheckedHistory> {
  const disclosure = new Disclosure();
  const checked = await checkHistory(path, options, disclosure);
  for (const file of files) {
    disclosure.startFile();
    const reader = new DisclosureReader(file === '-' ? 'standard input' : file, (record) => disclosure.accept(record));
    const input = { path: file, stdin: terminal.stdin, what: 'the disclosure', maxBytes: Infinity };
    await readInputParts(input, (chunk) => reader.push(chunk));
    reader.end();
  }
  return { ...checked, disclosed: disclosure.result };
}

/** @throws ProofError, CliError (usage) */
export async function checkHistory(
  path: string,
  options: VerifyOptions,
  disclosure?: Disclosure,
): Promise<CheckedHistory> {
  const { list, need, network, fingerprint, data, tip, headers } = options;
  if ((data ?? tip ?? headers) !== undefined) {
    throw new CliError('a history takes none of --data, --tip and --headers', EXIT.usage);
  }
  const source = openHistory(path);
  const members = list?.bytes ?? (await enclosedList(source, fingerprint));
  const check = new HistoryCheck({ members, need, network, fingerprint });
  let authors: Author[] | undefined;
  let records = 0;
  for (const names of partsIn(source.names)) {
    const { entries, signers } = check.add(await readPart(source, names));
    authors = authorsOf(entries, signers, options, authors);
    records += countPrivate(entries);
    disclosure?.expect(entries);
  }
  const proof = check.finish();
  const listNotes = list === undefined ? proof.listWarnings : [];
  const given = [...(options.private ?? []), ...(options.listPaths ?? [])].map((file) => resolve(file));
  const ignored = source.ignored.filter((name) => !isCoveredBy(given, resolve(path, name)));
  const harmless = new Set(ignored.filter((name) => isHarmless(path, name)));
  const unchecked = ignored.filter((name) => !harmless.has(name));
  const ours = source.findOurs(given).filter((name) => unchecked.includes(name));
  const skipped = [...source.harmless, ...harmless];
  if (source.names.includes(ENCLOSED_LIST_FILE) && !given.includes(resolve(path, ENCLOSED_LIST_FILE))) {
    const enclosed = await source.read(ENCLOSED_LIST_FILE).catch(() => undefined);
    if (enclosed !== undefined && hasRecords(enclosed)) ours.push(ENCLOSED_LIST_FILE);
    if (mayHideRecords(enclosed)) unchecked.push(ENCLOSED_LIST_FILE);
    else if (Buffer.compare(enclosed!, members) !== 0) skipped.push(ENCLOSED_LIST_FILE);
  }
  return { proof, ignored, unchecked, ours, skipped, authors, listNotes, disclosed: { records, disclosed: 0 } };
}

/** A zip lists its harmless files apart. */
function isHarmless(path: string, name: string): boolean {
  return isFolder(path) && (SYSTEM_FILE.test(name) || name === 'verify.html') && !mayHideRecordsAt(resolve(path, name));
}

/** Reports whether a file, or everything in a subfolder, is among the files that the options name. */
function isCoveredBy(given: readonly string[], path: string): boolean {
  const files = given.some((file) => file.startsWith(path + sep)) ? filesBelow(path) : [path];
  return files.every((file) => given.includes(file));
}

function enclosedList({ names, read }: HistorySource, fingerprint: string | undefined): Promise<Uint8Array> {
  if (!names.includes(ENCLOSED_LIST_FILE)) throw new CliError('a history needs --members members.txt', EXIT.usage);
  if (fingerprint === undefined) throw unconfirmedList();
  return read(ENCLOSED_LIST_FILE);
}

export function unconfirmedList(): CliError {
  return new CliError(
    'the member list that came with the proof could be forged: ask the members, not the sender, for its fingerprint and give it with --fingerprint, or give your own list with --members',
    EXIT.usage,
  );
}

async function readPart({ read }: HistorySource, names: PartNames): Promise<HistoryFiles> {
  const signatures = [];
  for (const name of names.signatures) signatures.push({ name, bytes: await read(name) });
  return { label: names.label, statement: await read(names.statement), history: await read(names.history), signatures };
}

export function historyView(judged: JudgedHistory): object {
  const { proof, ignored, unchecked, skipped, authors, disclosed, verdict } = judged;
  const proven = historySentencesOf(proof, verdict).map(textOf);
  const warnings = verdict.warnings.map(textOf);
  const isRelevant = disclosed.records > 0 || disclosed.missing !== undefined;
  const privateRecords = isRelevant ? { complete: disclosed.disclosed === disclosed.records, ...disclosed } : undefined;
  const notChecked = [...unchecked, ...skipped];
  return {
    holds: verdict.result !== 'failed',
    form: 'history',
    ...proof,
    proven,
    warnings,
    ignored,
    notChecked,
    authors,
    private: privateRecords,
  };
}

export function showHistory(judged: JudgedHistory, width: number): string {
  const { proof, skipped, authors, listNotes, verdict } = judged;
  const { warnings, findings, limits } = verdict;
  const [headline, ...details] = findings;
  // A sentence can quote a history key, which is untrusted text. Indent continuation lines, so that such text cannot
  // imitate a paragraph of the result.
  const item = (sentence: Sentence): string => wrapped(textOf(sentence), width - 2).replaceAll(/\n(?!$)/g, '\n  ');
  const notes = skipped.length === 0 ? [] : [say`Not needed, and not checked: ${listOfFiles(skipped)}.`];
  const parts = [warnings, [headline], details, limits, notes, listNotes.map((note) => [note])].map((part) =>
    part.map(item).join(''),
  );
  return framedByList(proof, parts, 'Keys that signed', width) + showAuthors(authors);
}
