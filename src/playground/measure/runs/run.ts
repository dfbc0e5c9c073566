import type { Action, RaceEvent } from '../../assignments/race.js';
import type { Result } from '../experiments.js';

/**
 * Answers each block, in the terms of the assignment "The selfish miner".
 * @param lengths of both branches since their last common block, as far as Eve knows.
 */
export type Strategy = (
  event: RaceEvent,
  lengths: { readonly own: number; readonly others: number },
) => Action | Promise<Action>;

export interface RunOptions {
  readonly seed: number;
  /** Whether the nodes' timers also run while nothing happens between two blocks. That is far slower. */
  readonly runsIdleTime?: boolean | undefined;
  /** For `double-spend`: whether each block goes through the real miner and over a link. The result is the same. */
  readonly usesLinks?: boolean | undefined;
  /** For `selfish`: starts a strategy for these odds, and ends it after `use`. */
  readonly withStrategy?:
    | (<T>(odds: { alpha: number; gamma: number }, use: (strategy: Strategy) => Promise<T>) => Promise<T>)
    | undefined;
}

export interface Run extends RunOptions {
  /** Called after each trial. `result` takes time, so it is called only now and then. */
  readonly report: (done: number, result: () => Result) => void;
}
