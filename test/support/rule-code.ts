import { RuleError, type RuleCode } from '../../src/consensus/rule-error.js';

/** Returns the code of the rule that `attempt` breaks, or undefined if it succeeds. Other errors are rethrown. */
export function brokenRule(attempt: () => unknown): RuleCode | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error instanceof RuleError) return error.code;
    throw error;
  }
}
