import type { Hash } from '../../../../consensus/codec.js';
import type { ChainStore, StoredHeader } from '../store/chain.store.js';
import type { Link } from './page-links.js';

/** `parentId` is undefined if the parent is not stored. */
export type LinkedHeader = StoredHeader & Omit<Link, 'parentId'> & { readonly parentId: number | undefined };

/** Links the stored headers with ids from `firstId` to before `endId`. It needs no index, so it can rebuild one. */
export function readLinks(store: ChainStore, firstId: number, endId: number): LinkedHeader[] {
  const ids = new Map<Hash, number>();
  return store.loadHeaders(firstId, endId).map((header) => {
    const { hash, height, id, previousHash } = header;
    const parentId = height === 0 ? 0 : (ids.get(previousHash) ?? store.findId(previousHash, height - 1, 0, firstId));
    ids.set(hash, id);
    return { ...header, parentId };
  });
}
