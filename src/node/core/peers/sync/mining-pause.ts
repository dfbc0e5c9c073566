import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { ChainService } from '../../chain/chain.service.js';
import { PeersEvents } from '../peers.events.js';

const WINDOW_MS = 2_000;
/**
 * Minimum number of blocks per WINDOW_MS that counts as catching up. Catching up pauses this node's mining, so causing
 * it must be expensive. With a lower threshold, mining the required blocks would cost a peer no more work than this
 * node loses during the pause.
 */
const MIN_BLOCKS_PER_WINDOW = 64;

/**
 * Tracks whether blocks are arriving so fast that mining and announcing should pause until the rest has arrived. It
 * counts only received blocks that advance the tip, and never headers or a peer's claimed tip. Otherwise a peer could
 * halt this node by advertising a better branch and delivering it slowly or not at all.
 */
@Injectable()
export class MiningPause {
  #isCatchingUp = false;
  #blocks = 0;
  #timer: Timer | undefined;

  constructor(
    private readonly chain: ChainService,
    private readonly events: PeersEvents,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /**
   * Called just before the blocks from `first` to `last` are connected. They count only if they overtake our tip, so
   * those of a weaker or rejected side branch do not.
   */
  connecting(first: BlockNode, last: BlockNode): void {
    const ours = this.chain.tip.chainWork;
    if (first.parent!.chainWork > ours || last.chainWork <= ours) return;
    this.#blocks += last.height - first.height + 1;
    this.#timer ??= this.clock.after(WINDOW_MS, () => this.#windowOver());
    if (this.#blocks >= MIN_BLOCKS_PER_WINDOW) this.#set(true);
  }

  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#blocks = 0;
    this.#set(false);
  }

  #windowOver(): void {
    this.#timer = undefined;
    if (this.#blocks < MIN_BLOCKS_PER_WINDOW) return this.end();
    this.#blocks = 0;
    this.#timer = this.clock.after(WINDOW_MS, () => this.#windowOver());
  }

  #set(isCatchingUp: boolean): void {
    if (isCatchingUp === this.#isCatchingUp) return;
    this.#isCatchingUp = isCatchingUp;
    this.events.emit('catchingUp', isCatchingUp);
  }
}
