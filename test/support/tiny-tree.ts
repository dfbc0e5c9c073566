import type { TreeSizes } from '../../src/node/core/chain/tree/tree-sizes.js';

/** With these sizes, a chain of a dozen blocks is read from the disk like one of millions. */
export const TINY_TREE: TreeSizes = { pageBlocks: 4, cachedPages: 2, bufferedHashes: 6, migratedHashes: 20 };
