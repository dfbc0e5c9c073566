// Checks the zip or folder that `minichain history --prove` wrote.
import { resolve } from 'node:path';
import {
  Disclosure,
  DisclosureReader,
  countPrivate,
  judgeHistory,
  listOfFiles,
  mayHideRecords,
  type Disclosed,
  type HistoryVerdict,
} from '../../../common/records/disclosure.js';
import { ENCLOSED_LIST_FILE, partsIn, type PartNames } from '../../../consensus/proofs/history/folder.js';
import {
  HistoryCheck,
  type HistoryFiles,
  type HistorySummary,
} from '../../../consensus/proofs/history/history-proof.js';
import { historySentencesOf } from '../../../consensus/proofs/history/conclusion.js';
import { say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { readInputParts } from '../../../../cli/kit/files/files.js';
import { count, plural, wrapped } from '../../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../../cli/kit/output/terminal.js';
import { authorsOf, showAuthors, type Author } from '../../../../cli/kit/verify/authors.js';
import { openHistory, type HistorySource } from './history-files.js';
import type { VerifyOptions } from '../../../../cli/kit/verify/options.js';
import { framedByList } from './tlog-proof.js';

export interface CheckedHistory {
  readonly proof: HistorySummary;
  /** The files that fail the history, because no check covers them. */
  readonly unchecked: readonly string[];
  /** The files that are not checked, and need no proof. */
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
  const { proof, disclosed, unchecked } = checked;
  return {
    ...checked,
    verdict: judgeHistory(proof, disclosed, unchecked, { ...options, nowSeconds: Date.now() / 1000 }),
  };
}

/**
 * @param scope `own-files` if the user named files of the history, and not the folder that they are in.
 * @throws ProofError, CliError (usage, partial)
 */
export async function verifyHistory(
  path: string,
  scope: 'all' | 'own-files',
  options: VerifyOptions,
  terminal: Terminal,
): Promise<void> {
  const { stdout } = terminal;
  const checked = await (options.private === undefined
    ? checkHistory(path, options)
    : checkDisclosed(path, options.private, options, terminal));
  const { unchecked, skipped } = checked;
  const judged = withVerdict(
    scope === 'all' ? checked : { ...checked, unchecked: [], skipped: [...unchecked, ...skipped] },
    options,
  );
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
  const given = new Set([...(options.private ?? []), ...(options.listPaths ?? [])].map((file) => resolve(file)));
  const isLeft = (name: string): boolean => !given.has(resolve(path, name));
  const unchecked = source.ignored.filter(isLeft);
  const skipped = source.harmless.filter(isLeft);
  if (source.names.includes(ENCLOSED_LIST_FILE) && isLeft(ENCLOSED_LIST_FILE)) {
    const enclosed = await source.read(ENCLOSED_LIST_FILE).catch(() => undefined);
    if (mayHideRecords(enclosed)) unchecked.push(ENCLOSED_LIST_FILE);
    else if (Buffer.compare(enclosed!, members) !== 0) skipped.push(ENCLOSED_LIST_FILE);
  }
  return { proof, unchecked, skipped, authors, listNotes, disclosed: { records, disclosed: 0 } };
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
  const { proof, skipped, authors, disclosed, verdict } = judged;
  const proven = historySentencesOf(proof, verdict).map(textOf);
  const warnings = verdict.warnings.map(textOf);
  const isRelevant = disclosed.records > 0 || disclosed.missing !== undefined;
  const privateRecords = isRelevant ? { complete: disclosed.disclosed === disclosed.records, ...disclosed } : undefined;
  return {
    holds: verdict.result !== 'failed',
    form: 'history',
    ...proof,
    proven,
    warnings,
    notChecked: skipped,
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
  const notes = skipped.length === 0 ? [] : [say`Not part of the proof, and not checked: ${listOfFiles(skipped)}.`];
  const parts = [warnings, [headline], details, limits, notes, listNotes.map((note) => [note])].map((part) =>
    part.map(item).join(''),
  );
  return framedByList(proof, parts, 'Keys that signed', width) + showAuthors(authors);
}
