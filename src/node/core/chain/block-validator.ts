import { nowSeconds, type Clock } from '../../base/common/clock.js';
import type { Faults } from '../../base/common/faults.js';
import { LogLimiter, type LimitedLine } from '../../base/common/log-limiter.js';
import type { Logger } from '../../base/common/logger.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { checkBlockContext, checkConnect } from '../../../consensus/check-block.js';
import { checkHeaderContext, checkProofOfWork } from '../../../consensus/check-header.js';
import type { Hash } from '../../../consensus/codec.js';
import type { BlockHeader } from '../../../consensus/header.js';
import type { ConsensusParams } from '../../../consensus/params.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { Steps } from '../../../consensus/steps.js';
import { isEntry } from '../../../consensus/transaction.js';
import { verifyInSteps, type CheckedSignatures, type VerifiedBlock } from '../../../consensus/verify-block.js';
import type { AcceptOutcome } from './chain.events.js';
import type { ChainMetrics } from './reports/chain.metrics.js';
import type { ChainState } from './tree/chain-state.js';
import { Draft } from './draft.js';
import type { OrphanPool } from './orphan-pool.js';
import type { ReorgGuard } from './branches/reorg-guard.js';
import type { BlockReader } from './reads/block-reader.js';
import type { ChainStore } from './store/chain.store.js';
import type { LookAhead } from './store/entry-index.store.js';

/**
 * All refused blocks share one log rate limit. A limit per peer is not possible here, because the chain does not know
 * which peer sent a block.
 */
const REFUSED: LimitedLine = { level: 'info', kind: 'refused blocks', host: 'peers' };
/** Above this many transactions, looking up a block's entries and storing the block takes tens of milliseconds. */
const BIG_BLOCK_TRANSACTIONS = 1_000;
/**
 * Cost of one step of looking up a block's entries in the entry index (see Steps). The cost is high because, in a large
 * index, each entry is on a different database page.
 */
const LOOK_UP_COST = 4_000;

export interface BlockValidatorOptions {
  readonly params: ConsensusParams;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Pick<ChainMetrics, 'rejected'>;
  readonly faults: Pick<Faults, 'report'>;
  readonly store: ChainStore;
  readonly state: ChainState;
  readonly reader: BlockReader;
  readonly orphans: OrphanPool;
  readonly guard: ReorgGuard;
  readonly signatures: CheckedSignatures;
}

/**
 * Validates blocks: the header, the context-free rules, and the rules that depend on the block's branch. Each rule
 * violation is counted and logged. A violation that makes the block permanently invalid is also recorded in the
 * database.
 */
export class BlockValidator {
  readonly #options: BlockValidatorOptions;
  readonly #logLimiter: LogLimiter;
  readonly #lookAheads = new WeakMap<Block, LookAhead>();

  constructor(options: BlockValidatorOptions) {
    this.#options = options;
    this.#logLimiter = new LogLimiter(options.log, options.clock);
  }

  /**
   * Runs every check that needs only the 80-byte header.
   * @returns the outcome if the block is already known, or undefined if its body must be validated.
   * @throws RuleError
   */
  header(hash: Hash, header: BlockHeader): AcceptOutcome | undefined {
    const { clock, params, state } = this.#options;
    return this.validating(hash, () => {
      const known = this.outcomeOfKnown(hash, state.node(hash));
      if (known !== undefined) return known;
      checkProofOfWork(header, hash, params);
      const parent = state.node(header.previousHash);
      if (parent === undefined) this.checkParentVerdict(header);
      else checkHeaderContext(header, hash, parent, params, nowSeconds(clock));
      return undefined;
    });
  }

  /**
   * Checks the context-free rules. For a big block, also looks up its entries in the entry index ahead of time.
   * @throws RuleError
   */
  *body(block: Block): Steps<VerifiedBlock> {
    const { params, signatures, store } = this.#options;
    const isBig = block.transactions.length > BIG_BLOCK_TRANSACTIONS;
    let verified: VerifiedBlock;
    try {
      verified = yield* verifyInSteps(block, params, signatures);
    } catch (error) {
      throw this.#refused(block.hash, error);
    }
    if (!isBig) return verified;
    const ahead = store.lookAhead(verified);
    this.#lookAheads.set(verified, ahead);
    while (!ahead.isDone) {
      yield LOOK_UP_COST;
      ahead.step();
    }
    // Account in advance for the caller's cost of storing the block.
    yield block.transactions.length;
    return verified;
  }

