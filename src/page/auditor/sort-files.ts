// Finds the member list among the files, and pairs the others.
import { decodeSignerText, readSigners } from '../../consensus/proofs/allowed-signers.js';
import { pairFiles, type GivenFile, type IgnoredFile, type Pair } from '../../consensus/proofs/log/pair-files.js';
import { TLOG_SUFFIX } from '../../consensus/proofs/log/tlog-proof.js';
import { unlessRefused } from '../../consensus/proofs/proof-error.js';

export interface Sorted {
  /** Files that could be the member list, with different contents. */
  readonly candidates: readonly GivenFile[];
  /** undefined while there is no candidate, or the auditor has not chosen among several. */
  readonly list: GivenFile | undefined;
  readonly pairs: readonly Pair[];
  readonly ignored: readonly IgnoredFile[];
}

/** A file that has a proof is always compared with it, even if it looks like a list. @param chosen the path of the list. */
export function sortFiles(files: readonly GivenFile[], chosen: string | undefined): Sorted {
  const { pairs, ignored } = pairFiles(files);
  const lists = files.filter(looksLikeList);
  const unproven = lists.filter((file) => pairs.some(({ document, proof }) => document === file && !proof));
  const contents = (unproven.length > 0 ? unproven : lists).map((file) => [file.sha256.toString('hex'), file] as const);
  const candidates = [...new Map(contents).values()];
  const list = candidates.length === 1 ? candidates[0] : candidates.find(({ path }) => path === chosen);
  const isOnlyList = (file: GivenFile): boolean =>
    list?.sha256.equals(file.sha256) === true && !files.some(({ path }) => path === `${file.path}${TLOG_SUFFIX}`);
  // Paired again, since the list must not pass for the document of a proof that has none.
  const rest = list === undefined ? { pairs, ignored } : pairFiles(files.filter((file) => !isOnlyList(file)));
  return { candidates, list, ...rest };
}

/** A damaged members.txt counts too, so that the check can say what is wrong with it. */
function looksLikeList({ path, bytes }: GivenFile): boolean {
  if (bytes === undefined) return false;
  if (/(^|\/)members\.txt$/i.test(path)) return true;
  if (decodeSignerText(bytes.subarray(0, 100)).startsWith('#| minichain members:')) return true;
  return unlessRefused(() => readSigners(bytes))?.some(({ fingerprint }) => fingerprint !== undefined) === true;
}
