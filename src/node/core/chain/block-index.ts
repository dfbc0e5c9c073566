import { LinkedNode, type BlockNode, type Parents } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { workOf } from '../../../consensus/target.js';
import { Column, HASHES_PER_CHUNK, HashColumn, KeyIndex } from './store/columns.js';

/**
 * Number of consecutive block ids in a Family. Nodes are cached and garbage-collected a family at a time, because one
 * WeakRef per node would cost more memory than the node.
 */
const FAMILY = 64;
/**
 * Number of recently used Family objects that are protected from garbage collection. Without this, each consensus rule
 * that walks a block's ancestors would have to recreate their BlockNode objects.
 */
const RECENT = 16;
const FIRST_SWEEP = 256;
/** Number of blocks in a TreePage. */
export const PAGE = HASHES_PER_CHUNK;
const LINK_BYTES = 12;

/**
 * A sequence of consecutive blocks that have the same `bits` (difficulty target) and therefore each add the same work.
 * The sequence may be on any branch.
 */
interface WorkRun {
  readonly bits: number;
  readonly blockWork: bigint;
  /** Chain work of all blocks before the run's first block, which is at `height`. */
  readonly workBefore: bigint;
  readonly height: number;
}

/** Serialised form of PAGE blocks with consecutive ids. Page n starts at id `n * PAGE`. See page() and loadPage(). */
export interface TreePage {
  /** The 32-byte hash of each block, in display byte order. */
  readonly hashes: Buffer;
  /** The parent id (0 if none), time and bits of each block, as little-endian u32 values. */
  readonly links: Buffer;
}

/**
 * The BlockNode objects created so far for one range of consecutive block ids. Each node references its family and so
 * keeps it alive.
 */
class Family implements Parents {
  readonly nodes: (LinkedNode | undefined)[] = Array.from({ length: FAMILY });

  constructor(
    readonly number: number,
    readonly parentOf: (id: number) => BlockNode | undefined,
  ) {}
}

/**
 * The in-memory tree of all stored blocks, at about 70 bytes per block. BlockNode objects are created on demand. As
 * long as a node is referenced anywhere, every lookup returns that same object.
 */
export class BlockIndex {
  readonly genesis: BlockNode;
  readonly #hashes = new HashColumn();
  readonly #parents = new Column();
  readonly #heights = new Column();
  readonly #times = new Column();
  /** Each block's index into `#runs`, or 0 for an unused id. */
  readonly #runOf = new Column();
  readonly #runs: (WorkRun | undefined)[] = [undefined];
  readonly #byHash: KeyIndex;
  /**
   * Id of the first block stored at each height. `#othersAt` has the ids of any blocks stored later at the same height.
   */
  readonly #firstAt = new Column();
  readonly #othersAt = new Map<number, number[]>();
  /** Ids of blocks without a known child, except the most recently added block. */
  readonly #otherTips = new Set<number>();
  readonly #live = new Map<number, WeakRef<Family>>();
  readonly #recent: Family[] = [];
  #sweepAt = FIRST_SWEEP;
  #topHeight = 0;
  #lastId = 0;

  /**
   * @param genesis the root of the tree. Like every node in the tree, it must come from linkHeader() and have a unique
   * id above 0.
   * @param expected the approximate number of blocks that will be added soon.
   */
  constructor(genesis: BlockNode, expected?: number) {
    this.genesis = genesis;
    this.#byHash = new KeyIndex((id) => this.#hashes.keyOf(id), expected);
    this.#insert(genesis, 0);
  }

  /** Id of the most recently added block, which is also the highest id. */
  get lastId(): number {
    return this.#lastId;
  }

  get topHeight(): number {
    return this.#topHeight;
  }

  get(hash: Hash): BlockNode | undefined {
    const id = this.#idOf(hash);
    return id === undefined ? undefined : this.byId(id);
  }

