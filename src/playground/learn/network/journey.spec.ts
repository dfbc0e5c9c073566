import { expect, it } from 'vitest';
import type { BlockPath, Copy, PathNode } from '../../messages/block-path.js';
import { journeyOf } from './journey.js';

function copyOf(link: string, sentMs: number, receivedMs: number | undefined, outcome: Copy['outcome']): Copy {
  return { id: link, from: link[0]!, to: link[1]!, form: 'whole', sentMs, receivedMs, outcome };
}

/** A has mined the block in a triangle with B and C. */
function pathWith(...copies: Copy[]): BlockPath {
  const nodes = ['A', 'B', 'C'].map((nodeId): PathNode => {
    const first = copies.find(({ to, outcome }) => to === nodeId && outcome === 'first');
    if (nodeId === 'A') return { nodeId, record: 'read', state: 'mined', first, hops: 0 };
    return { nodeId, record: 'read', state: first ? 'received' : 'unseen', first, hops: first && 1 };
  });
  return { startMs: 0, startsAtMiner: true, nodes, copies };
}

const [TO_B, TO_C] = [copyOf('AB', 0, 100, 'first'), copyOf('AC', 0, 110, 'first')];

it('counts hops and needless copies', () => {
  const path = pathWith(TO_B, TO_C, copyOf('BC', 100, 200, 'needless'));
  expect(journeyOf(path, () => true)).toEqual({ hops: 1, copies: 3, needless: 1 });
});

it('waits for a node that lacks the block', () => {
  expect(journeyOf(pathWith(TO_B), () => true)).toBeUndefined();
});

it('waits for a copy on its way, unless its link has ended', () => {
  const path = pathWith(TO_B, TO_C, copyOf('BC', 100, undefined, 'unconfirmed'));
  expect(journeyOf(path, () => true)).toBeUndefined();
  expect(journeyOf(path, () => false)).toMatchObject({ copies: 2, needless: 0 });
});
