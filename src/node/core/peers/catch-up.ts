// How a node gets the blocks that it has missed: first the headers from one peer, then the blocks from all that have
// them. It starts with `SyncScheduler.consider(peer)`, which is called when we meet a peer, when a heartbeat names a
// peer's tip, and when a block arrives whose parent we lack. If the peer `isAhead`, the scheduler calls `catchUpWith` as
// soon as it has room for another attempt (a "run").
import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Clock } from '../../base/common/time/clock.js';
import { CLOCK } from '../../base/common/injection-keys.js';
import { ChainService } from '../chain/chain.service.js';
import { trailsFar } from './defence/far-behind.js';
import { Penalties } from './defence/penalties.js';
import { ExtensionSlot } from './extension/peer-extension.js';
import { fetchHeaders, type HeaderBranch } from './header-sync.js';
import { PeerTable } from './peer-table.js';
import type { Peer } from './peer.js';
import { WireError } from './protocol/messages.js';
import type { PeerTip } from './protocol/wire.js';
import type { SyncResult, SyncRun } from './sync/sync-run.js';

@Injectable()
export class CatchUp {
  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly penalties: Penalties,
    private readonly extension: ExtensionSlot,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Makes one attempt to reach the peer's tip. The result tells SyncScheduler when it may try this peer again:
   * - 'advanced': at once. We got blocks, or another run is downloading.
   * - 'failed': after a growing delay. We got no block.
   * - 'declined': after a delay. The headers are valid, but we want none of their blocks.
   * @throws RuleError or WireError if the peer broke a rule; RequestFailedError; or an internal error.
   */
  async catchUpWith(peer: Peer, run: SyncRun): Promise<SyncResult> {
    const { tip: claimed, retreats } = peer;
    const headers = await this.#fetchHeaders(peer, run);
    this.#checkClaimedWork(peer, claimed, headers, peer.retreats > retreats);
    if (headers.nodes.length === 0 || run.isStopped) return 'failed';

    // Without members, every block of the branch is wanted.
    const branch = run.wantedOf(headers);
    const [first, last] = [branch[0], branch.at(-1)];
    if (first === undefined || last === undefined) return 'declined';
    if (!this.#hasEnoughWork(peer, last.chainWork)) return 'failed';
    // Only one run may start downloading. Having to wait is not this peer's failure, so it must not cause a delay.
    if (!run.claimDownload(branch)) return 'advanced';

    // Each block is verified and handed to ChainService.acceptBatch in order. The chain switches to the branch once it
    // has more work.
    await run.downloadAndConnect(branch, () => this.#peersThatHave(last, peer));
    // A download may end early. Blocks are stored in order, so there was progress if the first one is stored.
    return this.chain.node(first.hash) === undefined ? 'failed' : 'advanced';
  }

  /** Reports whether the peer claims a tip that we do not know, with at least our chain's work. A tie counts too. */
  isAhead(peer: Peer): boolean {
    const { chainWork, hash } = peer.tip;
    if (this.extension.current.blocks.syncWith(peer) === 'never' || !this.#hasEnoughWork(peer, chainWork)) return false;
    return this.chain.node(hash) === undefined && this.chain.validator.invalidCode(hash) === undefined;
  }

  #fetchHeaders(peer: Peer, run: SyncRun): Promise<HeaderBranch> {
    const { chain, clock, penalties } = this;
    return fetchHeaders({
      peer,
      chain,
      clock,
      limits: run.headerLimits,
      tooNew: (error) => penalties.blame(peer, error),
      progress: (first, last) => run.sawHeaders(first, last),
    });
  }

  /**
   * Anyone can claim work, but only headers prove it. A peer is penalised in two cases:
   * - Its headers show less work than the tip that it claimed earlier. An honest peer reports a loss of work first.
   * - It sent the maximum number of headers without reaching our own chain's work. They may be cheaply mined headers
   * from an old fork. Withdrawing the claim does not excuse that.
   */
  #checkClaimedWork(peer: Peer, claimed: PeerTip, { nodes, shownWork, end }: HeaderBranch, isWithdrawn: boolean): void {
    const { chain, penalties } = this;
    const ours = chain.tip.chainWork;
    // The claim cannot be checked if the peer may have switched to a chain with less work since.
    if (!peer.followsMostWork) return;
    // Do not check the claim if the headers were cut short by a timestamp in the future, or if we have meanwhile got
    // the claimed tip, or as much work, by another route.
    if (end === 'too-new' || ours >= claimed.chainWork || chain.node(claimed.hash) !== undefined) return;
    if (end === 'whole' && shownWork < claimed.chainWork && !isWithdrawn) {
      const detail = `its headers show work ${shownWork}, it claims ${claimed.chainWork}`;
      penalties.blame(peer, new WireError('unproven-work', detail));
    } else if (end === 'cut' && shownWork < ours) {
      const detail = `${nodes.length} headers show work ${shownWork}, less than our chain has`;
      penalties.blame(peer, new WireError('low-work-headers', detail));
    }
  }

  /** As much work as our chain is enough, because we would otherwise never notice a tie. */
  #hasEnoughWork(peer: Peer, chainWork: bigint): boolean {
    // A node with an own rule (own-rule.ts) also fetches a weaker branch, so that it can report that it refuses it.
    if (this.chain.branches.own.rules.length > 0) return !trailsFar(chainWork, this.chain.tip);
    return (
      chainWork >= this.chain.tip.chainWork || this.extension.current.blocks.syncWith(peer) === 'whatever its work'
    );
  }

  /** Yields the peer that sent the headers, then peers known to have the block, then those that claim as much work. */
  *#peersThatHave(last: BlockNode, sender: Peer): Iterable<Peer> {
    yield sender;
    const others = this.peers.all.filter((peer) => peer !== sender);
    for (const peer of others) if (peer.has(last.hash)) yield peer;
    for (const peer of others) if (!peer.has(last.hash) && peer.tip.chainWork >= last.chainWork) yield peer;
  }
}
