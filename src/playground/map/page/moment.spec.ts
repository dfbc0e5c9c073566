import { expect, it } from 'vitest';
import type { BlockPath, Copy, PathNode } from '../../messages/block-path.js';
import { momentOf } from './moment.js';

function copyOf(link: string, sentMs: number, receivedMs: number | undefined, outcome: Copy['outcome']): Copy {
  return { id: link, from: link[0]!, to: link[1]!, form: 'whole', sentMs, receivedMs, outcome };
}

/** @param hops of each node that has the block from a known peer, or has mined it. */
function pathWith(hops: Record<string, number>, copies: Copy[], untraced: string[] = []): BlockPath {
  const nodes = [...Object.keys(hops), ...untraced].map((nodeId): PathNode => {
    const first = copies.find(({ to, outcome }) => to === nodeId && outcome === 'first');
    const state = untraced.includes(nodeId) ? 'untraced' : first ? 'received' : 'mined';
    return { nodeId, record: 'read', state, first, hops: hops[nodeId] };
  });
  return { startMs: 0, startsAtMiner: true, nodes, copies };
}

const COPIES = [copyOf('AB', 0, 100, 'first'), copyOf('BC', 100, 200, 'first'), copyOf('CA', 200, 300, 'needless')];
const HOPS = { A: 0, B: 1, C: 2 };
const STORED = new Map(Object.entries({ A: 1_000, B: 1_110, C: 1_220 }));
const WITH_NEWCOMER = new Map(STORED).set('D', 37_100);

it.each([
  [0, 0, { A: 0 }, [], []],
  [0.5, 150, { A: 0, B: 1 }, [['BC', 0.5]], ['AB']],
  [1, 300, HOPS, [], ['AB', 'BC', 'CA']],
])('shows at position %d what had happened after %d ms', (position, atMs, holders, travelling, arrived) => {
  const moment = momentOf(pathWith(HOPS, COPIES), position, STORED);
  expect(moment.atMs).toBe(atMs);
  expect(Object.fromEntries(moment.holders)).toEqual(holders);
  expect(moment.travelling.map(({ copy, share }) => [copy.id, share])).toEqual(travelling);
  expect(moment.arrived.map(({ id }) => id)).toEqual(arrived);
});

it.each([
  [0, 0],
  [0.5, 110],
  [1, 220],
])('tells at position %d that the last holder got the block after %d ms, whatever came later', (position, ms) => {
  expect(momentOf(pathWith(HOPS, COPIES), position, STORED).reachedMs).toBe(ms);
});

it('shortens the wait for a newcomer, but tells the real time', () => {
  const path = pathWith({ ...HOPS, D: 1 }, [...COPIES, copyOf('AD', 600_000, 600_100, 'first')]);
  expect(momentOf(path, 0.3, STORED).atMs).toBe(150);
  expect(momentOf(path, 1, STORED)).toMatchObject({ atMs: 600_100, travelling: [] });
});

it('does not count the catching up of a newcomer in the time that the block needed', () => {
  const fetched: Copy = { ...copyOf('AD', 36_000, 36_100, 'first'), form: 'fetched' };
  const moment = momentOf(pathWith({ ...HOPS, D: 1 }, [...COPIES, fetched]), 1, WITH_NEWCOMER);
  expect(moment).toMatchObject({ reachedMs: 220, latecomers: ['D'] });
});

it('tells the same time when the nodes have forgotten all copies but the one for a newcomer', () => {
  const path = pathWith({ A: 0, D: 1 }, [{ ...copyOf('AD', 0, 0, 'first'), form: 'fetched' }]);
  expect(momentOf(path, 1, WITH_NEWCOMER)).toMatchObject({ reachedMs: 220, latecomers: ['D'] });
});

it('has a time for every holder, whether its record or its block is read first', () => {
  const unread = momentOf(pathWith({ A: 0, B: 1 }, [COPIES[0]!]), 1, STORED);
  expect([unread.holders.size, unread.reachedMs]).toEqual([3, 220]);
  const unreported = momentOf(pathWith(HOPS, COPIES), 1, new Map([...STORED].slice(0, 2)));
  expect([unreported.holders.size, unreported.reachedMs]).toEqual([2, 110]);
});

it('leaves a copy on its link until a record confirms it', () => {
  const moment = momentOf(pathWith({ A: 0 }, [copyOf('AB', 0, undefined, 'unconfirmed')]), 1, STORED);
  expect(moment).toMatchObject({ arrived: [], travelling: [{ share: 0.5 }] });
});

it('counts a node with an unknown source from the time at which it passes the block on', () => {
  const path = pathWith({ A: 0, B: 1 }, [COPIES[0]!, copyOf('XB', 100, 200, 'needless')], ['X']);
  const stored = new Map(STORED).set('X', 1_050);
  expect(momentOf(path, 0.25, stored).holders.has('X')).toBe(false);
  expect([...momentOf(path, 0.75, stored).holders]).toContainEqual(['X', undefined]);
});
