const SAMPLE_EVERY_MS = 60_000;
/** Covers a whole day, so that busy and quiet hours both count. */
const WINDOW_MS = 24 * 3_600_000;
/** A forecast needs at least a quarter of an hour. */
const MIN_SAMPLES = 16;
/** The share of samples that is ignored at each extreme: about a quarter of an hour a day. */
const OUTLIER_SHARE = 0.01;

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
}

/** Predicts when a disk will be full from how its free space has fallen. */
export class DiskForecast {
  /** Oldest first; at most one per minute of the window. */
  #samples: readonly Sample[] = [];

  /**
   * Records the free space, and returns the seconds until none is left. Returns Infinity if free space is not falling,
   * or if there are too few samples yet.
   */
  secondsLeft(atMs: number, freeBytes: number): number {
    if (atMs - (this.#samples.at(-1)?.atMs ?? -Infinity) >= SAMPLE_EVERY_MS) {
      this.#samples = [...this.#samples.filter((sample) => atMs - sample.atMs <= WINDOW_MS), { atMs, freeBytes }];
    }
    if (this.#samples.length < MIN_SAMPLES) return Infinity;
    const bytesPerSecond = this.#usualRate();
    return bytesPerSecond > 0 ? freeBytes / bytesPerSecond : Infinity;
  }

  /**
   * Returns the mean rate without the largest falls and rises between two samples. A step, such as a backup or an
   * enlarged volume, is not a trend.
   */
  #usualRate(): number {
    const steps = this.#samples.flatMap((sample, index) => {
      const next = this.#samples[index + 1];
      return next ? { bytes: sample.freeBytes - next.freeBytes, seconds: (next.atMs - sample.atMs) / 1000 } : [];
    });
    const outliers = Math.ceil(steps.length * OUTLIER_SHARE);
    const usual = steps.sort((one, other) => one.bytes - other.bytes).slice(outliers, -outliers);
    return usual.reduce((sum, { bytes }) => sum + bytes, 0) / usual.reduce((sum, { seconds }) => sum + seconds, 0);
  }
}
