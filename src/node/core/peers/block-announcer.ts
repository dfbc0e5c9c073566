// How a block spreads. Whenever blocks join this node's chain, it sends them to every peer that is not known to have
// them. Each of those peers checks them (block-receiver.ts) and does the same, until the whole network has them.
import { Injectable } from '@nestjs/common';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import type { Block } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { TipChange } from '../chain/chain.events.js';
import { ChainService } from '../chain/chain.service.js';
import { AnnouncementPacing } from './block-relay/announcement-pacing.js';
import { intactBlock } from './block-transfer/serve-blocks.js';
import { CompactBlocks } from './compact-blocks/compact-blocks.js';
import { PeerTable } from './peer-table.js';
import type { Peer } from './peer.js';
import { PeersEvents } from './peers.events.js';
import type { Verdict } from './protocol/announcement.js';
import type { Body } from './protocol/messages.js';
import { encodeTip } from './protocol/wire.js';
import { BlockReports } from './reports/block-reports.js';
import { MiningPause } from './sync/mining-pause.js';

/**
 * If more blocks than this are connected together, only the tip is announced. Peers that lack the rest request headers.
 */
const MAX_ANNOUNCED_BLOCKS = 8;
const VERDICT_TIMEOUT_MS = 30_000;

@Injectable()
export class BlockAnnouncer {
  #subscriptions: (() => void)[] = [];
  /** The last block that `announceFound` sent before it was stored. */
  #sentEarly: Hash | undefined;

  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly events: PeersEvents,
    private readonly pause: MiningPause,
    private readonly pacing: AnnouncementPacing,
    private readonly compactBlocks: CompactBlocks,
    private readonly reports: BlockReports,
  ) {}

  /** Passes on the blocks that have joined the chain. Called for each of the chain's 'tip' events. */
  passOn({ connected, arrived, tip }: TipChange): void {
    // The other nodes already have the blocks that this node is catching up on.
    if (this.pause.isCatchingUp) return;
    const announced = connected.length > MAX_ANNOUNCED_BLOCKS ? connected.slice(-1) : connected;
    for (const node of announced) this.announce(node, arrived.get(node));
    // That block went out with our previous tip, so the peers have yet to hear of the new one.
    if (tip.hash === this.#sentEarly) this.pacing.sendTipSoon();
  }

  /**
   * Sends a block to the peers that lack it.
   * @param block the block, if it is in memory. Otherwise its bytes are read from disk.
   */
  announce(node: BlockNode, block?: Block): void {
    const lacking = this.peers.all.filter((peer) => this.#lacks(peer, node));
    // Leaves out peers whose link is congested, and members that get the block from its sender. They are told our tip
    // within a second instead, and fetch the block if they still lack it (catch-up.ts).
    const receivers = this.pacing.choose(lacking, node);
    if (receivers.length === 0) return;
    const raw = block?.bytes ?? intactBlock(this.chain, node.hash);
    if (raw === undefined) return;
    for (const peer of receivers) void this.#send(peer, node, this.#messageFor(peer, raw, block));
  }

  #lacks(peer: Peer, node: BlockNode): boolean {
    // A peer with more work does not need our blocks. One with equal work does, or it would never notice the tie.
    const hasMoreWork = peer.tip.chainWork > node.chainWork && peer.tip.chainWork > this.chain.tip.chainWork;
    if (peer.has(node.hash) || (hasMoreWork && peer.followsMostWork)) return false;
    // If the peer's tip is in our chain, the peer has all blocks up to it.
    const theirTip = this.chain.node(peer.tip.hash);
    return theirTip === undefined || theirTip.height < node.height || !this.chain.isActive(theirTip);
  }

  /** A large block is sent in compact form: without the entries that the peer already has in its mempool. */
  #messageFor(peer: Peer, raw: Buffer, block: Block | undefined): Body {
    const tip = encodeTip(this.chain.tip);
    const compact = block && this.compactBlocks.announcementFor(peer, block);
    if (compact === undefined) return { $case: 'newBlock', value: { block: { raw }, tip } };
    return { $case: 'newCompactBlock', value: { ...compact, tip } };
  }

  async #send(peer: Peer, node: BlockNode, message: Body): Promise<void> {
    peer.known.add(node.hash);
    const request = (): Promise<Verdict> => peer.session.request(message, 'verdict', VERDICT_TIMEOUT_MS);
    const hasAnswered = await this.reports.awaitVerdict(peer, node, request);
    if (!hasAnswered) peer.known.delete(node.hash);
  }

  /**
   * Sends a verified block that this node mined on the current tip, before the block is stored. Waiting for the disk
   * here and again at each peer would slow the block's spread, so more blocks would be lost to forks. Bitcoin Core also
   * relays a new block before connecting it. Until the block is stored, our messages still report the previous tip.
   */
  announceFound(block: VerifiedBlock): void {
    if (this.pause.isCatchingUp) return;
    this.#sentEarly = block.hash;
    this.announce(linkHeader(block.hash, block.header, this.chain.tip), block);
  }

  start(): void {
    const { chain, events } = this;
    this.#subscriptions = [
      chain.events.on('tip', (change) => this.passOn(change)),
      // Make up for the silence while this node was catching up.
      events.on('catchingUp', (isCatchingUp) => {
        if (!isCatchingUp) this.announce(chain.tip);
      }),
      events.on('sync', (state) => {
        if (state === 'idle') this.announce(chain.tip);
      }),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.pacing.stop();
  }
}
