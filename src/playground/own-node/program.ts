// Runs one copy of a learner's node, and names the ways in which it can fail to answer.
import { Solution, type Attempt, type Failure, type RunRecord } from '../assignments/solution.js';
import { Mistake, type Explanation } from './mistake.js';

/** An answer with 2 MiB of blocks for each of a few peers fits, in hex. */
const MAX_LINE_CHARS = 64 * 1024 * 1024;
const ONE_LINE = 'Answer each event with exactly one line, even if it is [].';

const EXPLANATIONS: Readonly<Record<Failure['cause'], (what: string) => Explanation>> = {
  ended: (what) => ({
    expected: 'an answer',
    got: `a crash or an early end: ${what}`,
    rule: 'A node keeps running until its input ends. Its standard error may say what went wrong.',
  }),
  busy: (what) => ({
    expected: 'an answer',
    got: `an endless loop, or a very slow one: ${what}`,
    rule: 'Check that each loop moves forward and can end. If your command compiles the program, compile it first.',
  }),
  idle: (what) => ({
    expected: 'an answer',
    got: `a missing line or a missing flush: ${what}`,
    rule: `${ONE_LINE} End the line with a line break, and flush standard output.`,
  }),
  talkative: (what) => ({
    expected: 'one line for each event',
    got: what,
    rule: `${ONE_LINE} Print your own notes to standard error.`,
  }),
  machine: (what) => ({ expected: 'an answer', got: what, rule: ONE_LINE }),
  other: (what) => ({ expected: 'an answer', got: what, rule: ONE_LINE }),
};

export interface Program {
  /**
   * Writes a line, and returns the program's answer.
   * @throws Mistake
   */
  exchange(line: string): Promise<string>;
  /**
   * Kills the program, and waits for the rest of its standard error. It may be called more than once.
   * @throws NotMarkedError if the run says nothing about the program, as when its command does not exist.
   */
  stop(): Promise<void>;
}

export interface Run {
  /** CPU time for one answer. */
  readonly answerSeconds: number;
  /** Receives each line of the program's standard error, made safe to print. */
  readonly onNote: (line: string) => void;
}

/** @throws NotMarkedError if the program's folder cannot be copied. */
export function startProgram(attempt: Attempt, record: RunRecord, { answerSeconds, onNote }: Run): Program {
  const dialogue = { answerSeconds, maxLineChars: MAX_LINE_CHARS, onErrorLine: onNote };
  const solution = new Solution({ ...attempt, showsStderr: false }, record, { variables: {}, dialogue });
  let stopped: Promise<void> | undefined;
  return {
    async exchange(line) {
      const answer = await solution.ask(line);
      if (answer !== undefined) return answer;
      const { cause, what } = solution.failure ?? { cause: 'other', what: 'it was stopped' };
      throw new Mistake(EXPLANATIONS[cause](what));
    },
    stop: () => (stopped ??= solution.finish().then(() => solution.checkMarkable())),
  };
}
