// Whether this node knows that its chain is out of date. Readers get this in the sync status. Mining, announcing, voting
// and readiness never depend on it, because a peer can cause it by showing headers and withholding their blocks.
//
// For the same reason, the node has only one allowance of time for all peers and branches. The allowance runs down while
// the node waits for a heavier chain, and only delivered blocks add to it, so new headers or keys do not renew it. The
// first sync has a fixed time of its own (startup-grace.ts).
import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { ChainService } from '../../chain/chain.service.js';
import type { Peer } from '../peer.js';
import type { KeyId } from '../protocol/node-key.js';

export const ALLOWANCE_MS = 60_000;
/** The allowance is restored this long after its first use, so that a peer cannot use it up permanently. */
export const RESTORE_MS = 60 * 60 * 1000;
/** A delivered block earns a round trip, and the time that its bytes need at 64 kbit/s. */
const MS_PER_BLOCK = 1_000;
const BYTES_PER_MS = 8;
/** When more peers show a branch, the one that was shown longest ago is forgotten. */
const MAX_BRANCHES = 32;

export interface LagStatus {
  /** Whether the node has proof of a better chain than its own. */
  readonly isBehind: boolean;
  /** Also true while the node is still finding out. */
  readonly mayBeBehind: boolean;
}

/** Holds no BlockNode, which would keep all headers of the branch in memory. */
interface ShownBranch {
  readonly end: Pick<BlockNode, 'chainWork' | 'hash' | 'height'>;
  readonly lastStored: Hash;
}

@Injectable()
export class LagDetector {
  /** Set in a network with members. Headers cost nothing there, so only votes count. */
  byVotes: (() => LagStatus) | undefined;
  readonly #branches = new BoundedMap<KeyId, ShownBranch>(MAX_BRANCHES);
  /** Peers whose headers have been requested, and whose claim is believed until those arrive. */
  #claimants: readonly Peer[] = [];
  /** Peers whose bytes are arriving during the first sync. Waiting for them costs no allowance. */
  #senders: readonly Peer[] = [];
  #leftMs = ALLOWANCE_MS;
  #restoreAtMs: number | undefined;
  /** Time of the last update, if the node was waiting then. */
  #waitingSinceMs: number | undefined;

  constructor(
    private readonly chain: ChainService,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    chain.events.on('tip', () => {
      if (this.#waitingSinceMs !== undefined) this.#update();
    });
  }

  get status(): LagStatus {
    if (this.byVotes !== undefined) return this.byVotes();
    this.#update();
    return { isBehind: this.#branches.size > 0, mayBeBehind: this.#waitingSinceMs !== undefined };
  }

  /** Height of the highest header that the node waits for, or of the tip if that is higher. */
  get targetHeight(): number {
    this.#update();
    return Math.max(this.chain.tip.height, ...Array.from(this.#branches, ([, { end }]) => end.height));
  }

  setClaimants(peers: readonly Peer[], senders: readonly Peer[]): void {
    this.#update();
    this.#claimants = peers;
    this.#senders = senders;
    this.#update();
  }

  /** Records that the peer has shown valid headers from the block `lastStored` to `end`. */
  shown(peer: Peer, lastStored: Hash, { chainWork, hash, height }: BlockNode): void {
    if (this.byVotes !== undefined) return;
    this.#update();
    this.#branches.set(peer.key, { end: { chainWork, hash, height }, lastStored });
    this.#update();
  }

  delivered(blocks: number, bytes: number): void {
    this.#update();
    const transferMs = bytes / BYTES_PER_MS;
    const earnedMs = blocks * MS_PER_BLOCK + transferMs;
    // On a slow link, one large block may take longer than the whole allowance.
    this.#leftMs = Math.min(this.#leftMs + earnedMs, ALLOWANCE_MS + transferMs / blocks);
  }

  /** Forgets the peer's branch, which has turned out to break a rule. */
  refuted(peer: Peer): void {
    this.#branches.delete(peer.key);
    this.#update();
  }

  /** Charges the time since the last update, and drops the branches that the node has stopped waiting for. */
  #update(): void {
    const nowMs = this.clock.monotonicMs();
    if (this.#waitingSinceMs !== undefined && this.#senders.length === 0) {
      this.#restoreAtMs ??= this.#waitingSinceMs + RESTORE_MS;
      this.#leftMs = Math.max(0, this.#leftMs - (nowMs - this.#waitingSinceMs));
    }
    for (const [key, branch] of this.#branches) {
      if (this.#leftMs === 0 || !this.#isAwaited(branch)) this.#branches.delete(key);
    }
    if (this.#restoreAtMs !== undefined && nowMs >= this.#restoreAtMs) {
      this.#leftMs = Math.max(this.#leftMs, ALLOWANCE_MS);
      this.#restoreAtMs = undefined;
    }
    const believed = this.#leftMs > 0 ? [...this.#claimants, ...this.#senders] : this.#senders;
    const isClaimed = believed.some(({ tip }) => tip.chainWork > this.chain.tip.chainWork);
    this.#waitingSinceMs = isClaimed || this.#branches.size > 0 ? nowMs : undefined;
  }

  #isAwaited({ end, lastStored }: ShownBranch): boolean {
    const { chain } = this;
    if (end.chainWork <= chain.tip.chainWork || chain.validator.invalidCode(end.hash) !== undefined) return false;
    const stored = chain.node(end.hash) ?? chain.node(lastStored);
    // A stored block with more work than the tip is one that this node refuses, for example as too deep a fork.
    if (stored === undefined || stored.chainWork > chain.tip.chainWork) return false;
    return chain.branches.own.breachOf(stored) === undefined;
  }
}
