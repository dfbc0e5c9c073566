import { describe, expect, it } from 'vitest';
import { count } from '../../src/common/text/words.js';
import { scaled } from '../support/scale.js';
import { KNOWN_LIMITS, REMOVED_RULES, SAFE, SAFE_AND_LARGE } from './cases.js';
import { loadRules, type Edit } from './rules.js';
import { describeScenario, type Scenario } from './scenario.js';
import { search, type Result, type Violation } from './search.js';

/** Searches and prints the result, which `--reporter verbose` shows for passing tests too. */
function check(scenario: Scenario, wanted: readonly Violation[], edits: readonly Edit[] = []): Result {
  const result = search(loadRules(edits), scenario, wanted);
  const summary = `${result.violation ?? 'no violation'} in ${count(result.states)} states`;
  console.log([summary, ...result.trace.map((step, at) => `${at + 1}. ${step}`)].join('\n'));
  return result;
}

describe('the voting rules are safe', () => {
  for (const scenario of scaled(SAFE, [...SAFE, ...SAFE_AND_LARGE])) {
    it(`with ${describeScenario(scenario)}`, () => {
      const { violation, trace, isEveryBlockFinalSomewhere } = check(scenario, ['conflict', 'abandoned commit']);
      expect(violation, trace.join('\n')).toBeUndefined();
      expect(isEveryBlockFinalSomewhere, 'some block can never become final').toBe(true);
    });
  }
});

describe('a conflict remains possible', () => {
  for (const { scenario, steps } of KNOWN_LIMITS) {
    it(`with ${describeScenario(scenario)}`, () => {
      const { violation, trace } = check(scenario, ['conflict']);
      expect(violation).toBe('conflict');
      expect(trace).toHaveLength(steps);
    });
  }
});

describe('the check finds a violation', () => {
  for (const { rule, edits, scenario, violation } of REMOVED_RULES) {
    it(`without the rule that ${rule}`, () => {
      expect(SAFE).toContain(scenario);
      expect(check(scenario, [violation], edits).violation).toBe(violation);
    });
  }
});

describe('an edit of the rules', () => {
  it('fails if its text is missing or ambiguous', () => {
    expect(() => loadRules([{ file: 'finality', from: 'no such rule', to: '' }])).toThrow(
      /finality\.ts contains `no such rule` 0 times instead of once/,
    );
    expect(() => loadRules([{ file: 'rebuild', from: 'return', to: '' }])).toThrow(/times instead of once/);
  });
});
