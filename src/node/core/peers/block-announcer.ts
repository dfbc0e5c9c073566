import type { TipChange } from '../chain/chain.events.js';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../../base/common/clock.js';
import { Deadline } from '../../base/common/deadline.js';
import { LogLimiter } from '../../base/common/log-limiter.js';
import type { Logger } from '../../base/common/logger.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import type { Block } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { Verdict_Result } from './generated/minichain/v1/peer.js';
import type { BlockPolicy } from './extension/block-policy.js';
import { isFresh } from './block-receiver.js';
import type { CompactBlocks } from './compact-blocks/compact-blocks.js';
import type { Body } from './protocol/messages.js';
import type { Peer } from './peer.js';
import { intactBlock } from './block-transfer/serve-blocks.js';
import { encodeTip } from './protocol/wire.js';

/**
 * If more blocks than this are connected together, only the tip is announced. Peers that lack the rest request headers.
 */
const MAX_ANNOUNCED_BLOCKS = 8;
const VERDICT_TIMEOUT_MS = 30_000;
/**
 * Minimum interval between the pings that announce our tip. At the lowest difficulties, one ping per block would exceed
 * the peers' rate limit.
 */
const TIP_INTERVAL_MS = 200;
/** The interval for peers that get the blocks from their sender. A peer that the sender left out learns of them this late. */
const SERVED_TIP_INTERVAL_MS = 1_000;
/** Text from a peer is truncated to this length in the log. */
const MAX_LOGGED_CHARS = 200;

export interface BlockAnnouncerPorts {
  peers(): Iterable<Peer>;
  policy(): BlockPolicy;
  /** Called when the peer accepts a recently mined block from us. */
  clockAgreed(peer: Peer): void;
  /** Called when the peer rejects our block because its time is in the peer's future. */
  refusedAsTooNew(peer: Peer): void;
  /** Called with the time that a peer took to confirm an announced block. */
  delivered(tookMs: number): void;
  broadcastTip(): void;
  /** Whether a long sync is running. Its blocks are not announced, because other nodes already have them. */
  isCatchingUp(): boolean;
}

export interface BlockAnnouncerDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly compactBlocks: CompactBlocks;
  readonly ports: BlockAnnouncerPorts;
}

/**
 * Announces new blocks, once to each peer that is not known to have them. A received block is committed before it is
 * relayed. A block that this node mined is sent while it is being stored.
 */
export class BlockAnnouncer {
  readonly #chain: ChainService;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #compactBlocks: CompactBlocks;
  readonly #ports: BlockAnnouncerPorts;
  #unsubscribe: (() => void) | undefined;
  #sentEarly: Hash | undefined;
  readonly #tipDeadline: Deadline;
  /** Monotonic times at which the tip was last sent, and at which it is due. */
  #tipSentMs = -Infinity;
  #tipDueMs = Infinity;
  readonly #logLimiter: LogLimiter;

  constructor({ chain, clock, log, compactBlocks, ports }: BlockAnnouncerDeps) {
    this.#chain = chain;
    this.#clock = clock;
    this.#log = log;
    this.#compactBlocks = compactBlocks;
    this.#ports = ports;
    this.#logLimiter = new LogLimiter(log, clock);
    this.#tipDeadline = new Deadline(clock, () => this.#sendTip());
  }

  start(): void {
    this.#unsubscribe = this.#chain.events.on('tip', this.#onTip);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#tipDeadline.cancel();
  }

  /** Announces an existing block to the peers that are not known to have it. */
  announceAgain(node: BlockNode): void {
    this.#announceBlocks([node]);
  }

  /** Announces the current tip to the peers that are not ahead of it. */
  announceTip(): void {
    this.#announceBlocks([this.#chain.tip]);
  }

  /**
   * Sends a verified block that this node mined on the current tip, before the block is stored. Waiting for the disk
   * here and again at each peer would slow the block's spread, so more blocks would be lost to forks. Bitcoin Core also
   * relays a new block before connecting it (BIP 152). Until the block is stored, our messages still report the
   * previous tip.
   */
  announceFound(block: VerifiedBlock): void {
    if (this.#ports.isCatchingUp()) return;
    this.#sentEarly = block.hash;
    this.#send(linkHeader(block.hash, block.header, this.#chain.tip), block);
  }

  readonly #onTip = ({ connected, arrived, tip }: TipChange): void => {
    if (this.#ports.isCatchingUp()) return;
    this.#announceBlocks(connected, arrived);
    if (tip.hash === this.#sentEarly) this.#scheduleTip(TIP_INTERVAL_MS);
  };

  #scheduleTip(intervalMs: number): void {
    this.#tipDueMs = Math.min(this.#tipDueMs, this.#tipSentMs + intervalMs);
    this.#tipDeadline.set(this.#tipDueMs);
  }

  #sendTip(): void {
    this.#tipSentMs = this.#clock.monotonicMs();
    this.#tipDueMs = Infinity;
    this.#ports.broadcastTip();
  }

