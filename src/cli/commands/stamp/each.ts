import { isOutage } from '../../kit/ask/node-client.js';
import { CliError, EXIT, type ExitCode } from '../../kit/exit.js';
import { plural, printable } from '../../kit/output/format.js';
import type { Terminal } from '../../kit/output/terminal.js';
import { toCliError } from '../../kit/plain-errors.js';

/**
 * Posts the entry that stamps a file.
 * @returns a function that waits for the entry and writes its proofs.
 */
type Post = (path: string) => Promise<() => Promise<void>>;

export class TimeUpError extends CliError {
  constructor() {
    super('the time ran out before it was posted: give a longer --timeout', EXIT.failed);
  }
}

/**
 * Posts an entry for every file first, and then waits for each entry. If one file fails, the other files are still
 * stamped, unless the time is up, or the node is unavailable and each of them would wait for it again.
 * @throws CliError at the end if any file failed.
 */
export async function stampEach(paths: readonly string[], { stderr }: Terminal, post: Post): Promise<void> {
  const given = new Set(paths);
  const documents = [...given].filter((path) => {
    const isProof = documentsOf(path).some((document) => given.has(document));
    if (isProof) stderr.write(`minichain: skipped ${printable(path)}: it is the proof of another file\n`);
    return !isProof;
  });
  let exitCode: ExitCode | undefined;
  /** Returns the results of the files for which the step succeeded. */
  async function forEach<T>(files: readonly string[], step: (path: string) => Promise<T>): Promise<Map<string, T>> {
    const results = new Map<string, T>();
    for (const [at, path] of files.entries()) {
      try {
        results.set(path, await step(path));
      } catch (thrown) {
        const error = toCliError(thrown);
        if (documents.length === 1 || !(error instanceof CliError)) throw error;
        stderr.write(`minichain: ${printable(path)}: ${error.message}\n`);
        exitCode ??= error.exitCode;
        const left = files.length - at - 1;
        if ((isOutage(error) || error instanceof TimeUpError) && left > 0) {
          stderr.write(`minichain: skipped ${plural(left, 'more file')}: run this again later\n`);
          break;
        }
      }
    }
    return results;
  }
  const posted = await forEach(documents, post);
  const stamped = await forEach([...posted.keys()], (path) => posted.get(path)!());
  if (exitCode === undefined) return;
  throw new CliError(`${documents.length - stamped.size} of ${documents.length} files failed`, exitCode);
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
