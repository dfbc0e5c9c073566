import type { Clock } from '../../../base/common/time/clock.js';
import type { Faults } from '../../../base/common/faults.js';
import { LogLimiter, type LimitedLine } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { plural } from '../../../../common/text/words.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { RuleError } from '../../../../consensus/rule-error.js';
import type { AcceptOutcome, StoredBlock, TipChange } from '../chain.events.js';
import type { ChainMetrics } from './chain.metrics.js';
import { RejectedBlocks } from './rejected-blocks.js';

/**
 * All rejected blocks share one log rate limit. A limit per peer is not possible here, because the chain does not know
 * which peer sent a block.
 */
const REJECTED: LimitedLine = { level: 'info', kind: 'refused blocks', host: 'peers' };
const BREACHES: LimitedLine = { level: 'info', kind: "branches that break this node's own rule", host: 'peers' };
const MAX_REPORTED = 1_000;

/** Tells the operator what the chain did, through the log, the metrics and the node's health. */
export class ChainReporter {
  readonly log: Logger;
  readonly fault: (error: Error) => void;
  /**
   * Why the node last refused a branch, which may have left it on a different chain from its peers. Cleared when the
   * tip switches branches.
   */
  refusedBranch: string | undefined;
  /** Like `refusedBranch`, but set only by a conflict with a pinned block. */
  pinnedBlockConflict: string | undefined;
  readonly rejectedBlocks = new RejectedBlocks();
  /** Messages of the pinned block conflicts that have already been reported. */
  readonly #reported = new Set<string>();
  readonly #logLimiter: LogLimiter;

  constructor(
    logger: Logger,
    clock: Clock,
    private readonly metrics: ChainMetrics,
    faults: Faults,
  ) {
    this.log = logger.child({ module: 'chain' });
    this.fault = faults.report;
    this.#logLimiter = new LogLimiter(this.log, clock);
  }

  /** Measures how long it takes to accept blocks. Call the result to stop. */
  startTimer(blockCount: number): () => void {
    return this.metrics.acceptSeconds.startTimer({ call: blockCount === 1 ? 'one' : 'batch' });
  }

  /**
   * @param outcomes the outcomes of the submitted blocks.
   * @param stored all blocks that the commit stored, including adopted orphans.
   */
  committed(outcomes: readonly AcceptOutcome[], stored: readonly StoredBlock[], change: TipChange | undefined): void {
    const { log, metrics } = this;
    for (const { kind } of outcomes) {
      if (kind === 'orphan' || kind === 'duplicate') metrics.accepted.inc({ outcome: kind });
    }
    for (const { block, outcome } of stored) {
      metrics.accepted.inc({ outcome: outcome.kind });
      if (outcome.kind === 'reorganised') metrics.reorgDepth.observe(outcome.depth);
      if (outcome.kind === 'side') {
        log.debug({ hash: block.hash, height: outcome.node.height }, `Side block ${outcome.node.height} stored`);
      }
    }
    if (change === undefined) return;
    const { tip, forkPoint, connected, disconnected } = change;
    metrics.connected.inc(connected.length);
    const facts = { height: tip.height, hash: tip.hash, connected: connected.length };
    // The code that mined or received a block has already logged it, so extending the chain is logged only at debug
    // level. A reorganisation is logged nowhere else, so it is logged at info level.
    if (disconnected.length === 0) log.debug(facts, `Chain extended to block ${tip.height}`);
    else {
      const undone = plural(disconnected.length, 'block');
      log.info(
        { ...facts, disconnected: disconnected.length, forkHeight: forkPoint.height },
        `Reorganisation after block ${forkPoint.height}: undid ${undone}, new tip ${tip.height}`,
      );
    }
  }

  rejected(hash: Hash, previousHash: Hash, error: RuleError): void {
    const { code, data, message } = error;
    this.rejectedBlocks.add(hash, previousHash, code);
    this.metrics.rejected.inc({ code });
    // Report a conflict with a pinned block only when it is first found. If the same block arrives again, the error is
    // built from the saved code and has no `expected` field.
    if (code === 'checkpoint-mismatch' && data['expected'] !== undefined) this.conflictWithPinnedBlock(error);
    else {
      const facts = { hash, code, detail: message, ...data };
      this.#logLimiter.write(REJECTED, facts, `Refused a block: it breaks the rule ${code}`);
    }
  }

  refusedByOwnRule({ hash, height, reason }: { hash: Hash; height: number; reason: string }): void {
    const text = `Refused block ${height} and all blocks on top of it: ${reason}`;
    this.#logLimiter.write(BREACHES, { hash, height, code: 'own-rule' }, text);
  }

  /**
   * Counts and logs a block or header that differs from the pinned block at its height, once. The metric label and
   * the message use the word "checkpoint", because blocks are pinned with the setting `blockchain.checkpoints`.
   */
  conflictWithPinnedBlock({ message, data }: RuleError): void {
    if (this.#reported.has(message)) return;
    if (this.#reported.size >= MAX_REPORTED) this.#reported.clear();
    this.#reported.add(message);
    this.metrics.reorgsRefused.inc({ reason: 'checkpoint' });
    this.refusedBranch =
      this.pinnedBlockConflict = `Branch refused because of a pinned block (blockchain.checkpoints): ${message}`;
    this.log.warn(data, this.refusedBranch);
  }

  branchTooDeep({ hash, height }: BlockNode, fork: BlockNode, depth: number, maxReorgDepth: number): void {
    this.metrics.reorgsRefused.inc({ reason: 'max_reorg_depth' });
    this.refusedBranch = `Branch with more work refused: it would disconnect ${depth} blocks, max_reorg_depth allows ${maxReorgDepth}`;
    this.log.warn({ hash, height, forkHeight: fork.height, depth, maxReorgDepth }, this.refusedBranch);
  }

  /** Runs `write`. An error is reported as a fault of this node, and thrown again. */
  reportingFaults(write: () => void): void {
    try {
      write();
    } catch (error) {
      this.fault(error as Error);
      throw error;
    }
  }
}
