/** The sizes that bound the memory of the block tree. Tests shrink them, so that short chains reach the disk too. */
export interface TreeSizes {
  /** Blocks in a page. This is part of the stored format. */
  readonly pageBlocks: number;
  readonly cachedPages: number;
  /** Hashes that are collected before they are written. More hashes share more of the database pages that they touch. */
  readonly bufferedHashes: number;
  /** Hashes that a migration holds in memory, at 8 bytes each. Start-up waits until the rest are written. */
  readonly migratedHashes: number;
}

export const TREE_SIZES: TreeSizes = {
  pageBlocks: 512,
  cachedPages: 64,
  bufferedHashes: 2 ** 16,
  migratedHashes: 2 ** 24,
};
