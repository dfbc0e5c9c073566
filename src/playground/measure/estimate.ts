/** A measured value, and the range that holds the true value 95 times in 100. */
export interface Estimate {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** The normal distribution's quantile for 97.5 %. */
const Z = 1.96;
const BATCHES = 20;
/** The same quantile of Student's t, for BATCHES - 1 degrees of freedom. */
const T = 2.093;

/** Wilson's interval, which stays sensible at 0 successes. It holds only for independent trials. */
export function proportion(successes: number, trials: number): Estimate {
  if (trials === 0) return { value: 0, low: 0, high: 1 };
  const value = successes / trials;
  const scale = 1 + Z ** 2 / trials;
  const centre = (value + Z ** 2 / (2 * trials)) / scale;
  const half = (Z * Math.sqrt((value * (1 - value)) / trials + Z ** 2 / (4 * trials ** 2))) / scale;
  // At either end, rounding could leave the value itself outside.
  return { value, low: value === 0 ? 0 : centre - half, high: value === 1 ? 1 : centre + half };
}

/** The mean of a series whose neighbours depend on each other. Its interval is unbounded while the series is short. */
export function batchMean(series: readonly number[]): Estimate {
  const value = meanOf(series);
  if (series.length < BATCHES) return { value, low: 0, high: Infinity };
  const edge = (batch: number): number => Math.round((batch * series.length) / BATCHES);
  const means = Array.from({ length: BATCHES }, (_, batch) => meanOf(series.slice(edge(batch), edge(batch + 1))));
  const half = T * Math.sqrt(meanOf(means.map((mean) => (mean - value) ** 2)) / (BATCHES - 1));
  return { value, low: Math.max(0, value - half), high: value + half };
}

/**
 * The share of true values in a series whose neighbours depend on each other, as the blocks of a selfish miner do.
 * Batches without any true value would claim certainty, so the interval is never narrower than Wilson's.
 */
export function seriesShare(series: readonly boolean[]): Estimate {
  const independent = proportion(series.filter(Boolean).length, series.length);
  const { low, high } = batchMean(series.map(Number));
  return { ...independent, low: Math.min(low, independent.low), high: Math.min(1, Math.max(high, independent.high)) };
}

function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}
