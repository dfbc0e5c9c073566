import type { Hash } from './codec.js';

const TWO_256 = 1n << 256n;
const MAX_DIFFICULTY = 63;

/** The parts of a compact target, as Bitcoin Core's arith_uint256::SetCompact decodes them. */
interface DecodedBits {
  /** The magnitude, truncated to 256 bits if it overflows. */
  readonly target: bigint;
  readonly negative: boolean;
  readonly overflow: boolean;
}

/** Decodes compact `bits` (u32): a base-256 exponent and a signed 23-bit mantissa. */
export function decodeBits(bits: number): DecodedBits {
  const size = bits >>> 24;
  const word = bits & 0x7fffff;
  const mantissa = size <= 3 ? word >>> (8 * (3 - size)) : word;
  const overflow = mantissa !== 0 && (size > 34 || (mantissa > 0xff && size > 33) || (mantissa > 0xffff && size > 32));
  const target = size <= 3 ? BigInt(mantissa) : BigInt(mantissa) << BigInt(8 * (size - 3));
  return {
    target: overflow ? target % TWO_256 : target,
    negative: mantissa !== 0 && (bits & 0x800000) !== 0,
    overflow,
  };
}

/** Encodes `target` (0..2^256-1) as compact bits, rounding down to what 23 bits of mantissa can hold. */
export function encodeBits(target: bigint): number {
  if (target === 0n) return 0;
  let size = Math.ceil(target.toString(16).length / 2);
  let word = size <= 3 ? Number(target) << (8 * (3 - size)) : Number(target >> BigInt(8 * (size - 3)));
  // The sign bit must stay clear, so shift the mantissa by one byte and raise the exponent.
  if (word & 0x800000) {
    word >>>= 8;
    size += 1;
  }
  return (size << 24) | word;
}

/**
 * Values derived from `bits`. The latest result is cached, because consecutive headers nearly always have the same
 * bits.
 */
interface TargetInfo {
  readonly bits: number;
  /** Undefined if the bits are invalid (negative, zero or above 2^256 - 1). */
  readonly target: bigint | undefined;
  /** The target as 64 hex digits, so that comparing strings compares the numbers. */
  readonly text: string;
  readonly work: bigint;
}

let latest = computeTargetInfo(0);

function computeTargetInfo(bits: number): TargetInfo {
  const { target, negative, overflow } = decodeBits(bits);
  if (negative || overflow || target === 0n) return { bits, target: undefined, text: '', work: 0n };
  return { bits, target, text: target.toString(16).padStart(64, '0'), work: TWO_256 / (target + 1n) };
}

function targetInfo(bits: number): TargetInfo {
  if (latest.bits !== bits) latest = computeTargetInfo(bits);
  return latest;
}

/** Returns the target that `bits` encode, or undefined if it is invalid (negative, zero or above 2^256 - 1). */
export function targetOf(bits: number): bigint | undefined {
  return targetInfo(bits).target;
}

/**
 * Returns the expected number of hashes to meet `bits`: 2^256 / (target + 1), as Bitcoin Core's GetBlockProof. Returns
 * 0 for invalid bits.
 */
export function workOf(bits: number): bigint {
  return targetInfo(bits).work;
}

/**
 * Reports whether the hash, read as a 256-bit number, is at most the target of `bits`. Always false for invalid bits.
 */
export function isHashBelowTarget(hash: Hash, bits: number): boolean {
  return hash <= targetInfo(bits).text;
}

/** Formats `bits` as eight hex digits, as Bitcoin does (`1d00ffff`). */
export function formatBits(bits: number): string {
  return bits.toString(16).padStart(8, '0');
}

/**
 * Returns the compact target that requires `difficulty` leading zero hex digits. Rounding to the compact form lowers
 * the target by up to one part in 2^16. A hash with enough zeros therefore still fails if its next 16 bits are all set.
 * @throws RangeError unless `difficulty` is an integer in 0..63.
 */
export function bitsOfDifficulty(difficulty: number): number {
  if (!Number.isInteger(difficulty) || difficulty < 0 || difficulty > MAX_DIFFICULTY) {
    throw new RangeError(`difficulty must be a whole number 0..${MAX_DIFFICULTY}, got ${difficulty}`);
  }
  return encodeBits((TWO_256 >> BigInt(4 * difficulty)) - 1n);
}

/**
 * The inverse of bitsOfDifficulty: returns the number of leading zero hex digits that `bits` require, to two decimals.
 * Returns 64 for invalid bits.
 */
export function difficultyOf(bits: number): number {
  const target = targetOf(bits);
  if (target === undefined) return 64;
  return Math.round((64 - Math.log2(Number(target) + 1) / 4) * 100) / 100;
}
