// Finds the member list and the histories among the files, and pairs the remaining documents with their proofs.
import { decodeSignerText, readSigners } from '../../../consensus/proofs/allowed-signers.js';
import { needsNoProof } from '../../common/records/disclosure.js';
import { historyFoldersIn } from '../../consensus/proofs/history/among-documents.js';
import { ENCLOSED_LIST_FILE, isPartOfHistory } from '../../consensus/proofs/history/folder.js';
import {
  isProof,
  pairFiles,
  type GivenFile,
  type IgnoredFile,
  type Pair,
} from '../../consensus/proofs/log/pair-files.js';
import { TLOG_SUFFIX } from '../../consensus/proofs/log/tlog-proof.js';
import { unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { nameOf } from './read-files.js';

export interface Sorted {
  /** Files that could be the member list. Files with identical contents count as one. */
  readonly candidates: readonly GivenFile[];
  /** The member list. Undefined if there is no candidate, or if the auditor has not yet chosen among several. */
  readonly list: GivenFile | undefined;
  /** The files of each history, by folder. */
  readonly histories: ReadonlyMap<string, readonly GivenFile[]>;
  readonly pairs: readonly Pair[];
  readonly ignored: readonly IgnoredFile[];
}

/**
 * Classifies the files. A file that has a proof is always checked against that proof, even if it looks like a member
 * list.
 * @param chosen the path of the member list that the auditor selected.
 */
export function sortFiles(files: readonly GivenFile[], chosen: string | undefined): Sorted {
  const { pairs } = pairFiles(files);
  const histories = historyFoldersIn(pairs);
  const inHistories = new Set([...histories.values()].flat());
  const lists = files.filter(looksLikeList);
  const unproven = lists.filter((file) => pairs.some(({ document, proof }) => document === file && !proof));
  const own = unproven.filter((file) => !isEnclosedList(file));
  const preferred = [own, unproven].find((group) => group.length > 0) ?? lists;
  const contents = preferred.map((file) => [file.sha256.toString('hex'), file] as const);
  const candidates = [...new Map(contents).values()];
  const list = candidates.length === 1 ? candidates[0] : candidates.find(({ path }) => path === chosen);
  const isOnlyList = (file: GivenFile): boolean =>
    list?.sha256.equals(file.sha256) === true && !files.some(({ path }) => path === `${file.path}${TLOG_SUFFIX}`);
  // Pair the files again without the member list, so that it is not mistaken for the missing document of a proof.
  const rest = pairFiles(
    files.filter((file) => !isOnlyList(file) && !inHistories.has(file)),
    ({ path, bytes }) => (histories.size > 0 && needsNoProof(path, bytes) ? 'not needed' : undefined),
  );
  const unusedLists = [...inHistories]
    .filter((file) => isEnclosedList(file) && file !== list)
    .map(({ path }) => ({ path, reason: 'another list is used' }));
  return { candidates, list, histories, pairs: rest.pairs, ignored: [...rest.ignored, ...unusedLists] };
}

/** Keeps only a document's hash, so that memory does not grow with the size of the documents. */
export function withoutDocumentContent(file: GivenFile): GivenFile {
  const isNeeded =
    needsNoProof(file.path, file.bytes) || isProof(file) || isPartOfHistory(nameOf(file)) || looksLikeList(file);
  return isNeeded ? file : { ...file, bytes: undefined };
}

/** A list that came with a proof is used only if the auditor adds no other. */
function isEnclosedList(file: GivenFile): boolean {
  return nameOf(file) === ENCLOSED_LIST_FILE;
}

/** A corrupt members.txt also counts as a list, so that the check can report what is wrong with it. */
function looksLikeList({ path, bytes }: GivenFile): boolean {
  if (bytes === undefined) return false;
  if (/(^|\/)members\.txt$/i.test(path)) return true;
  if (decodeSignerText(bytes.subarray(0, 100)).startsWith('#| minichain members:')) return true;
  return unlessInvalid(() => readSigners(bytes))?.some(({ fingerprint }) => fingerprint !== undefined) === true;
}
