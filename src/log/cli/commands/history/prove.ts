// `minichain history --prove`: asks one node for a complete history, and writes it with the members' signatures.
import type { HistoryProof } from '../../../../client/answers.js';
import type { MinichainClient } from '../../../../client/minichain-client.js';
import { sharedLimit } from '../../../../client/http/retry.js';
import { historyFilesOf } from '../../../../client/proofs/verify.js';
import { HistoryZip } from '../../../client/zip/write-history.js';
import type { HistoryQuery } from '../../../consensus/history/query.js';
import { ENCLOSED_LIST_FILE, filesOfProof, isZipName } from '../../../consensus/proofs/history/folder.js';
import { HistoryCheck, type HistorySummary } from '../../../consensus/proofs/history/history-proof.js';
import { historyConclusionOf, whoSigned } from '../../../consensus/proofs/history/conclusion.js';
import { listOf, say, textOf, type Sentence } from '../../../consensus/proofs/log/sentence.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import type { NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { checkNewFile, writeNewFile } from '../../../../cli/kit/files/new-file.js';
import { checkNewFolder, writeNewFolder, type AddFile } from '../../files/new-folder.js';
import { printable, wrapped } from '../../../../cli/kit/output/format.js';
import { widthOf, type Output, type Terminal } from '../../../../cli/kit/output/terminal.js';

export interface ProveOptions {
  readonly json?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
}

interface Download {
  readonly proven: HistorySummary;
  readonly members: string;
  readonly files: readonly string[];
  /** Members that signed a different statement for any part. */
  readonly dissenters: readonly string[];
  /** Members whose signature any part lacks. */
  readonly missing: readonly string[];
}

/** @throws CliError, in which case nothing is written. */
export async function proveHistory(
  client: NodeClient,
  query: HistoryQuery,
  path: string,
  { stdout, stderr }: Terminal,
  { json, timeoutMs }: ProveOptions,
): Promise<void> {
  const isZip = isZipName(path);
  await (isZip ? checkNewFile(path) : checkNewFolder(path));
  stderr.write(
    wrapped(
      'Asking the members. The query becomes a permanent entry that every reader of the log can see.',
      widthOf(stderr),
    ),
  );
  const fill = (add: AddFile): Promise<Download> => client.call((api) => download(api, query, timeoutMs, add, stderr));
  const { proven, files, dissenters, missing } = await (isZip ? writeZip(path, fill) : writeNewFolder(path, fill));

  if (dissenters.length > 0) {
    const warning = say`Warning: ${namesOf(dissenters)} signed a different history. A member that disagrees should run \`minichain reindex\`.`;
    stderr.write(wrapped(textOf(warning), widthOf(stderr)));
  }
  const { requestId: id, count, parts, before, sha256 } = proven;
  const written = isZip ? { zip: path, files: [...files, ENCLOSED_LIST_FILE] } : { folder: path, files };
  const signed = proven.signed.map(({ name }) => name);
  const view = { ...written, id, query, count, parts, before, sha256, signed, dissenters, missing };
  stdout.write(json ? `${JSON.stringify(view)}\n` : show(proven, missing, path, widthOf(stdout)));
}

/**
 * Verifies and saves one part at a time. The member list comes from the same node, so this catches a faulty response,
 * but not a dishonest node. The auditor later verifies the proof against a list that the members have confirmed.
 */
async function download(
  api: MinichainClient,
  query: HistoryQuery,
  timeoutMs: number | undefined,
  add: AddFile,
  stderr: Output,
): Promise<Download> {
  const files: string[] = [];
  const dissenters = new Set<string>();
  const missing = new Set<string>();
  let members: string | undefined;
  let check: HistoryCheck | undefined;
  let number = 0;
  const options = timeoutMs === undefined ? {} : { timeoutMs };
  const limit = sharedLimit(options);
  for await (const part of api.proveHistoryInParts(query, options)) {
    // A list that was fetched before the first part might lack the version that signed.
    members ??= await api.memberExport(limit());
    check ??= new HistoryCheck({ members });
    checkResponse(check, part);
    for (const [name, text] of filesOfProof(part, ++number)) {
      add(name, text);
      files.push(name);
    }
    for (const name of part.dissenters) dissenters.add(name);
    for (const name of part.missing) missing.add(name);
    if (part.next) stderr.write(`Part ${number} is signed; asking for the next.\n`);
  }
  if (members === undefined || check === undefined) throw new Error('a proof has at least one part');
  return { proven: check.finish(), members, files, dissenters: [...dissenters], missing: [...missing] };
}

function checkResponse(check: HistoryCheck, part: HistoryProof): void {
  try {
    check.add(historyFilesOf(part));
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(
      `the node returned an invalid proof: ${printable(error.message)}; ask another member`,
      EXIT.failed,
    );
  }
}

async function writeZip(path: string, fill: (add: AddFile) => Promise<Download>): Promise<Download> {
  try {
    return await writeNewFile(path, async (append) => {
      const zip = new HistoryZip(append);
      const downloaded = await fill((name, text) => zip.add(name, text));
      zip.end(downloaded.members);
      return downloaded;
    });
  } catch (error) {
    throw error instanceof ProofError ? new CliError(error.message, EXIT.failed) : error;
  }
}

function show(proven: HistorySummary, missing: readonly string[], path: string, width: number): string {
  const { warnings, findings } = historyConclusionOf(proven, Date.now() / 1000);
  const needed = isZipName(path)
    ? "the member list's fingerprint, which the members must confirm separately"
    : 'the list from `minichain member export`';
  const sentences = [
    ...warnings,
    findings[0],
    whoSigned(proven),
    ...(missing.length === 0
      ? []
      : [
          say`No signature had arrived from ${namesOf(missing)}${proven.parts > 1 ? ' for at least one part' : ''}; a quorum is enough.`,
        ]),
    say`Wrote ${{ name: path }}. An auditor checks it with verify.html or \`minichain verify\`, and ${needed}.`,
  ];
  return sentences.map((sentence) => wrapped(textOf(sentence), width)).join('');
}

function namesOf(names: readonly string[]): Sentence {
  return listOf(names.map((name) => [{ name }]));
}
