import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import { MinichainError } from './minichain-error.js';
import type { PreparedEntry } from './prepare-entry.js';

/** An entry as it is kept: plain JSON. */
export type KeptEntry = Pick<PreparedEntry, 'id' | 'body'>;

/** Where entries wait for their receipts, such as a table of your database. */
export interface OutboxStore {
  /** Keeps an entry, unless one with this id is there or has its receipt. Resolves once a crash does not lose it. */
  keep(entry: KeptEntry): Promise<void>;
  /** All entries that have no receipt. */
  waiting(): Promise<readonly KeptEntry[]>;
  /**
   * Puts a receipt in the place of the entry with its `id`. The same one may come again after a crash.
   * @param tlogProof what the members have signed, where there are any.
   */
  done(receipt: JsonProof, tlogProof?: string): Promise<void>;
  /** Puts the entry back in the place of its receipt, which a reorganisation has undone. Without it the receipt stays until the next. */
  undone?(entry: KeptEntry): Promise<void>;
}

/** No file takes so long to be written. */
const DRAFT_MS = 60_000;

const REASONS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'its owner has no space left',
  EROFS: 'it is on a read-only disk',
  EACCES: 'this user may not write there',
  EPERM: 'this user may not write there',
  ENOTDIR: 'a part of the path is a file',
  ENOENT: 'it cannot be made there, or was taken away',
};

/**
 * An outbox in a folder: `waiting/ID.json` for each entry, `receipts/ID.json` for each receipt. `proofs/ID.tlog-proof` has a
 * folder of its own, since programs read all of `receipts` as JSON. Files appear whole or not at all.
 * @throws MinichainError `outbox-folder`
 */
export async function outboxFolder(folder: string): Promise<OutboxStore> {
  // Not imported: the library also runs in browsers, which have no folders.
  const fs = globalThis.process?.getBuiltinModule?.('fs/promises');
  const paths = globalThis.process?.getBuiltinModule?.('path');
  if (fs === undefined || paths === undefined) {
    const detail = 'there are no folders here: give an object with `keep`, `waiting` and `done`';
    throw new MinichainError({ code: 'outbox-folder', detail });
  }
  const { open, mkdir, readFile, readdir, rename, rm, stat } = fs;
  const places = { waiting: `${folder}/waiting`, receipts: `${folder}/receipts`, proofs: `${folder}/proofs` };
  const inWords = async <T>(work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (cause) {
      const { code = '', message } = cause as NodeJS.ErrnoException;
      const detail = `the outbox ${folder} cannot be used: ${REASONS[code] ?? message}; what was kept before is not lost`;
      throw new MinichainError({ code: 'outbox-folder', detail, cause });
    }
  };
  const exists = (path: string): Promise<boolean> =>
    stat(path).then(
      () => true,
      () => false,
    );
  /** Makes the names of new files in a folder last through a power cut. Windows does so by itself, and refuses this. */
  const syncFolder = async (path: string): Promise<void> => {
    if (globalThis.process.platform === 'win32') return;
    const handle = await open(path, 'r');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  };
  /** With those above it. The `recursive` of Node.js never returns where a system makes no folders, such as below /proc. */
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
  const write = async (place: string, id: string, content: object | string): Promise<void> => {
    const [text, ending] =
      typeof content === 'string' ? [content, 'tlog-proof'] : [`${JSON.stringify(content)}\n`, 'json'];
    const draft = `${place}/${id}.${Math.random().toString(36).slice(2)}.draft`;
    try {
      const file = await open(draft, 'wx');
      try {
        await file.writeFile(text);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(draft, `${place}/${id}.${ending}`);
    } catch (error) {
      await rm(draft, { force: true }).catch(() => undefined);
      throw error;
    }
    await syncFolder(place);
  };
  await inWords(async () => {
    for (const place of Object.values(places)) await makeFolder(place);
  });

  return {
    keep: ({ id, body }) =>
      inWords(async () => {
        if (await exists(`${places.receipts}/${id}.json`)) return;
        await write(places.waiting, id, { id, body });
      }),
    waiting: () =>
      inWords(async () => {
        const names = await readdir(places.waiting);
        const entries: KeptEntry[] = [];
        for (const name of names.filter((each) => each.endsWith('.draft'))) {
          const path = `${places.waiting}/${name}`;
          // A crash left it behind. A young one may be of another process that uses the folder.
          const { mtimeMs } = await stat(path).catch(() => ({ mtimeMs: Infinity }));
          if (Date.now() - mtimeMs > DRAFT_MS) await rm(path, { force: true });
        }
        for (const name of names.filter((each) => /^[0-9a-f]{64}\.json$/.test(each))) {
          const path = `${places.waiting}/${name}`;
          // A crash came between the receipt and this.
          if (await exists(`${places.receipts}/${name}`)) await rm(path, { force: true });
          else entries.push(entryOf(await readFile(path, 'utf8'), path));
        }
        return entries;
      }),
    done: (receipt, tlogProof) =>
      inWords(async () => {
        // First: with its receipt an entry is done.
        if (tlogProof !== undefined) await write(places.proofs, receipt.id, tlogProof);
        await write(places.receipts, receipt.id, receipt);
        await rm(`${places.waiting}/${receipt.id}.json`, { force: true });
      }),
    undone: ({ id, body }) =>
      inWords(async () => {
        await write(places.waiting, id, { id, body });
        await rm(`${places.proofs}/${id}.tlog-proof`, { force: true });
        await rm(`${places.receipts}/${id}.json`, { force: true });
      }),
  };
}

function entryOf(text: string, path: string): KeptEntry {
  try {
    return JSON.parse(text) as KeptEntry;
  } catch (cause) {
    throw new Error(`${path} is damaged: move it away, or put back a copy`, { cause });
  }
}
