import { list } from '../../../common/words.js';
import type { Clock } from '../../base/common/clock.js';

const QUIET_MS = 10 * 60_000;

/**
 * Delays version 1 of the member list in a network that has run minichain 0.2. Once version 1 is in force, nodes that
 * still run 0.2 no longer see blocks become final. This node therefore approves version 1 only after it has seen no
 * such node for ten minutes.
 */
export class Migration {
  /** Returns the node ids of connected peers that support votes but not list versions. */
  oldPeers: () => readonly string[] = () => [];
  #quietSinceMs: number;
  #isForced = false;

  constructor(private readonly clock: Clock) {
    this.#quietSinceMs = clock.monotonicMs();
  }

  get isWaiting(): boolean {
    return !this.#isForced && this.#remainingMs > 0;
  }

  /** Describes what the migration is waiting for. */
  get reason(): string {
    const start = 'the member list moves into the log';
    const skip = '`minichain member migrate` skips the wait';
    const minutes = `${Math.ceil(this.#remainingMs / 60_000)} min`;
    const oldPeers = this.oldPeers();
    if (oldPeers.length === 0) return `${start} in ${minutes}, unless a node of minichain 0.2 connects; ${skip}`;
    return `${start} 10 min after the last old node is gone: upgrade ${list(oldPeers)}; ${skip}`;
  }

  /** Restarts the wait if an old peer is connected. */
  poll(): void {
    if (this.oldPeers().length > 0) this.#quietSinceMs = this.clock.monotonicMs();
  }

  force(): void {
    this.#isForced = true;
  }

  get #remainingMs(): number {
    return this.#quietSinceMs + QUIET_MS - this.clock.monotonicMs();
  }
}
