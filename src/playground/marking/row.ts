import type { Mark } from '../assignments/solution.js';

export type Outcome =
  | { readonly status: 'marked'; readonly marks: readonly Mark[] }
  | { readonly status: 'not marked'; readonly reason: string };

export interface Row {
  readonly folder: string;
  readonly outcome: Outcome;
  /**
   * Names of the other submissions with the same program, or a note that the program is the unmodified starter code.
   */
  readonly identical: readonly string[];
  readonly program?: string;
  readonly notes: readonly string[];
  readonly log?: string;
}

export function pointsOf(marks: readonly Mark[]): number {
  return marks.reduce((sum, { isEarned, points }) => sum + (isEarned ? points : 0), 0);
}

export function isPassed(marks: readonly Mark[]): boolean {
  return marks.every(({ isEarned }) => isEarned);
}

export function totalOf(marks: readonly Mark[]): string {
  const possible = marks.reduce((sum, { points }) => sum + points, 0);
  return `${pointsOf(marks)} of ${possible} points${isPassed(marks) ? ', passed' : ''}`;
}

export function lineOf({ folder, outcome, identical }: Row): string {
  const result = outcome.status === 'marked' ? totalOf(outcome.marks) : `not marked: ${outcome.reason}`;
  const more = identical.length > 1 ? ` and ${identical.length - 1} more` : '';
  return `${folder}: ${result}${identical.length > 0 ? ` (identical to ${identical[0]}${more})` : ''}`;
}

export function jsonOf({ folder, outcome, ...details }: Row): object {
  if (outcome.status === 'not marked')
    return { folder, points: null, passed: false, marks: [], ...outcome, ...details };
  return { folder, status: outcome.status, ...resultOf(outcome.marks), ...details };
}

/** Returns the marks for the JSON output, with their figures at the top. */
export function resultOf(marks: readonly Mark[]): object {
  return {
    points: pointsOf(marks),
    passed: isPassed(marks),
    ...Object.fromEntries(marks.flatMap(({ figures = {} }) => Object.entries(figures))),
    marks: marks.map(({ points, isEarned, reason }) => ({ points, isEarned, reason })),
  };
}
