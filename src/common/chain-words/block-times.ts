import { locale, t } from '../text/texts.js';

/** The fields of the GET /chain/pace response that a chart needs. */
export interface BlockTimes {
  readonly averageSeconds: number | null;
  readonly targetSpacingSeconds: number | null;
  readonly nextRetarget: number | null;
  readonly retargetInterval?: number | undefined;
  readonly staleShare?: number;
  readonly blocks: readonly {
    readonly index: number;
    readonly seconds: number | null;
    readonly hashes: number;
  }[];
}

/** Quantile of block times that sets a chart's height. Scaling to the slowest blocks would flatten all other bars. */
const SCALE_QUANTILE = 0.9;

/** Returns the upper limit of a chart's time axis, in seconds. The limit is at least twice the target spacing. */
export function longestShown({ blocks, targetSpacingSeconds }: BlockTimes): number {
  const times = blocks.flatMap(({ seconds }) => seconds ?? []).sort((a, b) => a - b);
  const usual = times[Math.floor(SCALE_QUANTILE * (times.length - 1))] ?? 0;
  return Math.max(2, 2 * (targetSpacingSeconds ?? 0), Math.ceil(usual * 1.2));
}

/**
 * Describes the pace of blocks in a few sentences.
 * @param duration formats a time given in milliseconds.
 */
export function describePace(pace: BlockTimes, duration: (ms: number) => string): string {
  const { averageSeconds, targetSpacingSeconds: goal, staleShare, blocks } = pace;
  const [first, last] = [blocks[0], blocks.at(-1)];
  if (first === undefined || last === undefined) return t('pace.nothing');
  const format = (seconds: number): string => duration(Math.max(0, seconds) * 1_000).replace(/[.,]0 s/, ' s');
  const average = averageSeconds === null ? 'early' : 'average';
  const time = format(averageSeconds ?? 0);
  const odds = { n: Math.round(last.hashes), height: first.index, before: Math.round(first.hashes) };
  const tenths = new Intl.NumberFormat(locale(), { minimumFractionDigits: 1, maximumFractionDigits: 1 });
  return [
    goal === null ? t(`pace.${average}`, { time }) : t(`pace.${average}WithGoal`, { time, goal: format(goal) }),
    t(first.hashes === last.hashes ? 'pace.odds' : 'pace.oddsChanged', odds),
    describeAdjustment(pace),
    ...(staleShare === undefined ? [] : [t('pace.stale', { percent: tenths.format(100 * staleShare) })]),
  ].join(' ');
}

function describeAdjustment({ nextRetarget: height, retargetInterval }: BlockTimes): string {
  if (height === null) return t('pace.fixed');
  if (height === retargetInterval) return t('pace.firstAdjustment', { height, next: 2 * height });
  return t('pace.adjustment', { height });
}
