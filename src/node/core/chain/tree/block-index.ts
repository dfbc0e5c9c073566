import { LinkedNode, type BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { HashIndex } from './hash-index.js';
import { NodeCache } from './node-cache.js';
import { keyOfHash } from './page-links.js';
import type { TreePages } from './tree-pages.js';

/** The tree of all stored blocks. Its memory does not depend on their number. */
export class BlockIndex {
  readonly #nodes = new NodeCache((id, height) => this.byId(this.ancestorId(id, height)));
  #topHeight: number;
  #lastUsedId = 0;

  /** Call load() on `pages` and `hashes` first. */
  constructor(
    private readonly pages: TreePages,
    private readonly hashes: HashIndex,
  ) {
    this.#topHeight = pages.findTopHeight();
  }

  /** The greatest height of any block. */
  get topHeight(): number {
    return this.#topHeight;
  }

  get(hash: Hash): BlockNode | undefined {
    const id = this.#guessId(hash) ?? this.hashes.find(hash, (candidate) => this.byId(candidate)?.hash === hash);
    return id === undefined ? undefined : this.byId(id);
  }

  byId(id: number): BlockNode | undefined {
    this.#lastUsedId = id;
    const known = this.#nodes.get(id);
    if (known !== undefined) return known;
    const page = this.pages.of(id);
    const { links } = page;
    if (!links.has(id)) return undefined;
    const fields = { ...page.totalsOf(id), id, hash: links.hashOf(id), time: links.timeOf(id), bits: links.bitsOf(id) };
    return this.#nodes.add(new LinkedNode(fields, undefined));
  }

  byIds(ids: readonly number[]): BlockNode[] {
    return ids.flatMap((id) => this.byId(id) ?? []);
  }

  /** All blocks at this height, in order of arrival. */
  at(height: number): BlockNode[] {
    return height < 0 ? [] : this.byIds(this.pages.idsAt(height));
  }

  /** The tips of the branches with at least this work, including the active one, in order of arrival. */
  tipsFrom(chainWork: bigint): BlockNode[] {
    return this.byIds(this.pages.tipsFrom(chainWork));
  }

  /** Returns the id of the ancestor at `height`, or 0 below the genesis block. Creates no nodes on the way. */
  ancestorId(id: number, height: number): number {
    let at = id;
    for (let above = this.pages.of(id).heightOf(id); above > height; above--) at = this.pages.of(at).links.parentOf(at);
    return at;
  }

  /** @param node must come from linkHeader(), with a parent from this tree and an id above all others. */
  add(node: BlockNode): void {
    const { hash, height, id, parent, time, bits } = node;
    if (parent === undefined || this.byId(parent.id) !== parent)
      throw new Error(`parent of ${hash} is not in the tree`);
    this.pages.add(id, { hash, parentId: parent.id, time, bits });
    this.hashes.add(id, hash);
    this.#nodes.add(node as LinkedNode);
    this.#topHeight = Math.max(this.#topHeight, height);
  }

  /**
   * Tries the block that was used last and the one after it. This saves one query per block for scans of the chain,
   * and for a peer that downloads it.
   */
  #guessId(hash: Hash): number | undefined {
    const key = keyOfHash(hash);
    for (let id = this.#lastUsedId; id <= this.#lastUsedId + 1; id++) {
      const { links } = this.pages.of(id);
      if (links.has(id) && links.keyOf(id) === key && links.hashOf(id) === hash) return id;
    }
    return undefined;
  }
}
