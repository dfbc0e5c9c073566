/*
 * Copies a node's folder of private records, even while the node writes to it.
 *
 * A text is on disk before its entry is, so a copy that starts after the database's backup has the text of every entry
 * in that backup. An earlier copy is replaced, not added to, so that it keeps no record that was erased in the meantime.
 */
import { chmodSync, existsSync, mkdirSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';
import { PRIVATE_FILE_NAME, PRIVATE_MARKER_NAME } from '../../common/records/private-record.js';
import { renameDurably, syncEntry } from '../../../common/files/sync-file.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { unwritable } from '../../../cli/kit/files/out-file.js';
import { printable } from '../../../cli/kit/output/format.js';
import type { ProgressLine } from '../../../cli/kit/output/progress-line.js';
import { isErased, listPrivateFiles, recordOf, scanLines } from './scan-files.js';

/** `erase` warns about a name with ".jsonl", should a crash leave this file behind. */
const PARTIAL_NAME = 'partial.jsonl';
const LINE_FEED = Buffer.from('\n');

export interface CopyOptions {
  readonly source: string;
  readonly target: string;
  /** The marker by which the node recognises its folder, if the database knows one. */
  readonly marker: string | undefined;
  readonly isForced: boolean;
  readonly progress: ProgressLine;
  readonly signal: AbortSignal;
}

/**
 * @returns the paths in the source that were skipped, because the node did not name them.
 * @throws CliError, in which case each file in the target is whole, but may be outdated.
 */
export async function copyPrivateFolder(options: CopyOptions): Promise<string[]> {
  const { source, target, marker, progress, signal } = options;
  if (!existsSync(join(source, marker ?? ''))) {
    const advice = "mount the node's folder, or run this in the directory in which the node starts";
    throw new CliError(
      `${printable(source)} is missing, or is not the folder that the node has used: ${advice}`,
      EXIT.failed,
    );
  }
  const { files, others } = listPrivateFiles(source);
  const markers = readdirSync(source).filter((name) => PRIVATE_MARKER_NAME.test(name));
  const names = new Set([...markers, ...files.map((file) => basename(file))]);
  const partial = join(target, PARTIAL_NAME);
  try {
    for (const name of prepareTarget(options, markers)) if (!names.has(name)) rmSync(join(target, name));
    syncEntry(partial);
    // The marker comes first, so that the next run recognises an interrupted copy.
    for (const name of names) {
      try {
        await writeFile(partial, wholeLines(join(source, name), progress), { flag: 'wx', mode: 0o600, signal });
        renameDurably(partial, join(target, name));
      } finally {
        rmSync(partial, { force: true });
      }
    }
  } catch (error) {
    if (signal.aborted) throw new CliError('stopped', EXIT.failed);
    throw error instanceof CliError ? error : unwritable(target, error);
  }
  return others;
}

/** Creates or checks the target, closes it to other users, and returns the names of an earlier copy's files. */
function prepareTarget({ source, target, isForced }: CopyOptions, markers: readonly string[]): string[] {
  const refusal = (reason: string): CliError => new CliError(`${printable(target)} ${reason}`, EXIT.failed);
  const isNew = !existsSync(target);
  if (join(realpathSync(isNew ? dirname(target) : target), sep).startsWith(join(realpathSync(source), sep))) {
    throw refusal('is in node.private_dir: name another folder');
  }
  if (isNew) {
    mkdirSync(target, { mode: 0o700 });
    syncEntry(target);
  }
  const names = readdirSync(target).filter((name) => name !== 'lost+found');
  if (names.some((name) => name !== PARTIAL_NAME)) {
    if (!markers.some((name) => names.includes(name))) {
      throw refusal("is neither empty nor a copy of this node's folder: name another folder");
    }
    if (!isForced) throw refusal('already has a copy: name another folder, or give --force to replace it');
  }
  chmodSync(target, 0o700);
  return names.filter((name) => PRIVATE_FILE_NAME.test(name) || name === PARTIAL_NAME);
}

/** Leaves out a line that the node is still writing, and blanks a line that `erase` has begun to overwrite. */
async function* wholeLines(file: string, progress: ProgressLine): AsyncGenerator<Buffer> {
  for await (const lines of scanLines([file], progress)) {
    const whole = lines.filter((line) => line.isEnded || recordOf(line) !== undefined);
    yield Buffer.concat(
      whole.flatMap((line) => [isErased(line) ? Buffer.alloc(line.bytes.length, ' ') : line.bytes, LINE_FEED]),
    );
  }
}