  byId(id: number): BlockNode | undefined {
    const run = this.#runs[this.#runOf.get(id)];
    if (run === undefined) return undefined;
    const family = this.#familyOf(id);
    return (family.nodes[id % FAMILY] ??= this.#createNode(id, run).findParentIn(family));
  }

  /** The header time of a stored block, without creating its node. */
  timeOf(id: number): number {
    return this.#times.get(id);
  }

  /** All blocks at this height, in order of arrival. */
  at(height: number): BlockNode[] {
    if (height < 0 || height > this.#topHeight) return [];
    return [this.#firstAt.get(height), ...(this.#othersAt.get(height) ?? [])].map((id) => this.byId(id)!);
  }

  /**
   * Yields the id of a block, then the ids of its ancestors down to the genesis block. Creates no BlockNode objects, so
   * it is cheap enough to walk a whole chain.
   */
  *ancestorIds({ id }: BlockNode): Generator<number> {
    for (let at = id; at !== 0; at = this.#parents.get(at)) yield at;
  }

  /** The tips of all branches, including the active one, in order of arrival. */
  get tips(): BlockNode[] {
    return [...this.#otherTips, this.#lastId].map((id) => this.byId(id)!);
  }

  /**
   * @throws Error if the parent is not in the tree, the block is already in the tree, or its id is not above all
   * others.
   */
  add(node: BlockNode): void {
    const { hash, id, parent } = node;
    if (id <= this.#lastId || this.#idOf(hash) !== undefined) throw new Error(`${hash} is in the tree already`);
    if (parent === undefined || this.byId(parent.id) !== parent)
      throw new Error(`parent of ${hash} is not in the tree`);
    this.#insert(node, parent.id);
  }

  page(number: number): TreePage {
    const links = Buffer.alloc(PAGE * LINK_BYTES);
    for (let at = 0; at < PAGE; at++) {
      const id = number * PAGE + at;
      links.writeUInt32LE(this.#parents.get(id), at * LINK_BYTES);
      links.writeUInt32LE(this.#times.get(id), at * LINK_BYTES + 4);
      links.writeUInt32LE(this.#runs[this.#runOf.get(id)]?.bits ?? 0, at * LINK_BYTES + 8);
    }
    return { hashes: this.#hashes.chunk(number), links };
  }

  /** Loads the next page, skipping the genesis block, which is already in the tree. Takes ownership of `hashes`. */
  loadPage(number: number, { hashes, links }: TreePage): void {
    this.#hashes.setChunk(number, hashes);
    for (let at = 0; at < PAGE; at++) {
      const parent = links.readUInt32LE(at * LINK_BYTES);
      if (parent === 0) continue;
      const [time, bits] = [links.readUInt32LE(at * LINK_BYTES + 4), links.readUInt32LE(at * LINK_BYTES + 8)];
      this.#link(number * PAGE + at, parent, time, bits);
    }
  }

  #idOf(hash: Hash): number | undefined {
    const key = Number.parseInt(hash.slice(56), 16) >>> 0;
    return this.#byHash.find(key, (id) => this.#hashes.get(id).toString('hex') === hash);
  }

  #insert(node: BlockNode, parentId: number): void {
    const { id, hash, time, bits } = node;
    this.#hashes.set(id, Buffer.from(hash, 'hex'));
    this.#link(id, parentId, time, bits);
    const family = this.#familyOf(id);
    family.nodes[id % FAMILY] = (node as LinkedNode).findParentIn(family);
  }

  #link(id: number, parentId: number, time: number, bits: number): void {
    const height = parentId === 0 ? 0 : this.#heights.get(parentId) + 1;
    this.#parents.set(id, parentId);
    this.#heights.set(id, height);
    this.#times.set(id, time);
    this.#runOf.set(id, this.#runFor(bits, height, parentId));
    this.#byHash.add(id);
    if (this.#firstAt.get(height) === 0) this.#firstAt.set(height, id);
    else this.#othersAt.set(height, [...(this.#othersAt.get(height) ?? []), id]);
    if (parentId !== this.#lastId) {
      this.#otherTips.add(this.#lastId);
      this.#otherTips.delete(parentId);
    }
    this.#lastId = id;
    this.#topHeight = Math.max(this.#topHeight, height);
  }

  #runFor(bits: number, height: number, parentId: number): number {
    const parentRun = this.#runOf.get(parentId);
    const run = this.#runs[parentRun];
    if (run?.bits === bits) return parentRun;
    const workBefore = run === undefined ? 0n : workAt(run, height - 1);
    return this.#runs.push({ bits, blockWork: workOf(bits), workBefore, height }) - 1;
  }

  #createNode(id: number, run: WorkRun): LinkedNode {
    const height = this.#heights.get(id);
    const hash = this.#hashes.get(id).toString('hex');
    const fields = { hash, height, time: this.#times.get(id), bits: run.bits, chainWork: workAt(run, height), id };
    return new LinkedNode(fields, undefined);
  }

  #familyOf(id: number): Family {
    const number = Math.floor(id / FAMILY);
    const recent = this.#recent[number % RECENT];
    if (recent?.number === number) return recent;
    const family = this.#live.get(number)?.deref() ?? this.#createFamily(number);
    this.#recent[number % RECENT] = family;
    return family;
  }

  #createFamily(number: number): Family {
    const family = new Family(number, this.#parentOf);
    this.#live.set(number, new WeakRef(family));
    if (this.#live.size >= this.#sweepAt) {
      for (const [each, held] of this.#live) if (held.deref() === undefined) this.#live.delete(each);
      this.#sweepAt = Math.max(FIRST_SWEEP, this.#live.size * 2);
    }
    return family;
  }

  readonly #parentOf = (id: number): BlockNode | undefined => this.byId(this.#parents.get(id));
}

/** Returns the chain work of the run's block at `height`. */
function workAt({ blockWork, workBefore, height: first }: WorkRun, height: number): bigint {
  return workBefore + blockWork * BigInt(height - first + 1);
}
