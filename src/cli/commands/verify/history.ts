// Checks the folder that `minichain history --prove` wrote.
import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  HISTORY_FILE,
  MAX_HISTORY_FILE_BYTES,
  STATEMENT_FILE,
  isHistoryFolder,
  isPartOfHistory,
  isSignatureName,
} from '../../../consensus/proofs/history/folder.js';
import {
  checkHistoryProof,
  type HistoryFiles,
  type HistoryProven,
} from '../../../consensus/proofs/history/history-proof.js';
import { historySentencesOf, historyVerdictOf } from '../../../consensus/proofs/history/verdict.js';
import { rejectWeak } from '../../../consensus/proofs/log/audit.js';
import { listOf, say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { TLOG_SUFFIX } from '../../../consensus/proofs/log/tlog-proof.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../../exit.js';
import { isFile, isFolder, readInput } from '../../files/files.js';
import { wrapped } from '../../output/format.js';
import { widthOf, type Terminal } from '../../output/terminal.js';
import { authorsOf, showAuthors } from './authors.js';
import type { VerifyOptions } from './options.js';
import { framedByList } from './tlog-proof.js';

/**
 * @returns the folder that `history --prove` wrote, if `paths` name that folder or files in it. Otherwise returns
 * undefined.
 * @throws CliError (usage) if `paths` name such a folder and also something else.
 */
export function historyFolderOf(paths: readonly string[]): string | undefined {
  const folders = new Set(paths.map(folderAt));
  const [folder] = folders;
  if (folders.size === 1) return folder;
  throw new CliError('a history must be checked separately: name only its folder', EXIT.usage);
}

function folderAt(path: string): string | undefined {
  if (isFolder(path)) return isHistoryFolder(namesIn(path)) ? resolve(path) : undefined;
  if (!isFile(path) || !isPartOfHistory(basename(path)) || isFile(`${path}${TLOG_SUFFIX}`)) return undefined;
  const parts = namesIn(dirname(path)).filter(isPartOfHistory);
  // Require several of a history's files in the folder. A lone file with one of their names may be a different kind of
  // proof.
  return parts.length > 1 && isHistoryFolder(parts) ? resolve(dirname(path)) : undefined;
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** @throws ProofError, CliError (usage) */
export async function verifyHistory(folder: string, options: VerifyOptions, { stdout }: Terminal): Promise<void> {
  const { list, need, network, fingerprint, data, tip, headers } = options;
  if (list === undefined || (data ?? tip ?? headers) !== undefined) {
    throw new CliError('a history needs --members members.txt, and none of --data, --tip and --headers', EXIT.usage);
  }
  const names = namesIn(folder);
  const proof = checkHistoryProof(await readFolder(folder, names), { members: list.bytes, need, network, fingerprint });
  if (options.strict) rejectWeak(proof);
  const ignored = names.filter((name) => !isPartOfHistory(name));
  const authors = authorsOf(proof.entries, proof.network.genesis, options);
  stdout.write(
    options.json
      ? `${JSON.stringify({ ...viewOf(proof, ignored), authors })}\n`
      : show(proof, ignored, widthOf(stdout)) + showAuthors(authors),
  );
}

async function readFolder(folder: string, names: readonly string[]): Promise<HistoryFiles> {
  const read = (name: string): Promise<Buffer> => {
    const path = join(folder, name);
    if (!isFile(path)) throw new ProofError('format', `the folder has no file ${textOf([{ name }])}`);
    return readInput({ path, what: 'the proof', maxBytes: MAX_HISTORY_FILE_BYTES });
  };
  const signatures = [];
  for (const name of names.filter(isSignatureName)) signatures.push({ name, bytes: await read(name) });
  return { statement: await read(STATEMENT_FILE), history: await read(HISTORY_FILE), signatures };
}

function viewOf(proof: HistoryProven, ignored: readonly string[]): object {
  const now = Date.now() / 1000;
  const proven = historySentencesOf(proof, now).map(textOf);
  const warnings = historyVerdictOf(proof, now).warnings.map(textOf);
  // Omit the entries, because they are already in history.jsonl.
  return { holds: true, form: 'history', ...proof, entries: undefined, proven, warnings, ignored };
}

function show(proof: HistoryProven, ignored: readonly string[], width: number): string {
  const { warnings, findings, limits } = historyVerdictOf(proof, Date.now() / 1000);
  const [headline, ...details] = findings;
  const others =
    ignored.length === 0 ? [] : [say`Not part of the proof: ${listOf(ignored.map((name) => [{ name }]))}.`];
  // A sentence can quote a history key, which is untrusted text. Indent continuation lines, so that such text cannot
  // imitate a paragraph of the result.
  const item = (sentence: Sentence): string => wrapped(textOf(sentence), width - 2).replaceAll(/\n(?!$)/g, '\n  ');
  const parts = [warnings, [headline], details, limits, others].map((part) => part.map(item).join(''));
  return framedByList(proof, parts, 'Keys that signed', width);
}
