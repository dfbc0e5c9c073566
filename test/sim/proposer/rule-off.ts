import type { RuleSwitch } from '../../../src/log/node/members/proposer/rule-switch.js';
import type { Scenario } from '../scenario.js';
import { membersOf } from './network.js';

/** Runs a scenario with the proposer rule off, as it is while the member list is at version 0. */
export const withRuleOff = (scenario: Scenario): Scenario => ({
  ...scenario,
  run(stage) {
    stage.net.startWatchers.push((node) => {
      const { ruleSwitch } = membersOf(node).membership;
      const update: RuleSwitch['update'] = ruleSwitch.update.bind(ruleSwitch);
      ruleSwitch.update = (version, live) => update({ ...version, number: 0 }, live);
    });
    return scenario.run(stage);
  },
});
