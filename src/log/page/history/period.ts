import { problemOfQuery, type HistoryQuery } from '../../consensus/history/query.js';

export type Period = Pick<HistoryQuery, 'since' | 'until'>;

export const BOUNDS = ['since', 'until'] as const;

/** A time of day needs its zone, or one link would select different records for different readers. */
const ISO_TIME = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.0+)?)?(?:Z|[+-]\d\d:\d\d))?$/;

/** Reads the period in a link, such as `since=2026-03-03T00:00Z`. A bound that is no time becomes NaN. */
export function readPeriod(text: string): Period {
  const parameters = new URLSearchParams(text.replaceAll('+', '%2B'));
  return { since: secondsOf(parameters.get('since')), until: secondsOf(parameters.get('until')) };
}

export function isPeriod(period: Period): boolean {
  return problemOfQuery(period) === undefined;
}

function secondsOf(text: string | null): number | undefined {
  if (text === null) return undefined;
  const [, day = ''] = ISO_TIME.exec(text) ?? [];
  // Date.parse would move 30 February into March.
  return new Date(day).getUTCDate() === Number(day.slice(-2)) ? Date.parse(text) / 1_000 : NaN;
}
