import { medianTimePast, type BlockNode } from './block-tree.js';
import type { Hash } from './codec.js';
import type { BlockHeader } from './header.js';
import type { HeaderParams } from './params.js';
import { nextBits } from './retarget.js';
import { RuleError } from './rule-error.js';
import { decodeBits, formatBits, isHashBelowTarget, targetOf } from './target.js';

/**
 * Context-free check (Bitcoin's CheckProofOfWork): the hash must meet the header's target, and that target must be
 * within the limit.
 * @throws RuleError `high-hash`.
 */
export function checkProofOfWork(header: BlockHeader, hash: Hash, params: HeaderParams): void {
  if (header.bits !== params.limitBits) checkLimit(header.bits, params.limitBits);
  if (!isHashBelowTarget(hash, header.bits)) {
    const bits = formatBits(header.bits);
    throw new RuleError('high-hash', `hash ${hash} is above the target of bits ${bits}`, { hash, bits });
  }
}

function checkLimit(bits: number, limitBits: number): void {
  const target = targetOf(bits);
  if (target !== undefined && target <= decodeBits(limitBits).target) return;
  const shown = formatBits(bits);
  throw new RuleError('high-hash', `bits ${shown} do not encode a target within the limit`, { bits: shown });
}

/**
 * Contextual check that the header may follow `parent`, given its ancestors and the clock (`nowSeconds`, since the
 * epoch). The order of checks is that of Bitcoin's ContextualCheckBlockHeader. `time-too-new` is transient; the other
 * errors do not go away with time.
 * @throws RuleError `bad-diffbits`, `checkpoint-mismatch`, `time-too-old`, `time-too-new`.
 */
export function checkHeaderContext(
  header: BlockHeader,
  hash: Hash,
  parent: BlockNode,
  params: HeaderParams,
  nowSeconds: number,
): void {
  const height = parent.height + 1;
  checkBits(header, parent, params);
  const pinnedHash = params.checkpoints.get(height);
  if (pinnedHash !== undefined && pinnedHash !== hash) {
    throw new RuleError('checkpoint-mismatch', `height ${height} must be ${pinnedHash}, not ${hash}`, {
      height,
      expected: pinnedHash,
    });
  }
  checkMedianTime(header, parent, params);
  const latest = nowSeconds + params.maxFutureSeconds;
  if (header.time > latest) {
    throw new RuleError('time-too-new', `time ${header.time} is ${header.time - nowSeconds} s ahead of our clock`, {
      time: header.time,
      latest,
    });
  }
}

/**
 * Checks that the header has the bits that the retarget requires. Reads ancestors back to the start of the interval.
 * @throws RuleError `bad-diffbits`.
 */
export function checkBits(header: BlockHeader, parent: BlockNode, params: HeaderParams): void {
  const height = parent.height + 1;
  const expectedBits = nextBits(parent, params);
  if (header.bits !== expectedBits) {
    const found = formatBits(header.bits);
    const expected = formatBits(expectedBits);
    throw new RuleError('bad-diffbits', `bits ${found} at height ${height}, expected ${expected}`, {
      height,
      found,
      expected,
    });
  }
}

type TimeParams = Pick<HeaderParams, 'medianTimeSpan' | 'fastBlocks'>;

/**
 * Returns the lowest valid time for a child of `parent`. If `params.fastBlocks` is set, this is the parent's median
 * time past. Otherwise it is one second later than that median.
 */
export function earliestBlockTime(parent: BlockNode, params: TimeParams): number {
  const median = medianTimePast(parent, params.medianTimeSpan);
  return params.fastBlocks ? median : median + 1;
}

/**
 * Checks the header's time against `earliestBlockTime`.
 * @throws RuleError `time-too-old`.
 */
export function checkMedianTime({ time }: BlockHeader, parent: BlockNode, params: TimeParams): void {
  if (time >= earliestBlockTime(parent, params)) return;
  const median = medianTimePast(parent, params.medianTimeSpan);
  const relation = params.fastBlocks ? 'below' : 'not above';
  throw new RuleError('time-too-old', `time ${time} is ${relation} the median time past ${median}`, { time, median });
}
