import { NO_BALLOTS, overlaps, union, type BallotSet } from './ballots.js';
import type { Block } from './blocks.js';
import { Model } from './model.js';
import { Network, type State, type Step } from './network.js';
import type { Rules } from './rules.js';
import type { Scenario } from './scenario.js';
import { describeStep } from './trace.js';

/**
 * - `conflict`: one node can take `left` as final, and another `right`.
 * - `abandoned commit`: a member prepares a block that does not extend a commit in its own record, although it has no
 *   certificate from that round or a later one.
 */
export type Violation = 'conflict' | 'abandoned commit';

export interface Result {
  readonly states: number;
  /** Whether each block that may get votes was final in some state. Otherwise the bounds are too tight to show much. */
  readonly isEveryBlockFinalSomewhere: boolean;
  readonly violation: Violation | undefined;
  /** A shortest sequence of steps to the violation. */
  readonly trace: readonly string[];
}

interface Path {
  readonly state: State;
  readonly last?: { readonly step: Step; readonly before: Path };
}

/** Keeps a search within the default heap of Node.js. */
const MAX_STATES = 3_000_000;

/** Visits every reachable state, breadth first, until one of them has one of the `wanted` violations. */
export function search(rules: Rules, scenario: Scenario, wanted: readonly Violation[]): Result {
  const model = new Model(rules, scenario);
  const network = new Network(model);
  const { ballots } = model;
  const ballotsFor = (block: Block): BallotSet => ballots.where(({ hash }) => hash === block);
  const branches = [ballotsFor('left'), ballotsFor('right')];
  const isViolated: Record<Violation, (state: State, final: BallotSet) => boolean> = {
    conflict: (_, final) => branches.every((branch) => overlaps(final, branch)),
    'abandoned commit': ({ members }) => members.some(({ hasLeftCommit }) => hasLeftCommit),
  };
  const seen = new Set([network.keyOf(network.initial)]);
  let everFinal = NO_BALLOTS;
  const resultOf = (violation: Violation | undefined, trace: readonly string[]): Result => {
    const final = ballots.isSymmetric ? union(everFinal, ballots.mirrorSet(everFinal)) : everFinal;
    const isEveryBlockFinalSomewhere = scenario.rounds.flat().every((block) => overlaps(final, ballotsFor(block)));
    return { states: seen.size, isEveryBlockFinalSomewhere, violation, trace };
  };

  let paths: Path[] = [{ state: network.initial }];
  while (paths.length > 0) {
    const longer: Path[] = [];
    for (const before of paths) {
      for (const step of network.stepsFrom(before.state)) {
        const { state } = step;
        const key = network.keyOf(state);
        if (seen.has(key)) continue;
        seen.add(key);
        const path = { state, last: { step, before } };
        const final = network.finalIn(state);
        everFinal = union(everFinal, final);
        const violation = wanted.find((name) => isViolated[name](state, final));
        if (violation !== undefined) return resultOf(violation, traceOf(model, path));
        longer.push(path);
      }
      if (seen.size > MAX_STATES) throw new Error(`more than ${MAX_STATES} states: allow fewer rounds or blocks`);
    }
    paths = longer;
  }
  return resultOf(undefined, []);
}

function traceOf(model: Model, { last }: Path): string[] {
  return last === undefined ? [] : [...traceOf(model, last.before), describeStep(model, last.step)];
}
