import { capital, count } from './words.js';

/** What GET /chain/pace says, as far as a chart needs it. */
export interface BlockTimes {
  readonly averageSeconds: number | null;
  readonly targetSpacingSeconds: number | null;
  readonly nextRetarget: number | null;
  readonly staleShare?: number;
  readonly blocks: readonly {
    readonly index: number;
    readonly seconds: number | null;
    readonly hashes: number;
  }[];
}

/** This part of the blocks decides how high a chart is; slower ones would press all others to its foot. */
const USUAL_PART = 0.9;

/** The longest time that a chart has room for, in seconds. The goal is in its middle or below. */
export function longestShown({ blocks, targetSpacingSeconds }: BlockTimes): number {
  const times = blocks.flatMap(({ seconds }) => seconds ?? []).sort((a, b) => a - b);
  const usual = times[Math.floor(USUAL_PART * (times.length - 1))] ?? 0;
  return Math.max(2, 2 * (targetSpacingSeconds ?? 0), Math.ceil(usual * 1.2));
}

/** The pace in a few sentences. @param duration says a time in milliseconds. */
export function describePace(pace: BlockTimes, duration: (ms: number) => string): string {
  const { averageSeconds, targetSpacingSeconds: goal, nextRetarget, blocks } = pace;
  const [first, last] = [blocks[0], blocks.at(-1)];
  if (first === undefined || last === undefined) return 'Nothing mined yet.';
  const say = (seconds: number): string => duration(Math.max(0, seconds) * 1_000).replace('.0 s', ' s');
  const average =
    averageSeconds === null
      ? 'The second block will give the first time between two'
      : `A block every ${say(averageSeconds)} on average`;
  const share = ({ hashes }: typeof last): string => `one in ${count(Math.round(hashes))}`;
  const before = first.hashes === last.hashes ? '' : `; at block ${count(first.index)} it was ${share(first)}`;
  return [
    `${average}${goal === null ? '' : `; the goal is ${say(goal)}`}.`,
    `${capital(share(last))} hashes meets the target${before}.`,
    nextRetarget === null ? 'The difficulty is fixed.' : `The next adjustment is at block ${count(nextRetarget)}.`,
    ...(pace.staleShare === undefined ? [] : [`Stale blocks: ${(100 * pace.staleShare).toFixed(1)} %.`]),
  ].join(' ');
}
