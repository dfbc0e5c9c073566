import { CliError, type ExitCode } from '../../exit.js';
import { printable } from '../../output/format.js';
import type { Terminal } from '../../output/terminal.js';

/**
 * Posts the entry that stamps a file.
 * @returns a function that waits for the entry and writes its proofs.
 */
type Post = (path: string) => Promise<() => Promise<void>>;

/**
 * Posts an entry for every file first, and then waits for each entry. If one file fails, the other files are still
 * stamped.
 * @throws CliError at the end if any file failed.
 */
export async function stampEach(paths: readonly string[], { stderr }: Terminal, post: Post): Promise<void> {
  const given = new Set(paths);
  const documents = [...given].filter((path) => {
    const isProof = documentsOf(path).some((document) => given.has(document));
    if (isProof) stderr.write(`minichain: skipped ${printable(path)}: it is the proof of another file\n`);
    return !isProof;
  });
  const failures: ExitCode[] = [];
  const report = (path: string, error: unknown): undefined => {
    if (documents.length === 1 || !(error instanceof CliError)) throw error;
    stderr.write(`minichain: ${printable(path)}: ${error.message}\n`);
    failures.push(error.exitCode);
    return undefined;
  };
  const posted = new Map<string, (() => Promise<void>) | undefined>();
  for (const path of documents) posted.set(path, await post(path).catch((error: unknown) => report(path, error)));
  for (const [path, finish] of posted) await finish?.().catch((error: unknown) => report(path, error));
  if (failures[0] !== undefined)
    throw new CliError(`${failures.length} of ${documents.length} files failed`, failures[0]);
}

/**
 * Returns the documents whose proof `stamp` could have written at this path. A proof's file name can include the
 * network name, which may itself contain dots, so there can be several candidates.
 */
function documentsOf(path: string): string[] {
  const [, stem, suffix] = /^(.+)\.(ots|tlog-proof)(?:\.old\d+)?$/s.exec(path) ?? [];
  if (stem === undefined) return [];
  return suffix === 'ots'
    ? [stem, ...[...stem.matchAll(/\.(?=[\w.-]+$)/g)].map(({ index }) => stem.slice(0, index))]
    : [stem];
}
