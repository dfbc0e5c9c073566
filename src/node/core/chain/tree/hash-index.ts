import type { Hash } from '../../../../consensus/codec.js';
import { finishNow } from '../../../../consensus/steps.js';
import type { Database } from '../../../base/storage/database.js';
import type { ChainStore } from '../store/chain.store.js';
import { WaitingRows } from '../store/entry-rows.js';
import { BlockHashStore } from './block-hashes.store.js';
import { HashBatch, NO_KEY } from './hash-batch.js';
import { keyOfHash } from './page-links.js';
import type { TreePages } from './tree-pages.js';
import type { TreeSizes } from './tree-sizes.js';

const STEP_ROWS = 1_000;

/**
 * Finds block ids by hash. The newest hashes are in a buffer, older ones in a batch that is being written in the
 * background, and the oldest in the database. Whatever is not in the database at start-up is read from the pages again.
 * That includes all blocks of an earlier release.
 */
export class HashIndex {
  readonly #table: BlockHashStore;
  #buffer = new WaitingRows();
  #batch: HashBatch | undefined;
  #writtenId = 0;
  #lastId = 0;

  constructor(
    database: Database,
    private readonly store: ChainStore,
    private readonly pages: TreePages,
    private readonly sizes: TreeSizes,
  ) {
    this.#table = new BlockHashStore(database);
  }

  /** @yields the number of blocks that are written or in memory. */
  *load(): Generator<number, void> {
    const { bufferedHashes, migratedHashes } = this.sizes;
    const { lastId } = this.store;
    this.#lastId = lastId;
    this.#writtenId = Math.min(lastId, this.#table.loadIndexed());
    while (lastId - this.#writtenId > migratedHashes) {
      const first = this.#writtenId;
      const count = Math.min(migratedHashes, lastId - first - migratedHashes);
      for (const _ of this.#readBatch(first + count)) yield first;
      for (; this.#batch !== undefined; this.saveStep()) yield first + Math.floor(count * this.#batch.progress);
    }
    if (lastId - this.#writtenId >= bufferedHashes) yield* this.#readBatch(lastId);
    for (let id = (this.#batch?.lastId ?? this.#writtenId) + 1; id <= lastId; id++) {
      const { links } = this.pages.of(id);
      if (links.has(id)) this.#buffer.add(links.keyOf(id), id);
    }
  }

  get isBehind(): boolean {
    return this.#batch !== undefined || this.#buffer.size >= this.sizes.bufferedHashes;
  }

  get isOverLimit(): boolean {
    return this.#buffer.size > 2 * this.sizes.bufferedHashes;
  }

  add(id: number, hash: Hash): void {
    this.#buffer.add(keyOfHash(hash), id);
    this.#lastId = id;
  }

  /** Returns the id of the block with this hash. Several blocks may share a key, so `isMatch` must compare the hash. */
  find(hash: Hash, isMatch: (id: number) => boolean): number | undefined {
    const key = keyOfHash(hash);
    const buffered: number[] = [];
    this.#buffer.addTo(buffered, key);
    return (
      buffered.find(isMatch) ??
      this.#batch?.idsOf(key).find(isMatch) ??
      (this.#writtenId === 0 ? undefined : this.#table.idsOf(key).find(isMatch))
    );
  }

  saveStep(): void {
    const batch = this.#batch;
    if (batch === undefined) {
      finishNow(this.#readBatch(this.#lastId));
      this.#buffer = new WaitingRows();
      return;
    }
    batch.writeStep(STEP_ROWS, (rows, isLast) =>
      this.store.transact(() => {
        this.#table.add(rows);
        // Every step saves the progress, because the stored value is stale if the table was emptied.
        this.#table.saveIndexed(isLast ? batch.lastId : this.#writtenId);
      }, 'soon'),
    );
    if (!batch.isWritten) return;
    this.#writtenId = batch.lastId;
    this.#batch = undefined;
  }

  /** Makes the unwritten blocks up to `lastId` the batch. Yields an id after each page. */
  *#readBatch(lastId: number): Generator<number, void> {
    const firstId = this.#writtenId + 1;
    const keys = new Int32Array(lastId - this.#writtenId);
    for (let id = firstId; id <= lastId;) {
      const { links } = this.pages.of(id);
      for (const end = Math.min(links.endId, lastId + 1); id < end; id++) {
        keys[id - firstId] = links.has(id) ? links.keyOf(id) : NO_KEY;
      }
      yield id - 1;
    }
    this.#batch = new HashBatch(firstId, keys);
  }
}
