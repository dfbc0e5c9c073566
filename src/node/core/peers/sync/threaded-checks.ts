// Only for speed: a sync verifies a block's signatures on another thread, and remembers the valid ones. Nothing is
// rejected here. The ordinary check follows, skips what is remembered, and names the rule that anything else breaks.
//
// The thread gets all signatures of the block in advance, so that it has work while the main thread commits the
// previous block. They go in batches, because a message to a thread costs about as much as a verification.
import type { Block } from '../../../../consensus/block.js';
import { checkBlock } from '../../../../consensus/check-block.js';
import { unlessRuleBroken } from '../../../../consensus/rule-error.js';
import type { Steps } from '../../../../consensus/steps.js';
import { checkSignedParts, hasSignature, type Transaction } from '../../../../consensus/transaction.js';
import type { SignatureThread } from '../../../base/signatures/signature-thread.js';
import type { ChainService } from '../../chain/chain.service.js';

/** Fewer signatures are not worth the wait. */
export const MIN_SIGNATURES = 50;
export const BATCH_SIGNATURES = 128;
/** The cost of preparing one signature for the thread, in the units of Steps. */
const HAND_OVER_COST = 2;

type Chain = Pick<ChainService, 'params' | 'signatures'>;

export class ThreadedChecks {
  #runningBatches = 0;
  #isHandedOver = false;
  #isStopped = false;

  private constructor(
    private readonly unchecked: readonly Transaction[],
    private readonly thread: SignatureThread,
    private readonly chain: Chain,
    private readonly onDone: () => void,
  ) {}

  /** Returns undefined if the block is left to the ordinary check alone. `onDone` is called when isRunning ends. */
  static of(block: Block, chain: Chain, onDone: () => void): ThreadedChecks | undefined {
    const { thread } = chain.signatures;
    if (thread === undefined) return undefined;
    const unchecked = block.transactions.filter((one) => hasSignature(one) && !chain.signatures.has(one.id));
    if (unchecked.length < MIN_SIGNATURES || unlessRuleBroken(() => passesCheapRules(block, chain)) !== true) {
      return undefined;
    }
    return new ThreadedChecks(unchecked, thread, chain, onDone);
  }

  /** True while all that remains is to wait for the thread. */
  get isRunning(): boolean {
    return this.#isHandedOver && this.#runningBatches > 0;
  }

  /** Sends the signatures to the thread, until one of them turns out to be invalid. */
  *handOver(): Steps<void> {
    for (let at = 0; at < this.unchecked.length && !this.#isStopped; at += BATCH_SIGNATURES) {
      const batch = this.unchecked.slice(at, at + BATCH_SIGNATURES);
      yield batch.length * HAND_OVER_COST;
      const parts = unlessRuleBroken(() => batch.map((one) => checkSignedParts(one, this.chain.params.genesis.hash)));
      if (parts === undefined) break;
      void this.#remember(batch, this.thread.verify(parts));
    }
    this.#isHandedOver = true;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #remember(batch: readonly Transaction[], verdicts: Promise<boolean[]>): Promise<void> {
    this.#runningBatches++;
    // After a fault of the thread, the ordinary check tries again.
    const isValid = await verdicts.catch((): boolean[] => []);
    for (const [at, { id }] of batch.entries()) {
      if (isValid[at] === true) this.chain.signatures.add(id);
      else this.stop();
    }
    this.#runningBatches--;
    if (this.#isHandedOver && !this.isRunning) this.onDone();
  }
}

/** A body that its header does not commit to costs the sender no work, so it must cost us no signature. */
function passesCheapRules(block: Block, { params }: Chain): true {
  checkBlock(block, params);
  return true;
}
