import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { CLOCK, RANDOM } from '../../../node/base/common/injection-keys.js';
import { between, type Random } from '../../../node/base/common/random.js';
import type { Channel } from '../../../node/core/peers/sessions/channel.js';
import type { LinkFault } from '../state/lab-state.js';
import { DelayedChannel } from './delayed-channel.js';

/** Delays the messages of current and future sessions, in both directions and without changing their order. */
@Injectable()
export class SlowLinks {
  #faults: readonly LinkFault[] = [];
  #baseMs: ReadonlyMap<string, number> = new Map();

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
  ) {}

  /** @param baseMs the delay that the links with `nodeIds` have in addition to their faults. */
  set(faults: readonly LinkFault[], nodeIds: readonly string[], baseMs: number): void {
    this.#faults = faults;
    this.#baseMs = new Map(nodeIds.map((nodeId) => [nodeId, baseMs]));
  }

  /** Wraps a channel so that it applies the link's delay once the peer's node id is known. */
  wrap(channel: Channel): Channel {
    return new DelayedChannel(channel, this.clock, (nodeId) => {
      const delay = this.#faults.find(({ peerId, cut }) => peerId === nodeId && !cut);
      const ownMs = delay === undefined ? 0 : between(this.random, delay.delayMs, delay.delayMs + delay.jitterMs);
      return (this.#baseMs.get(nodeId) ?? 0) + ownMs;
    });
  }
}
