import type { ChainService } from '../../chain/chain.service.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import type { Logger } from '../../../base/common/logger.js';
import type { Turns } from '../../../base/common/turns.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { RuleError } from '../../../../consensus/rule-error.js';
import { SteppedWork } from '../../../../consensus/steps.js';
import { failureOf } from '../sessions/failure.js';
import type { WireError } from '../protocol/messages.js';
import type { Peer } from '../peer.js';
import { requestBlocks } from '../block-transfer/request-blocks.js';
import { verifyWireBlock } from '../protocol/wire.js';

const RETRY_MS = 10_000;

export interface BlockRepairDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly turns: Turns;
  readonly peers: () => readonly Peer[];
  readonly blame: (peer: Peer, error: RuleError | WireError) => void;
}

/**
 * Repairs blocks that are corrupt on this node's disk by fetching them again from any peer that has them. Retries until
 * every block that can be repaired while the node runs is intact.
 */
export class BlockRepair {
  readonly #deps: BlockRepairDeps;
  #timer: Timer | undefined;
  #isRunning = false;
  #isStopped = false;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: BlockRepairDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#unsubscribe = this.#deps.chain.events.on('damaged', () => this.#schedule(0));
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
    this.#timer ??= this.#deps.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#run().catch((error: unknown) => this.#deps.log.error({ err: error }, 'Repair of corrupt blocks failed'));
    });
  }

  async #run(): Promise<void> {
    const { chain } = this.#deps;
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
    return [...this.#deps.chain.damaged.blocks.values()].flatMap(({ node, isRepairable }) =>
      isRepairable ? [node] : [],
    );
  }

  async #repair(node: BlockNode): Promise<void> {
    const { chain, log, peers, blame } = this.#deps;
    for (const peer of peers()) {
      if (this.#isStopped) return;
      try {
        if (await this.#fetch(peer, node)) return;
      } catch (error) {
        const failure = failureOf(error);
        if (failure.of === 'self') throw error;
        if (failure.of === 'peer') blame(peer, failure.error);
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
    const { chain, turns } = this.#deps;
    const [block] = await requestBlocks(peer.session, { hashes: [node.hash] });
    if (block === undefined) return false;
    chain.damaged.repair(await new SteppedWork(verifyWireBlock(block.raw, chain)).finish(() => turns.next()));
    return true;
  }
}
