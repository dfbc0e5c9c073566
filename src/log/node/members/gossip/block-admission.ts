import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { BlockPolicy } from '../../../../node/core/peers/extension/block-policy.js';
import type { KeyId } from '../../../../node/core/peers/protocol/node-key.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import type { EntryPolicy } from '../../../../node/core/peers/extension/entry-policy.js';
import type { Plan } from '../voting/plan.js';
import { BlockAllowance } from './block-allowance.js';
import type { Links } from './links.js';

/** On a busy network, newer certificates arrive while the headers that lead to an older one are being fetched. */
const REMEMBERED_CERTIFICATES = 256;
const REMEMBERED_DECLINES = 64;
/** The certified block and the next proposal. */
const BLOCKS_IN_TRANSIT = 2;

export interface BlockAdmissionDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly isInTransit: EntryPolicy['isInTransit'];
  readonly links: Links;
  readonly plan: () => Plan;
}

/**
 * The block policy of a node with a member list. A block that a certificate, a list version or a recovery names is always
 * wanted, with its ancestors. Rivals of the final block are not. A proposal is wanted too. The plan says whether
 * the other blocks count against the allowance of the peer that sent them.
 */
export class BlockAdmission implements BlockPolicy {
  readonly #deps: BlockAdmissionDeps;
  readonly #allowance: BlockAllowance;
  readonly #named = new BoundedMap<Hash, true>(REMEMBERED_CERTIFICATES);
  /** The senders of the last declined blocks. Holding a Peer would keep its caches alive after its session has ended. */
  readonly #declined = new BoundedMap<Hash, KeyId>(REMEMBERED_DECLINES);

  constructor(deps: BlockAdmissionDeps) {
    this.#deps = deps;
    this.#allowance = new BlockAllowance(deps.clock);
  }

  syncWith(peer: Peer): ReturnType<BlockPolicy['syncWith']> {
    const { sync } = this.#deps.plan();
    this.#noteNamed();
    if (sync === 'never') return 'never';
    if (sync === 'by work') return 'if not behind';
    // The slowest member often gets a certificate before its block. GapRepair fetches that block if it does not arrive.
    if (this.#deps.isInTransit(0) && peer.tip.length <= this.#deps.chain.tip.height + 1 + BLOCKS_IN_TRANSIT)
      return 'never';
    return peer.supports('finality') ? 'whatever its work' : 'if not behind';
  }

  wantedLength(branch: readonly BlockNode[], isWhole: boolean): number {
    const [first] = branch;
    this.#noteNamed();
    const toNamed = branch.findLastIndex(({ hash }) => this.#named.has(hash)) + 1;
    if (first?.parent === undefined || this.#isRival(first.parent)) return toNamed;
    const { otherBlocks } = this.#deps.plan();
    if (otherBlocks.name === 'all') return branch.length;
    // One sync fetches a limited number of headers, so a node that is far behind does not reach the named block.
    return isWhole ? toNamed : Math.max(toNamed, otherBlocks.syncHeight - first.height + 1);
  }

  admits(peer: Peer, hash: Hash, header: BlockHeader): boolean {
    this.#noteNamed();
    const isAdmitted = this.#isWanted(hash, header) || this.#isTolerated(peer, header);
    if (!isAdmitted) this.#declined.set(hash, peer.key);
    return isAdmitted;
  }

  charge(peer: Peer, hash: Hash, bytes: number): void {
    if (this.#deps.plan().otherBlocks.name === 'rationed') this.#allowance.charge(peer, hash, bytes);
  }

  isServedBy(to: Peer, sender: Peer): boolean {
    return this.#deps.plan().blocksGoTo === 'unlinked peers' && this.#deps.links.areLinked(to, sender);
  }

  hasAllowance(peer: Peer): boolean {
    return this.#allowance.isLeft(peer);
  }

  /** Returns the key of the peer whose copy of the block was declined, and forgets it. */
  takeDeclined(hash: Hash): KeyId | undefined {
    const key = this.#declined.get(hash);
    this.#declined.delete(hash);
    return key;
  }

  onFinal(final: BlockNode): void {
    this.#allowance.refundUpTo(final);
  }

  #isWanted(hash: Hash, { previousHash }: BlockHeader): boolean {
    const { certifiedHash, proposals } = this.#deps.plan();
    // Votes other than the proposal justify nothing, because a faulty member can sign any number of them.
    return this.#named.has(hash) || (previousHash === certifiedHash && proposals.includes(hash));
  }

  #isTolerated(peer: Peer, header: BlockHeader): boolean {
    const { chain, plan } = this.#deps;
    const parent = chain.node(header.previousHash);
    if (parent !== undefined && this.#isRival(parent)) return false;
    return plan().otherBlocks.name === 'all' || this.#allowance.isLeft(peer);
  }

  /** Reports whether a new child of `parent` conflicts with the final block. */
  #isRival(parent: BlockNode): boolean {
    const { chain, plan } = this.#deps;
    return !chain.contains(parent, plan().finalBlock);
  }

  #noteNamed(): void {
    const { missingBlock, missingFinalBlock } = this.#deps.plan();
    for (const hash of [missingFinalBlock, missingBlock]) if (hash !== undefined) this.#named.set(hash, true);
  }
}
