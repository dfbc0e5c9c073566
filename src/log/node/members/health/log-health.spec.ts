import { expect, it } from 'vitest';
import { conditionOf, healthOf } from './log-health.js';

it.each([
  [true, 'voting'],
  [false, 'other-list'],
  [null, 'unknown'],
])('a member without presence messages and with hasSameList %s is %s', (hasSameList, state) => {
  expect(conditionOf({ canVote: null, hasSameList, missingSince: null }, false)).toBe(state);
});

it('a block from the future stalls an idle log', () => {
  const members = [{ name: 'acme', isOwn: true, lastSeen: null, missingSeconds: null, state: 'voting' as const }];
  const { text } = healthOf({ members, isSplit: false, isBehind: false, hasFutureBlock: true, waitingSeconds: 0 });
  expect(text).toBe('Nothing becomes final, although enough members are reachable.');
});