  /**
   * Checks the contextual rules for a verified block as a child of the current tip.
   * @throws RuleError
   */
  onTip(block: VerifiedBlock): void {
    const { state } = this.#options;
    this.validating(block.hash, () => this.checkInBranch(block, state.tip, new Draft(state)));
  }

  /**
   * Checks a block against its own branch. Every block is checked when it is stored, even a side block, so a later
   * reorganisation cannot run into an invalid block.
   * @throws RuleError
   */
  checkInBranch(block: VerifiedBlock, parent: BlockNode, draft: Draft): void {
    const { clock, params } = this.#options;
    checkHeaderContext(block.header, block.hash, parent, params, nowSeconds(clock));
    checkBlockContext(block, parent.height + 1);
    this.#checkEntries(block, parent, draft);
  }

  /**
   * Runs `check` for a block, and counts, logs and records any rule violation.
   * @throws whatever `check` throws.
   */
  validating<T>(hash: Hash, check: () => T): T {
    try {
      return check();
    } catch (error) {
      throw this.#refused(hash, error);
    }
  }

  /**
   * Returns the outcome for a block that is already stored or in the orphan pool, otherwise undefined.
   * @throws RuleError if the block was found invalid before.
   */
  outcomeOfKnown(hash: Hash, node: BlockNode | undefined): AcceptOutcome | undefined {
    if (node !== undefined) return { kind: 'duplicate' };
    const { orphans, store } = this.#options;
    const code = store.verdicts.codeOf(hash);
    if (code !== undefined) throw new RuleError(code, `block ${hash} was found invalid before`);
    const orphan = orphans.get(hash);
    return orphan && { kind: 'orphan', missing: orphans.missingAncestor(orphan) };
  }

  /** @throws RuleError `bad-prevblk` if the parent is known to be invalid. */
  checkParentVerdict({ previousHash }: BlockHeader): void {
    if (this.#options.store.verdicts.codeOf(previousHash) === undefined) return;
    throw new RuleError('bad-prevblk', `parent ${previousHash} is invalid`, { parent: previousHash });
  }

  #checkEntries(block: VerifiedBlock, parent: BlockNode, draft: Draft): void {
    const { reader, state, store } = this.#options;
    const ahead = this.#lookAheads.get(block);
    const locations = ahead?.isDone
      ? ahead.locations
      : store.findLocations(block.transactions.filter(isEntry).map(({ id }) => id));
    if (locations.size === 0) return;
    const ancestry = new Ancestry(state, parent);
    checkConnect(block, (id) => {
      const candidates = locations.get(id);
      const isInBranch = (node: BlockNode): boolean => ancestry.includes(node);
      return candidates !== undefined && reader.findEntry(id, isInBranch, draft, candidates) !== undefined;
    });
  }

  #refused(hash: Hash, error: unknown): unknown {
    if (!(error instanceof RuleError)) return error;
    const { faults, guard, metrics, store } = this.#options;
    if (error.invalidatesBlock) {
      try {
        store.markInvalid(hash, error.code);
      } catch (fault) {
        if (!store.isInTransaction) faults.report(fault as Error);
        return fault;
      }
    }
    metrics.rejected.inc({ code: error.code });
    // Report a conflict with a pinned block only when it is first found. If the same block arrives again, the error is
    // built from the stored verdict and has no `expected` field.
    if (error.code === 'checkpoint-mismatch' && error.data['expected'] !== undefined)
      guard.reportPinnedBlockConflict(error);
    else this.#logLimiter.write(REFUSED, { hash, code: error.code, ...error.data }, `Block refused: ${error.message}`);
    return error;
  }
}

export interface ActiveChain {
  isActive(node: BlockNode): boolean;
}

/**
 * Tests in constant time whether a block belongs to the chain that ends at a given block, which may be on any branch.
 * The constructor walks that branch down to the active chain. An instance becomes invalid when the active chain
 * changes.
 */
export class Ancestry {
  readonly #branch = new Set<BlockNode>();
  /** The highest block that this chain shares with the active chain. */
  readonly #fork: BlockNode;

  constructor(
    private readonly chain: ActiveChain,
    end: BlockNode,
  ) {
    let at = end;
    for (; !chain.isActive(at); at = at.parent!) this.#branch.add(at);
    this.#fork = at;
  }

  includes(node: BlockNode): boolean {
    return this.#branch.has(node) || (node.height <= this.#fork.height && this.chain.isActive(node));
  }
}
