import { linkHeader, type BlockNode } from '../../block-tree.js';
import { checkBits, checkMedianTime, checkProofOfWork } from '../../check-header.js';
import { hashFromBytes, type Hash } from '../../codec.js';
import { sha256d } from '../../hash.js';
import { HEADER_BYTES, decodeHeader, hashHeader, type BlockHeader } from '../../header.js';
import type { ConsensusParams } from '../../params.js';
import { RuleError } from '../../rule-error.js';
import { isHashBelowTarget, workOf } from '../../target.js';
import { ProofError, type ProofCheck } from '../proof-error.js';

/** Number of headers linked per step, which takes about a millisecond in a browser. */
export const HEADERS_IN_STEP = 20;

/** A block identified by its height and hash. */
export interface BlockPlace {
  readonly height: number;
  readonly hash: Hash;
}

/** The blocks that a check will ask about. A tree that is told them forgets the others, so its size stays bounded. */
export interface WantedBlocks {
  readonly heights: readonly number[];
  readonly hashes: readonly (Hash | undefined)[];
  /** The heights at which further runs of headers will begin. The rules need some blocks below each. */
  readonly starts?: readonly number[];
}

/** Number of headers that are linked between two removals of unwanted blocks. */
const PRUNE_EVERY = 512;

/** After pruning, `parent` is the nearest ancestor that the tree has kept. `ancestorAt` still finds every kept block. */
interface TreeNode extends BlockNode {
  parent: TreeNode | undefined;
}

const CHECKS: Readonly<Partial<Record<string, ProofCheck>>> = {
  'high-hash': 'work',
  'bad-diffbits': 'difficulty',
  'time-too-old': 'time',
};

/**
 * A tree of linked and validated headers that descend from a root block. Work is counted from the root. A rule is
 * skipped if it needs ancestors that are not in the tree.
 */
export class HeaderTree {
  readonly root: BlockNode;
  readonly #nodes = new Map<Hash, BlockNode>();
  /** Height of the lowest header whose fields are known. */
  readonly #knownFrom: number;
  readonly #wanted:
    | { readonly heights: ReadonlySet<number>; readonly hashes: ReadonlySet<Hash | undefined> }
    | undefined;
  readonly #merkleRoots = new Map<Hash, Hash>();
  #best: BlockNode;

