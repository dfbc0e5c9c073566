import type { Random } from '../../src/node/common/random.js';

/** The seeds of the running test, for its errors (name-seeds.ts). */
export const drawnSeeds: number[] = [];

/** A new seed each time, or the one in MINICHAIN_SIM_SEED. */
export function drawSeed(): number {
  const seed = Number(process.env['MINICHAIN_SIM_SEED'] ?? Math.floor(Math.random() * 2 ** 32));
  drawnSeeds.push(seed);
  return seed;
}

/** Reproducible randomness (mulberry32); not for anything secret. */
export class SeededRandom implements Random {
  #state: number;

  constructor(readonly seed: number) {
    this.#state = seed >>> 0;
  }

  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let t = this.#state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => Math.floor(this.next() * 256));
  }

  /** A whole number in [0, limit). */
  below(limit: number): number {
    return Math.floor(this.next() * limit);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  /** Another source that goes its own way from here. */
  fork(): SeededRandom {
    return new SeededRandom(this.below(2 ** 32));
  }
}
