import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { SteppedWork } from '../../../../consensus/steps.js';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { Turns } from '../../../base/common/time/turns.js';
import { ChainService } from '../../chain/chain.service.js';
import { requestBlocks } from '../block-transfer/request-blocks.js';
import { Penalties } from '../defence/penalties.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
import { verifyWireBlock } from '../protocol/wire.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { failureOf } from '../sessions/failure.js';

const RETRY_MS = 10_000;

/**
 * Repairs blocks that are corrupt on this node's disk by fetching them again from any peer that has them. Retries until
 * every block that can be repaired while the node runs is intact.
 */
@Injectable()
export class BlockRepair {
  #timer: Timer | undefined;
  #isRunning = false;
  #isStopped = false;
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly penalties: Penalties,
    private readonly turns: Turns,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
  ) {}

  start(): void {
    this.#unsubscribe = this.chain.events.on('damaged', () => this.#schedule(0));
    this.#schedule(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
    this.#timer?.cancel();
  }

  /** Retries immediately, because a new peer may have blocks that the others lack. */
  connected(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#schedule(0);
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped || this.#isRunning || this.#repairable().length === 0) return;
    this.#timer ??= this.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#run().catch((error: unknown) => this.log.error({ err: error }, 'Repair of corrupt blocks failed'));
    });
  }

  async #run(): Promise<void> {
    const { chain } = this;
    this.#isRunning = true;
    try {
      for (const node of this.#repairable()) {
        if (node === chain.genesis) chain.damaged.repairGenesis();
        else await this.#repair(node);
      }
    } finally {
      this.#isRunning = false;
      this.#schedule(RETRY_MS);
    }
  }

  #repairable(): BlockNode[] {
    return [...this.chain.damaged.blocks.values()].flatMap(({ node, isRepairable }) => (isRepairable ? [node] : []));
  }

  async #repair(node: BlockNode): Promise<void> {
    const { chain, log, peers, penalties } = this;
    for (const peer of peers.all) {
      if (this.#isStopped) return;
      try {
        if (await this.#fetch(peer, node)) return;
      } catch (error) {
        const failure = failureOf(error);
        if (failure.of === 'self') throw error;
        if (failure.of === 'peer') penalties.blame(peer, failure.error);
      }
    }
    if (chain.damaged.blocks.has(node)) {
      log.warn({ hash: node.hash, height: node.height }, `No peer has block ${node.height}, which is corrupt here`);
    }
  }

  /**
   * Fetches the block from the peer and repairs it. Returns false if the peer does not have the block.
   * @throws RequestFailedError, RuleError, WireError, or an internal error.
   */
  async #fetch(peer: Peer, node: BlockNode): Promise<boolean> {
    const { chain, turns } = this;
    const [block] = await requestBlocks(peer.session, { hashes: [node.hash] });
    if (block === undefined) return false;
    chain.damaged.repair(await new SteppedWork(verifyWireBlock(block.raw, chain)).finish(() => turns.next()));
    return true;
  }
}
