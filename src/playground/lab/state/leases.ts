import { every, type Clock, type Timer } from '../../../node/base/common/time/clock.js';

/**
 * Number of timer ticks after which an unrenewed lease expires. Ticks are counted instead of elapsed time, so that a
 * long pause of the process counts as only one tick. Renewals that were sent during the pause are then read before the
 * lease expires.
 */
const LEASE_STEPS = 5;
const LEASE_STEP_MS = 5_000;

/** A page keeps renewing the lease of its changes, so that they can be undone once the page is gone. */
export class Leases {
  readonly #stepsLeft = new Map<string, number>();
  readonly #timer: Timer;

  constructor(
    clock: Clock,
    private readonly expired: (lease: string) => void,
  ) {
    this.#timer = every(clock, LEASE_STEP_MS, () => this.#countDown());
  }

  renew(lease: string | undefined): void {
    if (lease !== undefined) this.#stepsLeft.set(lease, LEASE_STEPS);
  }

  end(lease: string): void {
    this.#stepsLeft.delete(lease);
    this.expired(lease);
  }

  clear(): void {
    this.#stepsLeft.clear();
  }

  stop(): void {
    this.#timer.cancel();
  }

  #countDown(): void {
    for (const [lease, steps] of this.#stepsLeft) {
      if (steps > 1) this.#stepsLeft.set(lease, steps - 1);
      else this.end(lease);
    }
  }
}
