import { expect, it } from 'vitest';
import { silentLog } from '../../../../test/support/chain-builders.js';
import { EventHub } from '../../../node/base/common/event-hub.js';
import { Alarms } from './alarms.js';

it('keeps one alarm, however many branches conflict with a pinned block', () => {
  const alarms = new Alarms(silentLog, new EventHub(() => {}));
  for (const conflict of ['first branch', 'second branch']) alarms.raisePinnedBlockConflict(conflict);
  expect(alarms.all).toEqual([expect.stringContaining('first branch')]);
});
