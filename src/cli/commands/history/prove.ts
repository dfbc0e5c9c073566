// `minichain history --prove`: asks one node for a complete history, and writes it with the members' signatures.
import type { HistoryProof } from '../../../client/answers.js';
import { verifyHistoryProof } from '../../../client/verify.js';
import { historyZip } from '../../../client/zip/write-history.js';
import type { HistoryQuery } from '../../../consensus/history/query.js';
import { ENCLOSED_LIST_FILE, filesOfProof, isZipName } from '../../../consensus/proofs/history/folder.js';
import type { HistoryProven } from '../../../consensus/proofs/history/history-proof.js';
import { historyVerdictOf } from '../../../consensus/proofs/history/verdict.js';
import { listOf, say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { signersOf } from '../../../consensus/proofs/log/verdict.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { NodeClient } from '../../ask/node-client.js';
import { CliError, EXIT } from '../../exit.js';
import { checkNewFile, writeNewFile } from '../../files/new-file.js';
import { checkNewFolder, writeNewFolder } from '../../files/new-folder.js';
import { printable, wrapped } from '../../output/format.js';
import { widthOf, type Terminal } from '../../output/terminal.js';

export interface ProveOptions {
  readonly json?: boolean | undefined;
  /** Timeout in seconds. */
  readonly timeout?: number | undefined;
}

/** @throws CliError, in which case nothing is written. */
export async function proveHistory(
  client: NodeClient,
  query: HistoryQuery,
  path: string,
  { stdout, stderr }: Terminal,
  { json, timeout }: ProveOptions,
): Promise<void> {
  if (isZipName(path)) checkNewFile(path);
  else checkNewFolder(path);
  stderr.write(
    wrapped(
      'Asking the members. The query becomes a permanent entry that every reader of the log can see.',
      widthOf(stderr),
    ),
  );
  const proof = await client.call((api) =>
    api.proveHistory(query, timeout === undefined ? {} : { timeoutMs: timeout * 1_000 }),
  );
  const members = await client.call((api) => api.memberExport());
  const proven = checkResponse(proof, members);
  const written = write(path, proof, members);

  const { id, dissenters, missing } = proof;
  if (dissenters.length > 0) {
    const warning = say`Warning: ${namesOf(dissenters)} signed a different history. A member that disagrees should run \`minichain reindex\`.`;
    stderr.write(wrapped(textOf(warning), widthOf(stderr)));
  }
  const { count, before, sha256 } = proven;
  const signed = proven.signed.map(({ name }) => name);
  const view = { ...written, id, query, count, before, sha256, signed, dissenters, missing };
  stdout.write(json ? `${JSON.stringify(view)}\n` : show(proven, missing, path, widthOf(stdout)));
}

/**
 * Verifies the proof against the member list that the same node supplied. This catches a faulty response, but not a
 * dishonest node. The auditor later verifies the proof against a list that the members have confirmed.
 */
function checkResponse(proof: HistoryProof, members: string): HistoryProven {
  try {
    return verifyHistoryProof(proof, members);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(
      `the node returned an invalid proof: ${printable(error.message)}; ask another member`,
      EXIT.failed,
    );
  }
}

/** @returns the fields of --json that describe the output. */
function write(path: string, proof: HistoryProof, members: string): object {
  const files = filesOfProof(proof);
  if (isZipName(path)) {
    writeNewFile(path, historyZip(proof, members));
    return { zip: path, files: [...files.keys(), ENCLOSED_LIST_FILE] };
  }
  writeNewFolder(path, files);
  return { folder: path, files: [...files.keys()] };
}

function show(proven: HistoryProven, missing: readonly string[], path: string, width: number): string {
  const { warnings, findings } = historyVerdictOf(proven, Date.now() / 1000);
  const needed = isZipName(path)
    ? "the member list's fingerprint, which the members must confirm separately"
    : 'the list from `minichain member export`';
  const sentences = [
    ...warnings,
    findings[0],
    say`${signersOf(proven)} signed this.`,
    ...(missing.length === 0 ? [] : [say`No signature had arrived from ${namesOf(missing)}; a quorum is enough.`]),
    say`Wrote ${{ name: path }}. An auditor checks it with verify.html or \`minichain verify\`, and ${needed}.`,
  ];
  return sentences.map((sentence) => wrapped(textOf(sentence), width)).join('');
}

function namesOf(names: readonly string[]): Sentence {
  return listOf(names.map((name) => [{ name }]));
}
