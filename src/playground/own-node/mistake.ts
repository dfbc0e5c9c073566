export interface Explanation {
  readonly expected: string;
  readonly got: string;
  /** What to do instead. */
  readonly rule: string;
  /** What would go wrong without the rule. */
  readonly why?: string;
}

/** A mistake of the learner's program. */
export class Mistake extends Error {
  constructor(readonly explanation: Explanation) {
    super(`expected ${explanation.expected}, but got ${explanation.got}`);
  }

  /** Returns the explanation as pairs of a label and a text. */
  get rows(): [string, string][] {
    const { expected, got, rule, why } = this.explanation;
    const rows: [string, string][] = [
      ['Expected', expected],
      ['Got', got],
      ['Rule', rule],
    ];
    return why === undefined ? rows : [...rows, ['Why', why]];
  }
}
