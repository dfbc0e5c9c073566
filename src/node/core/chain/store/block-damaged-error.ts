import type { BlockNode } from '../../../../consensus/block-tree.js';
import { EXPLANATION } from '../../../base/common/logging/readable-log.js';

/**
 * A stored block is corrupt: its bytes changed on disk or cannot be read. The REST API reports this as `block-damaged`.
 */
export class BlockDamagedError extends Error {
  override readonly name = 'BlockDamagedError';
  /**
   * False if the correct bytes cannot be written over the corrupt ones. In that case, only a reindex can repair the
   * database.
   */
  readonly isRepairable: boolean;
  readonly [EXPLANATION]: string;

  constructor(
    readonly node: BlockNode,
    file: string,
    what: string,
    { isRepairable = true, ...options }: ErrorOptions & { isRepairable?: boolean } = {},
  ) {
    const remedy = isRepairable
      ? ''
      : '. It cannot be repaired while the node runs: stop the node and run `minichain reindex`';
    super(`block ${node.height} (${node.hash}) in ${file} is corrupt: ${what}${remedy}`, options);
    this.isRepairable = isRepairable;
    const repair = node.height === 0 ? 'The node will write it again' : 'The node will fetch it again from a peer';
    this[EXPLANATION] = isRepairable ? `block ${node.height} in ${file} is corrupt (${what}). ${repair}` : this.message;
  }
}

/** Returns undefined if `read` meets a corrupt block. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof BlockDamagedError) return undefined;
    throw error;
  }
}