  /** @param arrived the blocks that are still in memory. The others are read from disk. */
  #announceBlocks(connected: readonly BlockNode[], arrived: TipChange['arrived'] = new Map()): void {
    for (const node of connected.length > MAX_ANNOUNCED_BLOCKS ? connected.slice(-1) : connected) {
      this.#send(node, arrived.get(node));
    }
  }

  /** @param block the block, if it is in memory. Otherwise its bytes are read from disk and sent in full. */
  #send(node: BlockNode, block: Block | undefined): void {
    const { tip } = this.#chain;
    const chainWork = node.chainWork > tip.chainWork ? node.chainWork : tip.chainWork;
    // A peer with more work does not need our blocks, unless it may choose a chain with less. A peer with equal work
    // does need them, or it would never notice the tie.
    const isLacking = (peer: Peer): boolean =>
      (peer.tip.chainWork <= chainWork || !peer.followsMostWork) &&
      !peer.known.has(node.hash) &&
      !this.#isBelowTipOf(peer, node);
    const peers = [...this.#ports.peers()];
    const senders = peers.filter(({ announced }) => announced.has(node.hash));
    const isServed = (peer: Peer): boolean => senders.some((sender) => this.#ports.policy().isServedBy(peer, sender));
    const all = peers.filter(isLacking);
    const unserved = all.filter((peer) => !isServed(peer));
    const lacking = unserved.filter((peer) => !peer.session.isBehind);
    // The other peers get only the tip. A peer with a congested link then requests the blocks at its own pace.
    if (lacking.length < unserved.length) this.#scheduleTip(TIP_INTERVAL_MS);
    if (unserved.length < all.length) this.#scheduleTip(SERVED_TIP_INTERVAL_MS);
    const raw = lacking.length === 0 ? undefined : (block?.bytes ?? intactBlock(this.#chain, node.hash));
    if (raw === undefined) return;
    for (const peer of lacking) {
      peer.known.add(node.hash);
      void this.#announce(peer, node, this.#announcementFor(peer, raw, block));
    }
  }

  /**
   * Reports whether the block is already in the peer's chain. This keeps a block that we got through a sync from being
   * sent back to the peer that supplied it.
   */
  #isBelowTipOf(peer: Peer, node: BlockNode): boolean {
    const tip = this.#chain.node(peer.tip.hash);
    return tip !== undefined && tip.height >= node.height && this.#chain.isActive(tip);
  }

  #announcementFor(peer: Peer, raw: Buffer, block: Block | undefined): Body {
    const tip = encodeTip(this.#chain.tip);
    const compact = block && this.#compactBlocks.announcementFor(peer, block);
    if (compact === undefined) return { $case: 'newBlock', value: { block: { raw }, tip } };
    return { $case: 'newCompactBlock', value: { ...compact, tip } };
  }

  async #announce(peer: Peer, node: BlockNode, body: Body): Promise<void> {
    const sentAtMs = this.#clock.monotonicMs();
    try {
      const verdict = await peer.session.request(body, 'verdict', VERDICT_TIMEOUT_MS);
      const { result } = verdict;
      if (result === Verdict_Result.RESULT_ACCEPTED || result === Verdict_Result.RESULT_DUPLICATE) {
        this.#ports.delivered(this.#clock.monotonicMs() - sentAtMs);
        if (isFresh(node, this.#clock)) this.#ports.clockAgreed(peer);
      }
      if (result === Verdict_Result.RESULT_REJECTED) {
        const [code, detail] = [verdict.code, verdict.detail].map((text) => text.slice(0, MAX_LOGGED_CHARS));
        if (code === 'time-too-new') this.#ports.refusedAsTooNew(peer);
        else {
          const facts = { block: node.hash, peer: peer.nodeId, code, detail };
          const line = { level: 'warn', kind: 'our blocks that were refused', host: peer.session.remoteHost } as const;
          this.#logLimiter.write(line, facts, `Peer ${peer.nodeId} refused our block ${node.height}: ${code}`);
        }
      }
    } catch (error) {
      peer.known.delete(node.hash);
      this.#log.debug(
        { block: node.hash, peer: peer.nodeId, reason: String(error) },
        `Peer ${peer.nodeId} did not respond to the announcement of block ${node.height}`,
      );
    }
  }
}
