/** One measurement in a report. `npm run bench:compare` matches rows by label, so labels must stay stable. */
export interface Row {
  readonly label: string;
  readonly value: number;
  readonly unit: string;
  /** Ratio of `value` to the baseline measured in the same run. */
  readonly ratio?: number;
  /** Upper limit that the project promises. The run fails if `value` exceeds it. */
  readonly limit?: number;
  readonly note?: string;
}

export interface Report {
  readonly name: string;
  readonly rows: readonly Row[];
}

export function percentile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))]!;
}

export function median(values: readonly number[]): number {
  return percentile(values, 0.5);
}
