import { beforeEach, expect, it } from 'vitest';
import { VirtualClock } from '../../simulation/virtual-clock.js';
import { LabBook } from './lab-book.js';
import type { LabChange } from './lab-change.js';
import { allOf, valueOf, type Subject } from './lab-state.js';
import type { Ending } from './setting-list.js';

/** Time after which an unrenewed lease has certainly expired. */
const GONE_MS = 25_000;
const RACE: LabChange = { kind: 'shares', shares: [], hashRate: 100, height: 0 };

let clock: VirtualClock;
let book: LabBook;
let endings: Ending[];

beforeEach(() => {
  clock = new VirtualClock();
  endings = [];
  book = new LabBook(clock, (ending) => endings.push(ending));
  book.setNodes(['a', 'b'], ['a', 'b']);
});

const read = <S extends Subject>(nodeId: string, subject: S) => valueOf(book.stateOf(nodeId).settings, subject);
const setMode = (nodeId: string | undefined, mode: 'off' | 'always', lease?: string): void =>
  book.apply({ kind: 'mining', nodes: nodeId === undefined ? 'all' : [nodeId], mode, lease });
const cut = (peerId: string, seconds: number, lease?: string): void =>
  book.apply({ kind: 'link', nodeId: 'a', peerId, fault: { cut: true, seconds }, lease });
const cutPeers = (): string[] => allOf(book.stateOf('a').settings, 'link').map(({ value }) => value.peerId);

it('gives an added node a setting only once all nodes have it, and keeps a later exception', () => {
  setMode('a', 'off');
  book.setNodes(['a', 'b', 'c'], ['a', 'b', 'c']);
  expect(read('c', 'mode')).toBeUndefined();
  setMode('b', 'off');
  setMode('c', 'off');
  setMode('a', 'always');
  book.setNodes(['a', 'b', 'c', 'd'], ['a', 'b', 'c', 'd']);
  expect([read('d', 'mode'), read('a', 'mode')]).toEqual(['off', 'always']);
});

it('leaves a node the rate that it had when it left a race', () => {
  book.apply(RACE);
  setMode('a', 'off');
  book.setNodes(['a', 'b'], ['b']);
  expect([read('a', 'hashRate')?.perSecond, read('b', 'hashRate')?.perSecond]).toEqual([50, 100]);
});

it('ends a race for a node that is down when the last running node leaves it', () => {
  book.apply(RACE);
  book.setNodes(['a', 'b'], ['a']);
  setMode('a', 'off');
  expect([read('b', 'race'), read('b', 'mode'), read('b', 'hashRate')?.perSecond]).toEqual([null, 'off', 50]);
});

it('leaves the race of a node that is down alone if the changed node has left it earlier', () => {
  book.apply(RACE);
  setMode('a', 'off');
  book.setNodes(['a', 'b'], ['a']);
  setMode('a', 'always');
  expect(read('b', 'race')).not.toBeNull();
});

it('keeps the shares in proportion when all nodes leave a race while one is down', () => {
  book.apply({ kind: 'shares', shares: [['b', 90]], hashRate: 100, height: 0 });
  book.setNodes(['a', 'b'], ['a']);
  setMode(undefined, 'off');
  expect([read('a', 'hashRate')?.perSecond, read('b', 'hashRate')?.perSecond]).toEqual([10, 90]);
});

it('returns to the lasting settings when a lease ends, and does not grow', async () => {
  setMode(undefined, 'off');
  book.apply({ kind: 'shape', name: 'line', delayMs: 50 });
  for (const lease of ['one', 'two']) {
    setMode(undefined, 'always', lease);
    book.apply({ kind: 'shape', name: 'star', delayMs: 0, lease });
  }
  expect([allOf(book.stateOf('a').settings, 'mode').length, book.shape.name]).toEqual([2, 'star']);
  await clock.advance(GONE_MS);
  expect([read('a', 'mode'), book.shape]).toEqual(['off', { name: 'line', delayMs: 50 }]);
});

