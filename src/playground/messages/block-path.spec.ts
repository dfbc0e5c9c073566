import { describe, expect, it } from 'vitest';
import { BlockRecords } from '../../../test/support/block-records.js';
import { pathOf, type BlockPath } from './block-path.js';

const BLOCK = { height: 7, miner: 'a' };

const nodesOf = ({ nodes }: BlockPath): string[] =>
  nodes.map(({ nodeId, state, first, hops }) => `${nodeId} ${state} ${first?.from ?? '-'} ${hops ?? '?'}`);
const copiesOf = ({ copies }: BlockPath): string[] => copies.map(({ from, to, outcome }) => `${from}${to} ${outcome}`);
const line = (): BlockRecords =>
  new BlockRecords().push('a', 'b', 100, 'accepted').push('b', 'c', 120, 'accepted').push('c', 'd', 140, 'accepted');

describe('the path of a block', () => {
  it("counts hops and times from the miner's first copy", () => {
    const path = pathOf(BLOCK, line().logsOf('a', 'b', 'c', 'd', 'e'));
    expect(nodesOf(path)).toEqual([
      'a mined - 0',
      'b received a 1',
      'c received b 2',
      'd received c 3',
      'e unseen - ?',
    ]);
    expect(path.copies.map(({ receivedMs }) => receivedMs)).toEqual([10, 30, 50]);
    expect(path).toMatchObject({ startMs: 100, startsAtMiner: true });
  });

  it('credits the copy that was accepted, although another arrived before it', () => {
    const records = new BlockRecords().push('a', 'b', 0, 'accepted').push('a', 'c', 1, 'duplicate', 'newCompactBlock');
    const path = pathOf(BLOCK, records.push('b', 'c', 20, 'accepted').logsOf('a', 'b', 'c'));
    expect(copiesOf(path)).toEqual(['ab first', 'ac needless', 'bc first']);
    expect(nodesOf(path)).toContain('c received b 2');
  });

  it('lets a compact block arrive with its missing entries', () => {
    const records = new BlockRecords().push('a', 'b', 0, 'accepted', 'newCompactBlock');
    records.send('a', 'b', 20, { kind: 'blockEntries', facts: { count: 3 } });
    expect(pathOf(BLOCK, records.logsOf('a', 'b')).copies).toMatchObject([{ form: 'compact', receivedMs: 30 }]);
  });

  it('credits a fetched block, but no response that ends before it', () => {
    const records = line().push('d', 'e', 160, 'orphan');
    records.send('b', 'e', 200, { kind: 'blocks', facts: { count: 0 } });
    records.send('b', 'e', 210, { kind: 'blocks', facts: { height: 5, count: 2 } });
    records.send('a', 'e', 220, { kind: 'blocks', facts: { height: 5, count: 3 } });
    records.send('c', 'e', 230, { kind: 'blocks', facts: { height: 7, count: 1 } });
    const path = pathOf(BLOCK, records.logsOf('a', 'b', 'c', 'd', 'e'));
    expect(copiesOf(path).slice(3)).toEqual(['de orphan', 'ae first', 'ce needless']);
    expect(path.nodes.at(-1)).toMatchObject({ hops: 1, first: { form: 'fetched' } });
  });

  it('credits an orphan if no other copy has delivered the block', () => {
    const records = new BlockRecords().push('a', 'b', 0, 'orphan').push('b', 'c', 50, 'accepted');
    expect(nodesOf(pathOf(BLOCK, records.logsOf('a', 'b', 'c')))).toContain('c received b 2');
  });

  it('does not count a node that has refused the block, or has not judged it', () => {
    const path = pathOf(
      BLOCK,
      new BlockRecords().push('a', 'b', 0, 'rejected').push('a', 'c', 1).logsOf('a', 'b', 'c'),
    );
    expect(copiesOf(path)).toEqual(['ab rejected', 'ac unconfirmed']);
    expect(nodesOf(path)).toEqual(['a mined - 0', 'b rejected - ?', 'c unseen - ?']);
  });

  it("follows it through a node that is down and to one outside the lab, by their peers' records", () => {
    const path = pathOf(BLOCK, [...line().logsOf('a', 'c'), { nodeId: 'b', messages: undefined }]);
    expect(path.nodes.map(({ record, hops, first }) => [record, hops, first?.receivedMs])).toEqual([
      ['read', 0, undefined],
      ['missing', 1, undefined],
      ['read', 2, 30],
      ['outside', 3, undefined],
    ]);
  });

  it('guesses neither source nor hops if both ends of a link have forgotten it', () => {
    const forgotten = ['a', 'b'].map((nodeId) => ({ nodeId, messages: [] }));
    const path = pathOf(BLOCK, [...forgotten, ...line().logsOf('c', 'd')]);
    expect(nodesOf(path)).toEqual(['a mined - 0', 'b untraced - ?', 'c received b ?', 'd received c ?']);
    expect(path.startsAtMiner).toBe(false);
  });

  it('has no circle if a node gets the block back', () => {
    const records = new BlockRecords().push('b', 'c', 0, 'accepted').push('c', 'b', 50, 'accepted');
    const path = pathOf(BLOCK, records.push('c', 'a', 60, 'accepted').logsOf('a', 'b', 'c'));
    expect(nodesOf(path)).toEqual(['a mined - 0', 'b untraced - ?', 'c received b ?']);
  });
});
