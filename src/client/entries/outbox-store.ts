import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { MinichainError } from '../minichain-error.js';
import type { PreparedEntry } from './prepare-entry.js';

/** The stored form of an entry, which is plain JSON. */
export type KeptEntry = Pick<PreparedEntry, 'id' | 'body'>;

/** Storage for entries that are waiting for their receipts, such as a table in your database. */
export interface OutboxStore {
  /**
   * Stores an entry, unless the store already has the entry or its receipt. Must resolve only once the entry would
   * survive a crash.
   */
  keep(entry: KeptEntry): Promise<void>;
  /** Returns all entries that have no receipt. */
  waiting(): Promise<readonly KeptEntry[]>;
  /**
   * Replaces the entry that has the receipt's `id` with the receipt. May be called again for the same entry after a
   * crash.
   * @param tlogProof the proof that the members signed, if the network has members.
   */
  done(receipt: JsonProof, tlogProof?: string): Promise<void>;
  /**
   * Called when a reorganisation has undone the block of a receipt. Must remove the receipt and store the entry as
   * waiting again. If this method is absent, the old receipt stays until `done` is called again.
   */
  undone?(entry: KeptEntry): Promise<void>;
}

/** Age after which a temporary file counts as abandoned. No write takes this long. */
const DRAFT_MS = 60_000;

const REASONS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EROFS: 'it is on a read-only disk',
  EACCES: 'this user may not write there',
  EPERM: 'this user may not write there',
  ENOTDIR: 'a part of the path is a file',
  ENOENT: 'it cannot be created there, or was removed',
};

/**
 * Returns an outbox store in a folder, with `waiting/ID.json` for each entry and `receipts/ID.json` for each receipt.
 * The members' proofs go to `proofs/ID.tlog-proof`. They are not JSON, and other programs parse every file in
 * `receipts` as JSON. Files are written atomically.
 * @throws MinichainError `outbox-folder`
 */
export async function outboxFolder(folder: string): Promise<OutboxStore> {
  // The modules are not imported statically, because the library also runs in browsers.
  const fs = globalThis.process?.getBuiltinModule?.('fs/promises');
  const paths = globalThis.process?.getBuiltinModule?.('path');
  if (fs === undefined || paths === undefined) {
    const detail = 'this environment has no file system: pass an object with `keep`, `waiting` and `done`';
    throw new MinichainError({ code: 'outbox-folder', detail });
  }
  const { open, mkdir, readFile, readdir, rename, rm, stat } = fs;
  const folders = { waiting: `${folder}/waiting`, receipts: `${folder}/receipts`, proofs: `${folder}/proofs` };
  const explainErrors = async <T>(work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (cause) {
      const { code = '', message } = cause as NodeJS.ErrnoException;
      const detail = `the outbox ${folder} cannot be used: ${REASONS[code] ?? message}; entries stored earlier are not lost`;
      throw new MinichainError({ code: 'outbox-folder', detail, cause });
    }
  };
  const exists = (path: string): Promise<boolean> =>
    stat(path).then(
      () => true,
      () => false,
    );
  /**
   * Syncs a folder, so that new file names in it survive a power failure. Windows needs no such sync, and rejects it.
   */
  const syncFolder = async (path: string): Promise<void> => {
    if (globalThis.process.platform === 'win32') return;
    const handle = await open(path, 'r');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  };
  /**
   * Creates a folder and its parents. Does not use mkdir's `recursive` option, which hangs on file systems that allow
   * no new folders, such as /proc.
   */
  const makeFolder = async (path: string): Promise<void> => {
    try {
      await mkdir(path);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EEXIST') return;
      const parent = paths.dirname(path);
      if (code !== 'ENOENT' || parent === path) throw error;
      await makeFolder(parent);
      await mkdir(path);
    }
  };
  const write = async (directory: string, id: string, content: object | string): Promise<void> => {
    const [text, ending] =
      typeof content === 'string' ? [content, 'tlog-proof'] : [`${JSON.stringify(content)}\n`, 'json'];
    const draft = `${directory}/${id}.${Math.random().toString(36).slice(2)}.draft`;
    try {
      const file = await open(draft, 'wx');
      try {
        await file.writeFile(text);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(draft, `${directory}/${id}.${ending}`);
    } catch (error) {
      await rm(draft, { force: true }).catch(() => undefined);
      throw error;
    }
    await syncFolder(directory);
  };
  await explainErrors(async () => {
    for (const directory of Object.values(folders)) await makeFolder(directory);
  });

  return {
    keep: ({ id, body }) =>
      explainErrors(async () => {
        if (await exists(`${folders.receipts}/${id}.json`)) return;
        await write(folders.waiting, id, { id, body });
      }),
    waiting: () =>
      explainErrors(async () => {
        const names = await readdir(folders.waiting);
        const entries: KeptEntry[] = [];
        for (const name of names.filter((each) => each.endsWith('.draft'))) {
          const path = `${folders.waiting}/${name}`;
          // Remove temporary files left by a crash. A recent file may belong to another process that uses the folder.
          const { mtimeMs } = await stat(path).catch(() => ({ mtimeMs: Infinity }));
          if (Date.now() - mtimeMs > DRAFT_MS) await rm(path, { force: true });
        }
        for (const name of names.filter((each) => /^[0-9a-f]{64}\.json$/.test(each))) {
          const path = `${folders.waiting}/${name}`;
          // An entry that has a receipt is left over from a crash between writing the receipt and removing the entry.
          if (await exists(`${folders.receipts}/${name}`)) await rm(path, { force: true });
          else entries.push(entryOf(await readFile(path, 'utf8'), path));
        }
        return entries;
      }),
    done: (receipt, tlogProof) =>
      explainErrors(async () => {
        // Write the proof first, because the receipt marks the entry as done.
        if (tlogProof !== undefined) await write(folders.proofs, receipt.id, tlogProof);
        await write(folders.receipts, receipt.id, receipt);
        await rm(`${folders.waiting}/${receipt.id}.json`, { force: true });
      }),
    undone: ({ id, body }) =>
      explainErrors(async () => {
        await write(folders.waiting, id, { id, body });
        await rm(`${folders.proofs}/${id}.tlog-proof`, { force: true });
        await rm(`${folders.receipts}/${id}.json`, { force: true });
      }),
  };
}

function entryOf(text: string, path: string): KeptEntry {
  try {
    return JSON.parse(text) as KeptEntry;
  } catch (cause) {
    throw new Error(`${path} is corrupt: move it away, or restore it from a backup`, { cause });
  }
}
