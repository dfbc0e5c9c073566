import type { Guess, Step } from './chapter.js';

/**
 * The right answer's place in successive questions, modulo the number of answers. Two or three answers get each place
 * equally often. The sequence is fixed, so that everybody in a class sees the same order.
 */
const PLACES = [0, 4, 3, 5, 2, 1];

/**
 * Returns the indices of a step's answers in the order in which they are shown.
 * @param seed differs between successive chapters.
 */
export function answerOrder(seed: number, steps: readonly Step[], at: number): number[] {
  const { answers, right } = steps[at]!.guess!;
  const earlier = steps.slice(0, at).filter(({ guess }) => guess !== undefined).length;
  const place = PLACES[(seed + earlier) % PLACES.length]! % answers.length;
  const written = [...answers.keys()];
  // Numbers stay sorted, in one direction or the other.
  if (answers.every((answer) => /\d/.test(answer))) return place === right ? written : written.toReversed();
  return written.map((i) => (i + right - place + answers.length) % answers.length);
}

export interface Mark {
  readonly guess: Guess;
  readonly chosen: number;
}

/**
 * Returns the guess that the nodes have just answered when the reader arrives at a step.
 * @param at the step's index, or the number of steps for the chapter's ending.
 */
export function markAt(steps: readonly Step[], guesses: ReadonlyMap<number, number>, at: number): Mark | undefined {
  if (continuesExperiment(steps[at])) return undefined;
  const asked = steps.findLastIndex((step, i) => i < at && (step.guess !== undefined || !continuesExperiment(step)));
  const guess = steps[asked]?.guess;
  const chosen = guesses.get(asked);
  return guess === undefined || chosen === undefined ? undefined : { guess, chosen };
}

function continuesExperiment(step: Step | undefined): boolean {
  return step !== undefined && (step.answersGuess ?? step.button === undefined);
}
