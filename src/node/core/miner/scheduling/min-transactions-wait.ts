import { plural } from '../../../../common/text/words.js';
import type { BlockTemplate } from '../block-template.js';

/** Mining was requested, but this node's own rule demands a larger block than the mempool can fill. */
export class TooFewTransactionsError extends Error {
  override readonly name = 'TooFewTransactionsError';

  constructor(
    readonly height: number,
    needed: number,
    readonly missing: number,
  ) {
    const lacking = `${plural(missing, 'entry', 'entries')} ${missing === 1 ? 'is' : 'are'} missing`;
    super(`this node's own rule demands at least ${needed} entries or payments in block ${height}, and ${lacking}`);
  }
}

/**
 * Lets the miner rest while its rule demands more transactions than it has. The template decides, and not the size of
 * the mempool, because some pending transactions may not fit into the block.
 */
export class MinTransactionsWait {
  #state: 'changed' | 'trying' | 'waiting' = 'changed';

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  /** Call this after anything that may alter the next template. */
  onChange(): void {
    this.#state = 'changed';
  }

  /** Call this before choosing the transactions, so that a change during the choice leads to another attempt. */
  onAttempt(): void {
    this.#state = 'trying';
  }

  /** If the template is too small, starts the wait and returns the error for those who have requested blocks. */
  judge({ parent, transactions }: BlockTemplate, needed: number): TooFewTransactionsError | undefined {
    const missing = needed - (transactions.length - 1);
    if (missing <= 0) return undefined;
    if (this.#state === 'trying') this.#state = 'waiting';
    return new TooFewTransactionsError(parent.height + 1, needed, missing);
  }
}
