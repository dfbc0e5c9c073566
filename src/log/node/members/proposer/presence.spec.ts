import { expect, it } from 'vitest';
import { HEALTHY, listOf, memberKeyOf } from '../../../../../test/support/presence.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { Voters } from '../list/voters.js';
import { Presence } from './presence.js';

const NAMES = ['acme', 'bolt', 'corp'];
const bolt = memberKeyOf('bolt');

function atAcme() {
  const clock = new VirtualClock();
  const own = { gate: { key: memberKeyOf('acme') }, ownState: HEALTHY, voters: new Voters(listOf(NAMES), []) };
  const presence = new Presence(clock, own);
  return { clock, own, presence, liveNames: () => presence.live().map(({ name }) => name) };
}

it.each([
  ['direct', 1, 0, 'direct', true],
  ['direct', -1, 0, 'direct', true],
  ['direct', 0, 60_000, 'direct', false],
  ['relayed', 1, 0, 'relayed', true],
  ['relayed', 1, 3_000, 'direct', false],
  ['relayed', 1, 3_001, 'direct', true],
  ['relayed', -1, 4_999, 'relayed', false],
  ['relayed', -1, 5_000, 'relayed', true],
])(
  'a %s presence message dated %i ms later, %i ms after a %s one, is news: %s',
  (way, clockMs, afterMs, firstWay, isNews) => {
    const { clock, presence } = atAcme();
    expect(presence.isNews(bolt, HEALTHY, false)).toBe(true);
    presence.noteState(bolt, HEALTHY, firstWay === 'direct');
    clock.work(afterMs);
    expect(presence.isNews(bolt, { ...HEALTHY, clockMs }, way === 'direct')).toBe(isNews);
  },
);

it('a member is live for 5 s after its presence message, and its clock keeps its lead', () => {
  const { clock, presence, liveNames } = atAcme();
  presence.noteState(bolt, { ...HEALTHY, clockMs: clock.nowMs() + 700 }, true);
  clock.work(4_999);
  expect(presence.live()[1]).toMatchObject({ name: 'bolt', clockAheadMs: 700 });
  expect(presence.obstacles()).toEqual([]);
  clock.work(1);
  expect(liveNames()).toEqual(['acme']);
  expect(presence.obstacles()).toEqual([{ reason: 'unreachable', text: expect.stringMatching(/^bolt and corp /) }]);
});

it('a relayed complaint counts at once, until the direct messages have passed it or it expires', () => {
  const { clock, presence } = atAcme();
  const complaint = { ...HEALTHY, clockMs: 5_000, hasOverdueEntries: true, mines: false };
  const afterDirect = (clockMs: number) => {
    presence.noteState(bolt, { ...HEALTHY, clockMs }, true);
    return presence.live()[1]!.hasOverdueEntries;
  };
  afterDirect(0);
  expect(presence.isNews(bolt, complaint, false)).toBe(true);
  presence.noteState(bolt, complaint, false);
  expect(presence.isNews(bolt, complaint, false)).toBe(false);
  expect(presence.live()[1]).toMatchObject({ hasOverdueEntries: true, mines: true });
  expect([2_000, 7_000].map(afterDirect)).toEqual([true, false]);
  clock.work(5_000);
  expect(afterDirect(1_000)).toBe(false);
});

it('the newest complaint says for whom the member complains', () => {
  const { presence } = atAcme();
  const complaint = { ...HEALTHY, hasOverdueEntries: true };
  presence.noteState(bolt, complaint, true);
  presence.noteState(bolt, { ...complaint, clockMs: 1_000, complainsFor: 'shop' }, false);
  expect(presence.live()[1]).toMatchObject({ clockMs: 0, complainsFor: 'shop' });
});

it('a response without a presence message makes a member reachable, but not live', () => {
  const { clock, presence, liveNames } = atAcme();
  clock.work(7_000);
  presence.noteReport(bolt, HEALTHY);
  expect(presence.members().map(({ missingSeconds }) => missingSeconds)).toEqual([null, null, 7]);
  expect(liveNames()).toEqual(['acme']);
});

it('a presence message outlasts a handover, but a later one for the old list does not count', () => {
  const { own, presence, liveNames } = atAcme();
  presence.noteState(bolt, HEALTHY, true);
  own.voters = new Voters(listOf(NAMES, 2), []);
  presence.onVersion();
  expect([liveNames(), presence.members()[1]!.hasSameList]).toEqual([['acme', 'bolt'], null]);
  presence.noteState(bolt, { ...HEALTHY, clockMs: 1 }, true);
  expect([liveNames(), presence.members()[1]!.hasSameList]).toEqual([['acme'], false]);
});

it.each([
  [9, 9_999, []],
  [9, 10_000, ['bolt']],
  [10, 10_000, []],
])('with height %i of 10 after %i ms, the members that are behind are %j', (finalHeight, afterMs, behind) => {
  const { clock, own, presence } = atAcme();
  own.ownState = { ...HEALTHY, finalHeight: 10 };
  presence.noteState(bolt, HEALTHY, true);
  clock.work(afterMs);
  own.ownState = { ...HEALTHY, finalHeight: 500 };
  presence.noteState(bolt, { ...HEALTHY, clockMs: afterMs, finalHeight }, true);
  expect(presence.behind()).toEqual(behind);
});

it('only other members have a different file after members.txt was edited', () => {
  const { presence } = atAcme();
  presence.noteReport(bolt, HEALTHY);
  presence.members();
  expect(presence.withOtherFile('edited')).toEqual(['bolt']);
});
