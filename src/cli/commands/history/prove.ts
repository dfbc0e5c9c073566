// `minichain history --prove`: asks one node for a complete history, and writes it with the members' signatures.
import type { HistoryProof } from '../../../client/answers.js';
import { verifyHistoryProof } from '../../../client/verify.js';
import type { HistoryQuery } from '../../../consensus/history/query.js';
import { filesOfProof } from '../../../consensus/proofs/history/folder.js';
import type { HistoryProven } from '../../../consensus/proofs/history/history-proof.js';
import { historyVerdictOf } from '../../../consensus/proofs/history/verdict.js';
import { listOf, say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { signersOf } from '../../../consensus/proofs/log/verdict.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { NodeClient } from '../../ask/node-client.js';
import { CliError, EXIT } from '../../exit.js';
import { checkNewFolder, writeNewFolder } from '../../files/new-folder.js';
import { printable, wrapped } from '../../output/format.js';
import { widthOf, type Terminal } from '../../output/terminal.js';

export interface ProveOptions {
  readonly json?: boolean | undefined;
  /** Timeout in seconds. */
  readonly timeout?: number | undefined;
}

/** @throws CliError, in which case the folder is unchanged. */
export async function proveHistory(
  client: NodeClient,
  query: HistoryQuery,
  folder: string,
  { stdout, stderr }: Terminal,
  { json, timeout }: ProveOptions,
): Promise<void> {
  checkNewFolder(folder);
  stderr.write(
    wrapped(
      'Asking the members. The query becomes a permanent entry that every reader of the log can see.',
      widthOf(stderr),
    ),
  );
  const proof = await client.call((api) =>
    api.proveHistory(query, timeout === undefined ? {} : { timeoutMs: timeout * 1_000 }),
  );
  const proven = checkResponse(proof, await client.call((api) => api.memberExport()));
  const files = filesOfProof(proof);
  writeNewFolder(folder, files);

  const { id, dissenters, missing } = proof;
  if (dissenters.length > 0) {
    const warning = say`Warning: ${namesOf(dissenters)} signed a different history. A member that disagrees should run \`minichain reindex\`.`;
    stderr.write(wrapped(textOf(warning), widthOf(stderr)));
  }
  const { count, before, sha256 } = proven;
  const signed = proven.signed.map(({ name }) => name);
  const view = { folder, files: [...files.keys()], id, query, count, before, sha256, signed, dissenters, missing };
  stdout.write(json ? `${JSON.stringify(view)}\n` : show(proven, missing, folder, widthOf(stdout)));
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

function show(proven: HistoryProven, missing: readonly string[], folder: string, width: number): string {
  const { warnings, findings } = historyVerdictOf(proven, Date.now() / 1000);
  const sentences = [
    ...warnings,
    findings[0],
    say`${signersOf(proven)} signed this.`,
    ...(missing.length === 0 ? [] : [say`No signature had arrived from ${namesOf(missing)}; a quorum is enough.`]),
    say`Wrote ${{ name: folder }}. An auditor checks it with verify.html or \`minichain verify\`, and the list from \`minichain member export\`.`,
  ];
  return sentences.map((sentence) => wrapped(textOf(sentence), width)).join('');
}

function namesOf(names: readonly string[]): Sentence {
  return listOf(names.map((name) => [{ name }]));
}
