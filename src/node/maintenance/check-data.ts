import { join, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { linkHeader } from '../../consensus/block-tree.js';
import { decodeBlock } from '../../consensus/block.js';
import { isHashBelowTarget } from '../../consensus/target.js';
import { isEntry } from '../../consensus/transaction.js';
import { BlockIndex, PAGE } from '../core/chain/block-index.js';
import { BlockDamagedError } from '../core/chain/store/block-damaged-error.js';
import { ChainStore, type BlockLink } from '../core/chain/store/chain.store.js';
import { MempoolStore } from '../core/mempool/mempool.store.js';
import { openToRead } from '../base/storage/backup.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { checkPages } from '../base/storage/database.js';
import { DatabaseDamagedError, checkSchema } from '../base/storage/storage-errors.js';
import { findTableProblem } from '../base/storage/table-schema.js';

const PROGRESS_BLOCKS = 256;

export interface DataCheck {
  readonly blocks: number;
  /** One error per corrupt block, in the order in which the blocks arrived. */
  readonly damaged: readonly BlockDamagedError[];
}

/**
 * Checks that each stored block matches its header, that each header has a stored parent and valid proof of work, and
 * that the derived data (entry index, tip and tree pages) matches the blocks. The check is read-only, so a node may be
 * running on the database.
 * @param onProgress called periodically with the number of blocks checked.
 * @throws DatabaseDamagedError if anything other than individual blocks is corrupt; BackupError if the database cannot
 * be read.
 */
export async function checkData(
  dataDir: string,
  onProgress: (done: number, total: number) => void,
): Promise<DataCheck> {
  const file = join(resolve(dataDir), DATABASE_FILE);
  const database = openToRead(file);
  try {
    checkSchema(file, database.pragma('user_version', { simple: true }) as number);
    checkPages(database, file);
    const tableProblem = findTableProblem(database);
    if (tableProblem !== undefined) throw new DatabaseDamagedError(file, tableProblem);
    new MempoolStore(database).load();
    const store = new ChainStore(database);
    const [tip, { indexedTo, lastId }] = [store.loadTip(), store];
    const [first] = store.loadLinks(0, 1);
    if (first === undefined || tip === undefined) throw new DatabaseDamagedError(file, 'it contains no chain');
    const tree = new BlockIndex(linkHeader(first.hash, first, undefined, first.id), lastId);
    const damaged: BlockDamagedError[] = [];
    let blocks = 0;
    for (const link of store.loadLinks()) {
      try {
        checkBlock(link, tree, store, indexedTo);
      } catch (error) {
        if (!(error instanceof BlockDamagedError)) throw error;
        damaged.push(error);
      }
      if (++blocks % PROGRESS_BLOCKS > 0) continue;
      onProgress(link.id, Math.max(link.id, lastId));
      await nextTurn();
    }
    if (damaged.length === 0) checkDerived(tree, store, tip);
    return { blocks, damaged };
  } finally {
    database.close();
  }
}

/** @throws BlockDamagedError */
function checkBlock(link: BlockLink, tree: BlockIndex, store: ChainStore, indexedTo: number): void {
  const parent = tree.get(link.previousHash);
  if (link.id > tree.genesis.id && tree.get(link.hash) !== undefined) {
    throw new DatabaseDamagedError(store.file, `block ${link.hash} is stored twice`);
  }
  if (link.id !== tree.genesis.id) {
    // If the parent is unknown, attach the block to the previously stored one, so that its children can still be
    // linked.
    tree.add(linkHeader(link.hash, link, parent ?? tree.byId(tree.lastId)!, link.id));
  }
  const node = tree.byId(link.id)!;
  const fail = (what: string): never => {
    throw new BlockDamagedError(node, store.file, what);
  };
  if (node !== tree.genesis) {
    if (parent === undefined) fail("its parent's header is not stored");
    if (!isHashBelowTarget(link.hash, link.bits)) fail('its header has no proof of work');
  }
  const entries = decodeBlock(store.loadBlockBytes(node)).transactions.filter(isEntry);
  if (link.id > indexedTo) return;
  const places = store.findLocations(entries.map(({ id }) => id));
  for (const { id } of entries) {
    if (!places.get(id)?.some(({ blockId }) => blockId === link.id)) fail(`the index lacks its entry ${id}`);
  }
}

/** @throws DatabaseDamagedError if the tip or the tree pages do not match the blocks. */
function checkDerived(tree: BlockIndex, store: ChainStore, tip: Pick<BlockLink, 'id' | 'hash'>): void {
  if (tree.get(tip.hash)?.id !== tip.id) throw new DatabaseDamagedError(store.file, `the tip ${tip.hash} is missing`);
  const paged = new BlockIndex(tree.genesis, store.lastId);
  const pages = store.treePages.loadInto(paged) / PAGE;
  for (let number = 0; number < pages; number++) {
    const [{ hashes, links }, found] = [tree.page(number), paged.page(number)];
    if (hashes.equals(found.hashes) && links.equals(found.links)) continue;
    throw new DatabaseDamagedError(store.file, `page ${number} of the tree does not match the headers`);
  }
}
