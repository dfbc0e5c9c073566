import { list } from '../../common/words.js';
import type { Clock } from '../common/clock.js';

const QUIET_MS = 10 * 60_000;

/**
 * Delays version 1 in a network that minichain 0.2 has run. Nodes of that release get no finality after it, so this node
 * approves version 1 only when it has seen none of them for ten minutes.
 */
export class Migration {
  /** The node ids of the connected peers that follow votes, but not versions of the list. */
  oldPeers: () => readonly string[] = () => [];
  #quietSinceMs: number;
  #isForced = false;

  constructor(private readonly clock: Clock) {
    this.#quietSinceMs = clock.monotonicMs();
  }

  get isWaiting(): boolean {
    return !this.#isForced && this.#remainingMs > 0;
  }

  /** What the node waits for. */
  get reason(): string {
    const start = 'the member list moves into the log';
    const skip = '`minichain member migrate` skips the wait';
    const minutes = `${Math.ceil(this.#remainingMs / 60_000)} min`;
    const oldPeers = this.oldPeers();
    if (oldPeers.length === 0) return `${start} in ${minutes}, unless a node of minichain 0.2 connects; ${skip}`;
    return `${start} 10 min after the last old node is gone: upgrade ${list(oldPeers)}; ${skip}`;
  }

  /** Starts the wait again if an old peer is connected. */
  look(): void {
    if (this.oldPeers().length > 0) this.#quietSinceMs = this.clock.monotonicMs();
  }

  force(): void {
    this.#isForced = true;
  }

  get #remainingMs(): number {
    return this.#quietSinceMs + QUIET_MS - this.clock.monotonicMs();
  }
}
