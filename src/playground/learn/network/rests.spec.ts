import { expect, it, onTestFinished, vi } from 'vitest';
import { miningMs, watchRests } from './rests.js';

vi.mock('../../../page/model/capabilities.js', () => ({ CAN_NODES_MINE_UNSEEN: false }));

it('counts only the time in which the tab of minichain.html is visible', () => {
  const tab = Object.assign(new EventTarget(), { hidden: true });
  vi.stubGlobal('document', tab);
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const rests = watchRests(new AbortController().signal);
  for (const ms of [1_000, 4_000, 124_000, 126_000]) {
    vi.setSystemTime(ms);
    tab.hidden = !tab.hidden;
    tab.dispatchEvent(new Event('visibilitychange'));
  }
  expect(miningMs(0, 200_000, rests)).toBe(5_000);
});
