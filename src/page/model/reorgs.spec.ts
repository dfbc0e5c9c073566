import { beforeEach, describe, expect, it, vi } from 'vitest';
import '../../common/english.js';
import type { KnownBlock } from './block-store.js';
import { news } from './news.js';
import {
  blocksThen,
  describeReorg,
  dropOldNews,
  extendReorg,
  recordReorg,
  reorgs,
  featuredReorg,
  noteSplit,
  setReorgs,
} from './reorgs.js';
import type { Reorg, TipEvent } from './wire.js';

const place = (name: string) => ({ hash: name, height: Number(name.slice(1)) });

/** Creates a tip event from a path such as `a2 > b3`. Pass `fork` to make it a reorganisation. */
function moved(path: string, atMs: number, fork?: string): TipEvent & { reorg: Reorg | null } {
  const [previous, tip] = path.split(' > ').map(place) as [TipEvent['previous'], TipEvent['previous']];
  const reorg =
    fork === undefined ? null : { fork: place(fork), depth: previous.height - place(fork).height, returned: 1 };
  const connected = tip.height - (reorg?.fork ?? previous).height;
  return { type: 'tip', atMs, tip: { ...tip, chainWork: '' }, previous, connected, reorg, afterSync: false };
}

function follow(nodeId: string, event: ReturnType<typeof moved>, miner = 'node-9'): void {
  if (event.reorg === null) extendReorg(nodeId, event, miner);
  else recordReorg(nodeId, event, event.reorg);
}

const descriptions = (): string[] => reorgs.value.map(describeReorg);

describe('reorganisation records', () => {
  beforeEach(() => {
    setReorgs([]);
    dropOldNews();
  });

  it('merges the identical reorganisations of several nodes', () => {
    follow('node-3', moved('a2 > b3', 1_000, 'g1'));
    follow('node-2', moved('a2 > b3', 1_010, 'g1'));
    expect(descriptions()).toEqual([
      'node-2 and node-3 changed branch after block 1: 1 block disconnected, 2 connected. 1 entry went back to the mempool.',
    ]);
  });

  it('keeps a reorganisation that is no longer news, but features even a shallower one instead', () => {
    follow('node-1', moved('a6 > b9', 1_000, 'g1'));
    dropOldNews();
    expect([news.value, featuredReorg.value]).toEqual([undefined, undefined]);
    follow('node-2', moved('b9 > c9', 2_000, 'g8'));
    expect(featuredReorg.value).toMatchObject({ nodeIds: ['node-2'], depth: 1 });
    expect(reorgs.value).toHaveLength(2);
  });

  it('features the deepest of a group of reorganisations until a later one occurs', () => {
    follow('node-1', moved('a6 > b9', 1_000, 'g1'));
    follow('node-2', moved('b9 > c9', 2_000, 'g8'));
    expect(featuredReorg.value).toMatchObject({ nodeIds: ['node-1'], depth: 5 });
    follow('node-2', moved('c9 > d9', 90_000, 'g8'));
    expect(featuredReorg.value).toMatchObject({ nodeIds: ['node-2'], atMs: 90_000 });
  });

  it('features the end of the latest split, and not an equally deep tie during or after it', () => {
    using now = vi.spyOn(Date, 'now');
    noteSplit(true);
    follow('node-3', moved('c3 > b4', 1_000, 'b2'));
    follow('node-1', moved('a2 > b4', 2_000, 'g1'));
    now.mockReturnValue(2_000);
    noteSplit(false);
    follow('node-2', moved('d5 > e6', 6_000, 'b4'));
    expect(featuredReorg.value).toMatchObject({ nodeIds: ['node-1'] });
    noteSplit(true);
    follow('node-3', moved('f7 > e8', 9_000, 'e6'));
    expect(featuredReorg.value, 'after another split').toMatchObject({ nodeIds: ['node-3'] });
    noteSplit(false);
    follow('node-1', moved('g9 > h10', 60_000, 'e8'));
    follow('node-2', moved('i11 > j12', 70_000, 'h10'));
    expect(featuredReorg.value, 'long after a split').toMatchObject({ nodeIds: ['node-2'] });
  });

  it('includes blocks that the node connects immediately, but not its own or later blocks', () => {
    follow('node-1', moved('a2 > b3', 1_000, 'g1'));
    follow('node-1', moved('b3 > b9', 1_040));
    expect(descriptions()).toEqual([expect.stringContaining('1 block disconnected, 8 connected.')]);
    follow('node-1', moved('b9 > b10', 1_060), 'node-1');
    follow('node-2', moved('a2 > b3', 1_100, 'g1'));
    follow('node-2', moved('b3 > b9', 1_120));
    expect(descriptions()).toEqual([expect.stringContaining('node-1 and node-2 changed branch')]);
    follow('node-1', moved('b9 > b10', 6_000));
    expect(descriptions()).toEqual([expect.stringContaining('8 connected.')]);
  });

  it('replays a reorganisation with the blocks that existed at the time', () => {
    follow('node-1', moved('a2 > b3', 1_000, 'g1'));
    const block = (name: string, receivedMs: Record<string, number>): KnownBlock => ({
      ...place(name),
      parent: '',
      miner: '',
      entries: 0,
      chainWork: undefined,
      receivedMs: new Map(Object.entries(receivedMs)),
    });
    const all = [
      block('g1', { 'node-1': 5_000 }),
      block('a2', { 'node-1': 500 }),
      block('b3', { 'node-1': 999, 'node-2': 100 }),
      block('c3', { 'node-2': 900 }),
      block('b4', { 'node-1': 1_001, 'node-2': 990 }),
      block('d4', { 'node-2': 1_001 }),
    ];
    expect(blocksThen(all, reorgs.value[0]!).map(({ hash }) => hash)).toEqual(['g1', 'a2', 'b3', 'c3']);
  });
});
