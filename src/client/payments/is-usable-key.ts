import { checkPublicKey } from '../../consensus/ed25519.js';
import { RuleError } from '../../consensus/rule-error.js';
import { hexOf } from '../bytes.js';

/** The prime of Ed25519's field, and the constant d of its curve (RFC 8032, section 5.1). */
const P = 2n ** 255n - 19n;
const D = 37095705934669439343138083508754565189542113879843219016388785533085940283555n;

/**
 * Reports whether the 32 bytes can be somebody's public key. The rules let an output go to any bytes, and half of all
 * mistyped keys are not on the curve.
 */
export function isUsableKey(key: Uint8Array): boolean {
  try {
    checkPublicKey(key);
  } catch (error) {
    if (error instanceof RuleError) return false;
    throw error;
  }
  const y = BigInt.asUintN(255, BigInt(`0x${hexOf(key.toReversed())}`));
  // The curve has a point with this y if x^2 = (y^2 - 1) / (d y^2 + 1) has a solution. A quotient is a square exactly
  // if the product is, which Euler's criterion decides.
  return power((y * y - 1n) * (D * y * y + 1n), (P - 1n) / 2n) === 1n;
}

function power(base: bigint, exponent: bigint): bigint {
  let result = 1n;
  for (const bit of exponent.toString(2)) result = (result * result * (bit === '1' ? base : 1n)) % P;
  return result;
}