it('gives a node its own faults for their remaining time, and reports their end once', async () => {
  book.apply({ kind: 'partition', groups: [['a'], ['b']], seconds: 100 });
  cut('b', 10);
  cut('b', 60);
  await clock.advance(20_000);
  expect(book.stateOf('a').settings).toMatchObject([{ msLeft: 80_000 }, { value: { peerId: 'b' }, msLeft: 40_000 }]);
  expect(book.stateOf('b').settings).toMatchObject([{ subject: 'partition' }]);
  await clock.advance(80_000);
  expect(book.stateOf('a').settings).toEqual([]);
  expect(endings).toMatchObject([{ settings: [{ subject: 'link' }] }, { settings: [{ subject: 'partition' }] }]);
});

it("ends only a lease's own faults, and none that they have replaced returns", async () => {
  cut('b', 600);
  cut('b', 600, 'x');
  cut('c', 600, 'x');
  cut('c', 600);
  await clock.advance(GONE_MS);
  expect(cutPeers()).toEqual(['c']);
});

it('reports no end of a fault that was healed, or of a pause after which the node has run', async () => {
  cut('b', 5);
  book.apply({ kind: 'heal' });
  book.apply({ kind: 'down', nodeId: 'b', seconds: 5 });
  book.setNodes(['a', 'b'], ['a', 'b']);
  await clock.advance(10_000);
  expect([cutPeers(), endings]).toEqual([[], []]);
});

it("notes a change that is not the owner's, but neither a kill nor a heal that finds nothing", () => {
  book.apply({ kind: 'own', lease: 'mine' });
  book.apply({ kind: 'reset', lease: 'mine' });
  book.apply({ kind: 'heal' });
  book.apply({ kind: 'down', nodeId: 'b', seconds: undefined });
  cut('b', 600, 'mine');
  expect(book.stateOf('a').owner).toEqual({ lease: 'mine', isDisturbed: false });
  book.apply({ kind: 'heal' });
  expect(book.stateOf('a').owner).toEqual({ lease: 'mine', isDisturbed: true });
});

it("ends only the former owner's changes when another lease takes the lab", async () => {
  cut('b', 600);
  book.apply({ kind: 'own', lease: 'first' });
  cut('c', 600, 'first');
  book.apply({ kind: 'own', lease: 'second' });
  expect([cutPeers(), book.stateOf('a').owner?.lease]).toEqual([['b'], 'second']);
  await clock.advance(GONE_MS);
  expect(book.stateOf('a').owner).toBeUndefined();
});

it('keeps the first limit below the first height at which a node has broken away', () => {
  const limits = [1, 3, 5].map((fromHeight) => ({ max: 2, fromHeight, breakAway: fromHeight > 1 }));
  for (const limit of limits) book.apply({ kind: 'limit', nodes: ['a'], limit });
  expect(read('a', 'limit')?.rules).toEqual([
    { fromHeight: 1, toHeight: 2, maxTransactions: 2 },
    { fromHeight: 5, toHeight: 5, minTransactions: 3 },
  ]);
});

it('gives a node nothing of a removed one that had its id', () => {
  book.setNodes(['a', 'b', 'c'], ['a', 'b', 'c']);
  book.apply({ kind: 'partition', groups: [['a', 'b'], ['c']], seconds: 60 });
  cut('c', 60);
  setMode('c', 'off');
  book.setNodes(['a', 'b'], ['a', 'b']);
  book.setNodes(['a', 'b', 'c'], ['a', 'b', 'c']);
  expect([read('c', 'mode'), read('c', 'partition'), cutPeers()]).toEqual([undefined, undefined, []]);
});

it('does not give a node the share of a removed one that had its id', () => {
  book.apply({ ...RACE, shares: [['b', 90]] });
  book.setNodes(['a'], ['a']);
  book.setNodes(['a', 'b'], ['a', 'b']);
  expect(read('b', 'hashRate')).toMatchObject({ percent: 50 });
});