  /**
   * @param root either the genesis header, or the height and hash of the base block (the parent of the first header).
   * @param params the network's parameters. Without them, each header only has to meet its own target.
   * @param wanted by default, the tree keeps every block.
   */
  constructor(
    root: BlockPlace | BlockHeader,
    private readonly params?: ConsensusParams,
    wanted?: WantedBlocks,
  ) {
    this.#wanted = wanted && {
      heights: new Set([
        ...wanted.heights,
        ...(wanted.starts ?? []).flatMap((start) => heightsNeededFor(start, params)),
      ]),
      hashes: new Set(wanted.hashes),
    };
    const isPlace = 'height' in root;
    this.#knownFrom = isPlace ? root.height + 1 : 0;
    this.root = isPlace
      ? { hash: root.hash, height: root.height, parent: undefined, time: 0, bits: 0, chainWork: 0n, id: 0 }
      : linkHeader(hashHeader(root), root, undefined);
    this.#best = this.root;
    this.#nodes.set(this.root.hash, this.root);
    if (!isPlace) this.#merkleRoots.set(this.root.hash, root.merkleRoot);
  }

  /** The tip with the most work. On a tie, the first one added. */
  get best(): BlockNode {
    return this.#best;
  }

  get merkleRoots(): ReadonlyMap<Hash, Hash> {
    return this.#merkleRoots;
  }

  get(hash: Hash): BlockNode | undefined {
    return this.#nodes.get(hash);
  }

  /**
   * Adds a header whose parent is already in the tree.
   * @throws ProofError as linkTo.
   */
  link(bytes: Uint8Array): BlockNode {
    const header = decode(bytes);
    const parent = this.#nodes.get(header.previousHash);
    if (parent === undefined) {
      const own = hashFromBytes(sha256d(bytes));
      throw new ProofError('link', `header ${own} does not follow any other header: there is a gap before it`);
    }
    return this.#add(bytes, header, parent);
  }

  /**
   * Adds a header as a child of `parent`.
   * @throws ProofError `format`, `link`, `work`, `difficulty`, `time`.
   */
  linkTo(parent: BlockNode, bytes: Uint8Array): BlockNode {
    const header = decode(bytes);
    if (header.previousHash !== parent.hash) {
      const height = parent.height + 1;
      throw new ProofError(
        'link',
        `the header at height ${height} does not follow the block before it, ${parent.hash}`,
        height,
      );
    }
    return this.#add(bytes, header, parent);
  }

  #add(bytes: Uint8Array, header: BlockHeader, parent: BlockNode): BlockNode {
    const hash = hashFromBytes(sha256d(bytes));
    const known = this.#nodes.get(hash);
    // In a pruned tree, a known block may have lost the ancestors that its children need, so it is linked again.
    if (known !== undefined && this.#wanted === undefined) return known;
    this.#check(header, hash, parent);
    const { time, bits, merkleRoot } = header;
    const chainWork = parent.chainWork + workOf(bits);
    const node: TreeNode = { hash, parent, height: parent.height + 1, time, bits, chainWork, id: 0 };
    this.#nodes.set(hash, node);
    this.#merkleRoots.set(hash, merkleRoot);
    if (node.height % PRUNE_EVERY === 0) this.#prune(node);
    if (node.chainWork > this.#best.chainWork) this.#best = node;
    return node;
  }

  /** Removes the ancestors of `last` that are neither wanted nor needed to check its descendants. */
  #prune(last: TreeNode): void {
    if (this.#wanted === undefined) return;
    const { heights, hashes } = this.#wanted;
    const needed = new Set(heightsNeededFor(last.height + 1, this.params));
    let kept = last;
    for (let at = last.parent; at?.parent !== undefined; at = at.parent) {
      if (needed.has(at.height) || heights.has(at.height) || hashes.has(at.hash)) kept = at;
      else {
        kept.parent = at.parent;
        this.#nodes.delete(at.hash);
        this.#merkleRoots.delete(at.hash);
      }
    }
  }

  #check(header: BlockHeader, hash: Hash, parent: BlockNode): void {
    const { params } = this;
    const height = parent.height + 1;
    if (params === undefined) {
      if (isHashBelowTarget(hash, header.bits)) return;
      throw new ProofError('work', `block ${hash} does not have the work that its own target requires`, height);
    }
    try {
      checkProofOfWork(header, hash, params);
      if (this.#knowsBits(parent, params)) checkBits(header, parent, params);
      if (this.#knows(parent, params.medianTimeSpan)) checkMedianTime(header, parent, params);
    } catch (error) {
      if (!(error instanceof RuleError)) throw error;
      throw new ProofError(CHECKS[error.code] ?? 'format', `block ${height}: ${error.message}`, height);
    }
  }

  #knowsBits(parent: BlockNode, { retargetInterval }: ConsensusParams): boolean {
    if (retargetInterval === 0) return true;
    return this.#knows(parent, (parent.height + 1) % retargetInterval === 0 ? retargetInterval : 1);
  }

  /** Reports whether the tree has the last `count` headers up to `node`, or all headers back to the genesis. */
  #knows(node: BlockNode, count: number): boolean {
    return this.#knownFrom === 0 || node.height - count + 1 >= this.#knownFrom;
  }
}

/** Returns the heights below `height` that the rules read to check the headers from there on. */
export function heightsNeededFor(height: number, params: ConsensusParams | undefined): number[] {
  const { medianTimeSpan = 1, retargetInterval = 0 } = params ?? {};
  const recent = Array.from({ length: Math.min(height, medianTimeSpan) }, (_, back) => height - 1 - back);
  return retargetInterval === 0 ? recent : [...recent, height - 1 - ((height - 1) % retargetInterval)];
}

/** @throws ProofError `format` */
function decode(bytes: Uint8Array): BlockHeader {
  if (bytes.length !== HEADER_BYTES) {
    throw new ProofError('format', `a header has ${HEADER_BYTES} bytes, this one ${bytes.length}`);
  }
  return decodeHeader(bytes);
}
