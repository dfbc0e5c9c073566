import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { replacePrivateFile } from '../../../../common/files/sync-file.js';
import { canonicalQuery, type HistoryQuery } from '../../../consensus/history/query.js';
import { plainText } from '../../../../consensus/proofs/plain-text.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { isFile, readInput } from '../../../../cli/kit/files/files.js';
import { checkOut, regularTarget, unwritable } from '../../../../cli/kit/files/out-file.js';
import { printable } from '../../../../cli/kit/output/format.js';
import { MAX_HELD_CHARS, type JoinerState } from '../../../client/history/joiner.js';

/** A held character takes at most three bytes. The rest is for the other fields. */
const MAX_FILE_BYTES = 4 * MAX_HELD_CHARS;

const rowSchema = z.object({
  height: z.int(),
  index: z.int(),
  time: z.int(),
  id: z.string(),
  author: z.string().nullable(),
  data: z.string(),
  block: z.string(),
  final: z.boolean().nullable(),
  cursor: z.string(),
});

const closedSchema = z.object({
  label: z.string(),
  height: z.int(),
  time: z.int(),
  joinedAs: z.string().optional(),
  digests: z.array(z.string()).optional(),
});

const fileSchema = z.object({
  genesis: z.string(),
  selection: z.record(z.string(), z.unknown()),
  hasKeysColumn: z.boolean().default(false),
  last: z.object({ cursor: z.string(), height: z.int() }).optional(),
  joiner: z
    .object({ held: z.array(rowSchema), closed: z.array(closedSchema).optional(), spannedHeight: z.int() })
    .optional(),
});

export interface Progress {
  /** Undefined until the history has an entry. */
  readonly last?: { readonly cursor: string; readonly height: number } | undefined;
  readonly joiner?: JoinerState | undefined;
}

export interface CursorFile {
  /** Undefined if the file was missing or empty. */
  readonly start: Progress | undefined;
  /** An export that 0.4.0 began has no such column in its CSV, and must keep its columns. */
  readonly hasKeysColumn: boolean;
  /** @throws CliError */
  save(progress: Progress): void;
}

/** @throws CliError if the file cannot be written, or is not a cursor of this listing. */
export async function openCursorFile(
  path: string,
  genesis: string,
  query: HistoryQuery,
  join: boolean,
): Promise<CursorFile> {
  const target = regularTarget(path);
  checkOut(path);
  // `until` may change between runs: times never decrease, so no entry is skipped.
  const selection = { ...canonicalQuery({ ...query, until: undefined }), join };
  const start = await read(path);
  if (start !== undefined && start.genesis !== genesis) {
    throw refusal(path, `belongs to another network (genesis ${start.genesis})`, 'check --url');
  }
  if (start !== undefined && !isDeepStrictEqual(start.selection, selection)) {
    const advice = 'keep the key, the authors and --join the same, give --since a fixed date';
    throw refusal(path, `belongs to another query, ${JSON.stringify(start.selection)}`, advice);
  }
  let saved: Progress | undefined = start;
  const hasKeysColumn = start?.hasKeysColumn ?? join;
  return {
    start,
    hasKeysColumn,
    save(progress) {
      if (saved !== undefined && saved.last?.cursor === progress.last?.cursor) return;
      try {
        replacePrivateFile(target, `${JSON.stringify({ genesis, selection, hasKeysColumn, ...progress })}\n`);
      } catch (error) {
        throw unwritable(path, error);
      }
      saved = progress;
    },
  };
}

async function read(path: string): Promise<z.infer<typeof fileSchema> | undefined> {
  if (!isFile(path)) return undefined;
  const text = plainText(await readInput({ path, what: 'the cursor', maxBytes: MAX_FILE_BYTES }))
    .toString()
    .trim();
  try {
    return text === '' ? undefined : fileSchema.parse(JSON.parse(text));
  } catch {
    throw refusal(path, 'is not a cursor file of `minichain history`', 'check its name');
  }
}

function refusal(path: string, problem: string, advice: string): CliError {
  return new CliError(printable(`${path} ${problem}: ${advice}, or name a new file to start again`), EXIT.usage);
}
