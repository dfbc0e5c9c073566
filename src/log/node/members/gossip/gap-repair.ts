import type { Hash } from '../../../../consensus/codec.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import type { EntryPolicy } from '../../../../node/core/peers/extension/entry-policy.js';
import type { ExtensionHost } from '../../../../node/core/peers/extension/peer-extension.js';
import type { BlockQuery } from '../../../../node/core/peers/block-transfer/request-blocks.js';
import type { Plan } from '../voting/plan.js';
import type { BlockAdmission } from './block-admission.js';

const FIRST_WAIT_MS = 150;
const WAIT_GROWTH = 1.5;
const MAX_WAIT_MS = 2_000;
/** Number of a peer's unproposed blocks that one request fetches. */
const UNPROPOSED_BLOCKS = 16;

export interface GapRepairDeps extends Pick<ExtensionHost, 'fetchBlocks' | 'isDelivering' | 'isVerifying' | 'peers'> {
  readonly admission: Pick<BlockAdmission, 'hasAllowance' | 'takeDeclined'>;
  readonly chain: Pick<ChainService, 'node' | 'tip'>;
  readonly clock: Clock;
  readonly isInTransit: EntryPolicy['isInTransit'];
  readonly plan: () => Plan;
  readonly requestVotes: (peers: readonly Peer[]) => void;
}

/**
 * Fetches what a sender has left out. Votes and blocks travel only once, so a node that knows of a round beyond its final
 * block, and makes no progress, asks one peer after another.
 */
export class GapRepair {
  readonly #deps: GapRepairDeps;
  #timer: Timer | undefined;
  /** The rounds of the certificates, and the wanted blocks, when the wait began. */
  #progress = '';
  /** The monotonic time at which the wait began. */
  #sinceMs = 0;
  #waitMs = FIRST_WAIT_MS;
  #turn = 0;
  /** Peers with an open request for blocks. */
  readonly #busy = new WeakSet<Peer>();
  /** For each peer, its tip and ours when its unproposed blocks were last requested. */
  readonly #requestedAt = new WeakMap<Peer, string>();

  constructor(deps: GapRepairDeps) {
    this.#deps = deps;
  }

  /** Call this after each voting step. */
  update(): void {
    const { admission, clock, peers, plan } = this.#deps;
    // A block arrives before the vote that proposes it, so it may have been declined a moment ago.
    const wanted = this.#wantedBlocks;
    for (const hash of wanted) {
      const key = admission.takeDeclined(hash);
      const sender = [...peers()].find((peer) => peer.key === key);
      if (sender !== undefined) this.#fetch(sender, { hashes: [hash] });
    }
    const { certifiedRound, finalRound, hasGap } = plan();
    if (!hasGap) this.#fetchUnproposed(peers());
    const progress = [finalRound, certifiedRound, ...wanted].join();
    if (progress !== this.#progress) {
      this.stop();
      this.#progress = progress;
      this.#sinceMs = clock.monotonicMs();
      this.#waitMs = FIRST_WAIT_MS;
    }
    if (hasGap) this.#timer ??= clock.after(this.#waitMs, () => this.#askNextPeer());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #askNextPeer(): void {
    const peers = [...this.#deps.peers()].filter((peer) => peer.supports('finality'));
    const peer = peers[this.#turn++ % peers.length];
    if (peer !== undefined && this.#deps.plan().hasGap && !this.#isBlockArriving(peers)) {
      // Once the wait is long, each silent peer in the rotation would add too much to it.
      this.#deps.requestVotes(this.#waitMs < MAX_WAIT_MS ? [peer] : peers);
      this.#fetchUnproposed([peer]);
      const hashes = this.#wantedBlocks.filter((hash) => !this.#deps.isVerifying(hash));
      if (hashes.length > 0) this.#fetch(peer, { hashes });
    }
    this.#timer = undefined;
    this.#waitMs = Math.min(MAX_WAIT_MS, Math.round(this.#waitMs * WAIT_GROWTH));
    this.update();
  }

  /** A second copy would only slow down the one from the proposer, or from the peer that was asked before. */
  #isBlockArriving(peers: readonly Peer[]): boolean {
    const { clock, isDelivering, isInTransit, plan } = this.#deps;
    const waitedMs = clock.monotonicMs() - this.#sinceMs;
    const isResponding = (peer: Peer): boolean => this.#busy.has(peer) && isDelivering(peer);
    return isInTransit(waitedMs) || (waitedMs < plan().timeoutMs && peers.some(isResponding));
  }

  /**
   * While blocks are rationed, no sync fetches the rest of a long `POST /mine`, so an idle node requests it in parts.
   *
   * During a gap, a peer's further blocks may be final already. The request then follows the one for that peer's votes,
   * because the certificates that show this node to be lagging would otherwise queue behind the blocks.
   */
  #fetchUnproposed(peers: Iterable<Peer>): void {
    const { admission, chain, isInTransit, plan } = this.#deps;
    const { finalBlock, otherBlocks, proposals } = plan();
    const { tip } = chain;
    if (otherBlocks.name === 'all' || tip.hash !== finalBlock.hash || isInTransit(0)) return;
    for (const peer of peers) {
      if (peer.tip.length <= tip.height + 1 || this.#busy.has(peer) || !admission.hasAllowance(peer)) continue;
      if (proposals.includes(peer.tip.hash)) continue;
      const tips = `${peer.tip.hash} ${tip.hash}`;
      if (this.#requestedAt.get(peer) === tips || chain.node(peer.tip.hash) !== undefined) continue;
      this.#requestedAt.set(peer, tips);
      this.#fetch(peer, { height: tip.height + 1, limit: UNPROPOSED_BLOCKS });
    }
  }

  #fetch(peer: Peer, query: BlockQuery): void {
    if (this.#busy.has(peer)) return;
    this.#busy.add(peer);
    void this.#deps.fetchBlocks(peer, query).then(() => this.#busy.delete(peer));
  }

  get #wantedBlocks(): Hash[] {
    const { chain, plan } = this.#deps;
    const { missingBlock, proposals } = plan();
    return [...new Set([missingBlock ?? [], proposals].flat())].filter((hash) => chain.node(hash) === undefined);
  }
}
