import type * as fc from 'fast-check';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { mutate } from './mutate.js';

/** The result of one input: accepted, or rejected in the documented way. */
export type Outcome = 'accepted' | 'rejected';

/** Code that parses untrusted bytes. */
export interface FuzzTarget {
  /** Valid inputs, which mutations start from. */
  readonly seeds: readonly Buffer[];
  readonly tokens?: readonly Buffer[];
  /** Generates well-formed inputs with arbitrary content. */
  readonly structured: fc.Arbitrary<Buffer>;
  /** Runs one input, and throws if it caused forbidden behaviour. */
  run(input: Buffer): Outcome | Promise<Outcome>;
  close?(): void | Promise<void>;
}

export type TargetMaker = () => FuzzTarget | Promise<FuzzTarget>;

export interface FuzzResult {
  readonly inputs: number;
  readonly accepted: number;
  readonly rejected: number;
  readonly seconds: number;
  readonly slowestMs: number;
  readonly slowest: Buffer;
}

/** Reports a failing input, minimised as far as it still fails. */
export class FuzzFailure extends Error {
  override readonly name = 'FuzzFailure';

  constructor(
    readonly seed: number,
    readonly input: Buffer,
    cause: unknown,
  ) {
    const reason = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
    super(`seed ${seed}, input ${input.toString('hex')} (${JSON.stringify(input.toString('latin1'))}): ${reason}`, {
      cause,
    });
  }
}

/**
 * Time limit per input, with allowance for a busy machine and garbage collection. Quadratic code takes far longer at
 * the sizes in hard-inputs.slow.spec.ts.
 */
const INPUT_LIMIT_MS = 10_000;
const MAX_ATTEMPTS = 400;

/**
 * Runs `inputs` mutations of a target's seeds. The same `seed` produces the same mutations.
 * @throws FuzzFailure for the first input that fails or causes an unhandled rejection.
 */
export async function fuzz(make: TargetMaker, inputs: number, seed: number): Promise<FuzzResult> {
  const target = await make();
  const random = new SeededRandom(seed);
  const material = { seeds: target.seeds, tokens: target.tokens ?? [] };
  const counts = { accepted: 0, rejected: 0 };
  let slowestMs = 0;
  let slowest: Buffer = Buffer.alloc(0);
  const startMs = performance.now();
  const rejections = watchUnhandledRejections();
  try {
    for (let index = 0; index < inputs; index++) {
      const input = mutate(material, random);
      const beganMs = performance.now();
      try {
        counts[await runOne(target, input)] += 1;
        rejections.check();
      } catch (error) {
        throw new FuzzFailure(seed, await minimise(make, input), error);
      }
      const tookMs = performance.now() - beganMs;
      if (tookMs > slowestMs) [slowestMs, slowest] = [tookMs, input];
    }
  } finally {
    rejections.stop();
    await target.close?.();
  }
  return { inputs, ...counts, seconds: (performance.now() - startMs) / 1000, slowestMs, slowest };
}

/** @throws whatever the target throws, or an Error if the input took too long. */
export async function runOne(target: FuzzTarget, input: Buffer): Promise<Outcome> {
  const beganMs = performance.now();
  const outcome = target.run(input);
  const result = outcome instanceof Promise ? await outcome : outcome;
  const tookMs = performance.now() - beganMs;
  if (tookMs > INPUT_LIMIT_MS) throw new Error(`took ${Math.round(tookMs)} ms`);
  return result;
}

/** Removes pieces of the input, largest first, as long as the remainder still fails on a fresh target. */
async function minimise(make: TargetMaker, input: Buffer): Promise<Buffer> {
  let best = input;
  let attempts = 0;
  for (let size = best.length >> 1; size >= 1; size >>= 1) {
    for (let start = 0; start < best.length && attempts < MAX_ATTEMPTS; attempts++) {
      const shorter = Buffer.concat([best.subarray(0, start), best.subarray(start + size)]);
      if (await isFailing(make, shorter)) best = shorter;
      else start += size;
    }
  }
  return best;
}

async function isFailing(make: TargetMaker, input: Buffer): Promise<boolean> {
  const target = await make();
  const rejections = watchUnhandledRejections();
  try {
    await runOne(target, input);
    rejections.check();
    return false;
  } catch {
    return true;
  } finally {
    rejections.stop();
    await target.close?.();
  }
}

function watchUnhandledRejections(): { check(): void; stop(): void } {
  const reasons: unknown[] = [];
  const note = (reason: unknown): void => void reasons.push(reason);
  process.on('unhandledRejection', note);
  return {
    check: () => {
      if (reasons.length > 0) throw new Error('unhandled rejection', { cause: reasons[0] });
    },
    stop: () => void process.off('unhandledRejection', note),
  };
}
