/*
 * A reindex leaves out a corrupt block and all blocks after it, and the node fetches them again. Until they are back,
 * the payments that spend their outputs look invalid. This class tells the sweep how long to hold such payments.
 */
import { Inject, Injectable } from '@nestjs/common';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { CLOCK, DATABASE } from '../../../base/common/injection-keys.js';
import type { Database } from '../../../base/storage/database.js';
import { deleteLostTip, loadLostTip, type LostTip } from '../../../base/storage/lost-tip.js';
import { unlessCorrupt } from '../../../base/storage/storage-errors.js';
import { ChainService } from '../../chain/chain.service.js';
import { MempoolStore } from '../store/mempool.store.js';

/** No peer may have the lost blocks, so the node gives up once its chain has not grown for this long. */
export const MAX_STALL_MS = 3_600_000;

@Injectable()
export class LostBlocks {
  onGivenUp: () => void = () => undefined;
  #tip: LostTip | undefined;
  #reachedHeight = -1;
  #stall: Timer | undefined;
  #isGivenUp = false;

  constructor(
    @Inject(DATABASE) private readonly database: Database,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly chain: ChainService,
    private readonly store: MempoolStore,
  ) {
    this.#tip = unlessCorrupt(() => loadLostTip(database));
  }

  /** Call this after the chain has changed. The wait ends when the lost tip is back, or the chain has outgrown it. */
  update(): 'awaited' | 'none' {
    if (this.#tip === undefined) return 'none';
    const { height } = this.chain.tip;
    const isBack = this.#tip.hash !== undefined && this.chain.node(this.#tip.hash) !== undefined;
    if (isBack || height > this.#tip.height || this.#isGivenUp) {
      this.store.transact(() => deleteLostTip(this.database), 'soon');
      this.#tip = undefined;
      this.stop();
      return 'none';
    }
    if (height > this.#reachedHeight) {
      this.#reachedHeight = height;
      this.#stall?.cancel();
      this.#stall = this.clock.after(MAX_STALL_MS, () => this.#giveUp());
    }
    return 'awaited';
  }

  #giveUp(): void {
    this.#isGivenUp = true;
    this.onGivenUp();
  }

  stop(): void {
    this.#stall?.cancel();
  }
}
