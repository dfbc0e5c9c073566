// Checks the zip or folder that `minichain history --prove` wrote.
import { ENCLOSED_LIST_FILE, partsIn, type PartNames } from '../../../consensus/proofs/history/folder.js';
import {
  HistoryCheck,
  type HistoryFiles,
  type HistorySummary,
} from '../../../consensus/proofs/history/history-proof.js';
import { historySentencesOf, historyVerdictOf } from '../../../consensus/proofs/history/verdict.js';
import { rejectWeak } from '../../../consensus/proofs/log/audit.js';
import { listOf, say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { CliError, EXIT } from '../../exit.js';
import { wrapped } from '../../output/format.js';
import { widthOf, type Terminal } from '../../output/terminal.js';
import { authorsOf, showAuthors, type Author } from './authors.js';
import { openHistory, type HistorySource } from './history-files.js';
import type { VerifyOptions } from './options.js';
import { framedByList } from './tlog-proof.js';

export interface CheckedHistory {
  readonly proof: HistorySummary;
  readonly ignored: readonly string[];
  readonly authors: Author[] | undefined;
  /** Warnings about an enclosed list. Those about --members are printed when that file is read. */
  readonly listNotes: readonly string[];
}

/** @throws ProofError, CliError (usage) */
export async function verifyHistory(path: string, options: VerifyOptions, { stdout }: Terminal): Promise<void> {
  const checked = await checkHistory(path, options);
  stdout.write(options.json ? `${JSON.stringify(historyView(checked))}\n` : showHistory(checked, widthOf(stdout)));
}

/** @throws ProofError, CliError (usage) */
export async function checkHistory(path: string, options: VerifyOptions): Promise<CheckedHistory> {
  const { list, need, network, fingerprint, data, tip, headers } = options;
  if ((data ?? tip ?? headers) !== undefined) {
    throw new CliError('a history takes none of --data, --tip and --headers', EXIT.usage);
  }
  const source = openHistory(path);
  const members = list?.bytes ?? (await enclosedList(source, fingerprint));
  const check = new HistoryCheck({ members, need, network, fingerprint });
  let authors: Author[] | undefined;
  for (const names of partsIn(source.names)) {
    const { entries, signers } = check.add(await readPart(source, names));
    authors = authorsOf(entries, signers, options, authors);
  }
  const proof = check.finish();
  if (options.strict) rejectWeak(proof);
  return { proof, ignored: source.ignored, authors, listNotes: list === undefined ? proof.listWarnings : [] };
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

export function historyView({ proof, ignored, authors }: CheckedHistory): object {
  const now = Date.now() / 1000;
  const proven = historySentencesOf(proof, now).map(textOf);
  const warnings = historyVerdictOf(proof, now).warnings.map(textOf);
  return { holds: true, form: 'history', ...proof, proven, warnings, ignored, authors };
}

export function showHistory({ proof, ignored, authors, listNotes }: CheckedHistory, width: number): string {
  const { warnings, findings, limits } = historyVerdictOf(proof, Date.now() / 1000);
  const [headline, ...details] = findings;
  const others =
    ignored.length === 0
      ? []
      : [say`Not checked, because not part of this history: ${listOf(ignored.map((name) => [{ name }]))}.`];
  // A sentence can quote a history key, which is untrusted text. Indent continuation lines, so that such text cannot
  // imitate a paragraph of the result.
  const item = (sentence: Sentence): string => wrapped(textOf(sentence), width - 2).replaceAll(/\n(?!$)/g, '\n  ');
  const parts = [warnings, [headline], details, limits, others, listNotes.map((note) => [note])].map((part) =>
    part.map(item).join(''),
  );
  return framedByList(proof, parts, 'Keys that signed', width) + showAuthors(authors);
}
