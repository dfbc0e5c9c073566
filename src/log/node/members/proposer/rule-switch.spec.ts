import { expect, it } from 'vitest';
import { HEALTHY, listOf } from '../../../../../test/support/presence.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { LiveMember } from './presence.js';
import { RuleSwitch, type RuleState } from './rule-switch.js';

type Heard = Partial<LiveMember>[];

const NAMES = ['a', 'b', 'c', 'd'];
const EIGHT_MINUTES = 480_000;
const quorum: Heard = [{}, {}, {}];
const uncertified: Heard = [{ hasUncertifiedBranch: true }, {}, {}];
const skewed: Heard = [{ clockAheadMs: EIGHT_MINUTES + 1 }, {}, {}];

/** Each step is the live members' presence messages, or a time to let pass. */
function play(steps: (Heard | number)[], version = listOf(NAMES)) {
  const clock = new VirtualClock();
  const changes: boolean[] = [];
  const rule = new RuleSwitch(clock, (isOn) => changes.push(isOn));
  for (const step of steps) {
    if (typeof step === 'number') clock.work(step);
    else
      rule.update(
        version,
        step.map((state, at) => ({ ...HEALTHY, name: NAMES[at]!, clockAheadMs: 0, ...state })),
      );
  }
  return { rule, changes };
}

it.each<[RuleState, string, (Heard | number)[]]>([
  ['on', 'three of four members', [quorum]],
  ['no-quorum', 'two of four', [quorum, [{}, {}]]],
  ['no-quorum', 'a third that cannot vote', [[{}, {}, { canVote: false }]]],
  ['on', 'clocks eight minutes apart', [[{ clockAheadMs: EIGHT_MINUTES }, {}, {}]]],
  ['clocks', 'clocks further apart', [skewed]],
  ['on', 'one wrong clock beside a quorum', [[...skewed, {}]]],
  ['on', "a quorum that is far from this node's clock", [quorum.map(() => ({ clockAheadMs: 10 * EIGHT_MINUTES }))]],
  ['on', 'clocks that agreed a moment ago', [quorum, 4_999, skewed]],
  ['clocks', 'clocks that agreed 5 s ago', [quorum, 5_000, skewed]],
  ['warming-up', 'uncertified blocks', [uncertified, 14_999, uncertified]],
  ['on', 'uncertified blocks after 15 s', [uncertified, 15_000, uncertified]],
  ['warming-up', 'a quorum that has just returned', [uncertified, 15_000, [], uncertified]],
  ['on', 'those blocks certified', [uncertified, quorum]],
  ['on', 'a member that has ended its warm-up', [[...uncertified, { isRuleOn: true }]]],
  ['on', 'uncertified blocks that appear later', [quorum, uncertified]],
])('the state is %s with %s', (state, _, steps) => {
  expect(play(steps).rule.state).toBe(state);
});

it('the rule is off in version 0', () => {
  expect(play([quorum], listOf(NAMES, 0)).rule.state).toBe('version-zero');
});

it('only changes between on and off are reported', () => {
  expect(play([[], uncertified, quorum, quorum, [], []]).changes).toEqual([true, false]);
});

it('members that cannot vote are miners only if none can vote', () => {
  expect(play([[{ canVote: false }, { mines: false }, {}]]).rule.miners).toEqual(['c']);
  expect(play([[{ canVote: false }]]).rule.miners).toEqual(['a']);
});

it('a final height needs two members to vouch for it, or one of three', () => {
  const heard = [{ finalHeight: 5 }, { finalHeight: 900 }, { finalHeight: 10 }];
  expect(play([heard]).rule.vouchedHeight).toBe(10);
  expect(play([heard], listOf(['a', 'b', 'c'])).rule.vouchedHeight).toBe(900);
});

it('allows small blocks without a quorum, because the rule returns after the outage', () => {
  expect(play([[{}]]).rule.allowsSmallBlocks).toBe(true);
});
