import { describe, expect, it } from 'vitest';
import '../english.js';
import { sentence, type Network, type NodeTip } from './network-sentence.js';

/**
 * A fake hash such as "a3" means height 3 of branch a, whose parent is a2. Branch b forks from branch a after height 9.
 */
const parentOf = (hash: string): string | undefined => {
  const height = Number(hash.slice(1));
  if (hash.startsWith('?') || height === 0) return undefined;
  return `${height <= 10 ? 'a' : hash[0]}${height - 1}`;
};

const workOf = (hash: string): string => hash.slice(1);

const alone = (node: NodeTip): NodeTip => ({ ...node, peerIds: [] });

const linked = (node: NodeTip, ...peerIds: string[]): NodeTip => ({ ...node, peerIds });

const tipless = (nodeId: string): NodeTip => ({ nodeId, isDown: false, tip: undefined });

const on = (nodeId: string, hash: string, isDown = false): NodeTip => ({
  nodeId,
  isDown,
  tip: { hash, height: Number(hash.slice(1)) },
});

const summarise = (nodes: readonly NodeTip[], sync?: Network['sync']): string =>
  sentence({ nodes, parentOf, workOf, sync }).text;

describe('sentence', () => {
  it.each<[string, readonly NodeTip[]]>([
    ['Three nodes, connected. Nothing mined yet.', [on('node-1', 'a0'), on('node-2', 'a0'), on('node-3', 'a0')]],
    ['node-1, without peers. Nothing mined yet.', [on('node-1', 'a0')]],
    ['node-1 is on block 12, without peers.', [on('node-1', 'a12')]],
    ['All 3 nodes agree on block 1,204.', [on('node-1', 'a1204'), on('node-2', 'a1204'), on('node-3', 'a1204')]],
    ['Both nodes agree on block 7.', [on('node-1', 'a7'), on('node-2', 'a7')]],
    [
      '2 of 3 nodes are on block 12; node-3 is 1 block behind.',
      [on('node-1', 'a12'), on('node-2', 'a12'), on('node-3', 'a11')],
    ],
    ['node-2 is on block 12; node-1 is 2 blocks behind.', [on('node-1', 'a10'), on('node-2', 'a12')]],
    [
      'Fork: node-1 against node-2 and node-3; 3 and 5 blocks since block 9.',
      [on('node-1', 'a12'), on('node-2', 'b14'), on('node-3', 'b14')],
    ],
    [
      'Fork: node-1 against node-2 and node-3; 3 and 5 blocks since block 9.',
      [on('node-1', 'a12'), on('node-2', 'b14'), on('node-3', 'b13')],
    ],
    ['Tie: node-1 against node-2; 2 blocks each since block 9.', [on('node-1', 'a11'), on('node-2', 'b11')]],
    ['Tie: node-1 against node-2, on different blocks.', [on('node-1', 'a14'), on('node-2', '?14')]],
    ['node-2 is on block 14. node-1 is joining.', [on('node-1', 'a12'), on('node-2', '?14')]],
    ['Both nodes agree on block 247. ben is joining.', [on('node-1', 'a247'), on('node-2', 'a247'), on('ben', 'a0')]],
    [
      'Both nodes agree on block 247. anna and ben are joining.',
      [on('node-1', 'a247'), on('node-2', 'a247'), on('anna', '?12'), on('ben', '?31')],
    ],
    [
      'Both nodes agree on block 12. node-3 is down.',
      [on('node-1', 'a12'), on('node-2', 'a12'), on('node-3', 'a11', true)],
    ],
    [
      'Both nodes agree on block 12. node-1 is down.',
      [on('node-1', 'a12', true), on('node-2', 'a12'), on('node-3', 'a12')],
    ],
    ['node-1 is not responding. This is the last known state.', [on('node-1', 'a12', true)]],
    [
      'Split: node-1 against node-2; 2 blocks each since block 9.',
      [on('node-1', 'a11'), on('node-2', 'b11')].map(alone),
    ],
    ['The network is split. node-1 and node-2 have no link.', [on('node-1', 'a0'), on('node-2', 'a0')].map(alone)],
    [
      'The network is split. node-3 has no link.',
      [linked(on('node-1', 'a7'), 'node-2'), linked(on('node-2', 'a7'), 'node-1'), alone(on('node-3', 'a7'))],
    ],
    [
      'The network is split. node-3 has no link.',
      [linked(on('node-1', 'a7'), 'node-2'), linked(on('node-2', 'a7'), 'node-1'), alone(on('node-3', 'a0'))],
    ],
    [
      'The network is split. node-1 and node-3 have no link. node-2 is down.',
      [alone(on('node-1', 'a7')), on('node-2', 'a7', true), alone(on('node-3', 'a6'))],
    ],
    [
      'The network is split.',
      [linked(on('a', 'a7'), 'b'), linked(on('b', 'a7'), 'a'), linked(on('c', 'a7'), 'd'), linked(on('d', 'a7'), 'c')],
    ],
    ['node-1 is on block 7, without peers. node-2 is down.', [alone(on('node-1', 'a7')), on('node-2', 'a7', true)]],
    ['Both nodes agree on block 7. ben is joining.', [on('node-1', 'a7'), on('node-2', 'a7'), tipless('ben')]],
    ['node-1 is on block 0. ben is joining.', [on('node-1', 'a0'), tipless('ben')]],
    ['Both nodes agree on block 7.', [on('node-1', 'a7'), on('node-2', 'a7'), tipless('')]],
    ['Looking for the node…', []],
  ])('%s', (text, nodes) => {
    expect(summarise(nodes)).toBe(text);
  });

  it.each<[string, (nodeId: string, n: number) => NodeTip]>([
    ['All 12 nodes agree on block 12.', (id) => on(id, 'a12')],
    ['1 of 12 nodes is on block 24.', (id, n) => on(id, `a${12 + n}`)],
    ['11 of 12 nodes are on block 12. node-1 is down.', (id, n) => on(id, 'a12', n === 1)],
    [
      '3 of 12 nodes are on block 12. 4 nodes are joining. 5 nodes are down.',
      (id, n) => on(id, n <= 3 ? 'a12' : 'a0', n > 7),
    ],
    ['The network is split. 12 nodes have no link.', (id) => alone(on(id, 'a12'))],
    ['12 nodes are not responding. This is the last known state.', (id) => on(id, 'a12', true)],
  ])('counts the nodes of a large network: %s', (text, nodeOf) => {
    expect(summarise(Array.from({ length: 12 }, (_, i) => nodeOf(`node-${i + 1}`, i + 1)))).toBe(text);
  });

  it('says that the network is cut, until the sides have different blocks', () => {
    const cut = (nodes: readonly NodeTip[]): string =>
      sentence({ nodes, parentOf, workOf, sync: undefined, isCut: true }).text;
    const both = 'The network is cut. Each side builds its own chain.';
    expect(cut([on('node-1', 'a12'), on('node-2', 'a12')])).toBe(both);
    expect(cut([on('node-1', 'a12'), on('node-2', 'a13')])).toBe(both);
    expect(cut([on('node-1', 'a12'), on('node-2', 'b12')])).toBe(
      'Split: node-1 against node-2; 3 blocks each since block 9.',
    );
  });

  it('has a brief form for a split, which still names the nodes that are down', () => {
    const brief = (nodes: readonly NodeTip[]): string | undefined =>
      sentence({ nodes, parentOf, workOf, sync: undefined }).brief;
    const sides = [on('node-1', 'a12'), on('node-2', 'b14')].map(alone);
    expect(brief([on('node-1', 'a12'), on('node-2', 'b12')])).toBe('A tie: the branches have equal work.');
    expect(brief(sides)).toBe('The network is split.');
    expect(brief([...sides, on('node-3', 'a9', true)])).toBe('The network is split. node-3 is down.');
    expect(brief([on('node-1', 'a12'), on('node-2', 'a14')])).toBeUndefined();
  });

  describe('with a node that refuses block b10', () => {
    const strict = (hash: string): NodeTip => ({ ...on('node-1', hash), refused: [{ hash: 'b10', height: 10 }] });

    it.each<[string, readonly NodeTip[]]>([
      ['Different rules: node-1 against node-2; 0 and 4 blocks since block 9.', [strict('a9'), on('node-2', 'b13')]],
      ['Different rules: node-1 against node-2; 1 block each since block 9.', [strict('a10'), on('node-2', 'b10')]],
      [
        'Different rules: node-1 against node-2; 3 and 2 blocks since block 9.',
        [strict('a12'), on('node-2', 'b11')].map(alone),
      ],
      ['Different rules: node-1 against node-2, on different blocks.', [strict('a12'), on('node-2', '?900')]],
      ['node-2 is on block 13; node-1 is 1 block behind.', [strict('a12'), on('node-2', 'a13')]],
      ['Tie: node-1 against node-2; 1 block each since block 9.', [strict('a10'), on('node-2', 'c10')]],
      ['Both nodes agree on block 12.', [strict('a12'), on('node-2', 'a12')]],
    ])('%s', (text, nodes) => {
      expect(summarise(nodes)).toBe(text);
    });
  });

  it('reports the progress of a node that is catching up', () => {
    const nodes = [on('node-1', 'a1200'), on('node-2', 'a9000')];
    expect(summarise(nodes, { height: 1200, targetHeight: 9000 })).toBe('node-1 is catching up: block 1,200 of 9,000.');
    const behind = { height: 12, isBehind: true };
    expect(summarise(nodes, { ...behind, targetHeight: 90 })).toBe('node-1 is behind: block 12 of 90.');
    expect(summarise(nodes, { ...behind, targetHeight: 12 })).toMatch(/^node-1 is behind: it lacks blocks/);
  });
});
