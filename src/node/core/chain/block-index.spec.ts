import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fakeHash, linkTimes } from '../../../../test/support/consensus.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { BlockIndex } from './block-index.js';

const BITS = 0x207fffff; // Each block with these bits adds a work of 2.

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

describe('BlockIndex', () => {
  const trunk = linkTimes([0, 1, 2], BITS);
  const side = linkHeader(fakeHash(10), { time: 3, bits: BITS }, trunk[1], 4);

  function tree(): BlockIndex {
    const made = new BlockIndex(trunk[0]!);
    for (const node of [...trunk.slice(1), side]) made.add(node);
    return made;
  }

  it('starts with only the genesis block', () => {
    const fresh = new BlockIndex(trunk[0]!);
    expect(fresh.genesis).toBe(trunk[0]);
    expect(fresh.get(fakeHash(0))).toBe(trunk[0]);
    expect(fresh.genesis.parent).toBeUndefined();
    expect(fresh.tips).toEqual([trunk[0]]);
  });

  it('finds added blocks by hash, id and height', () => {
    const full = tree();
    for (const node of [...trunk, side]) {
      expect(full.get(node.hash)).toBe(node);
      expect(full.byId(node.id)).toBe(node);
    }
    expect(full.get(fakeHash(99))).toBeUndefined();
    for (const id of [0, 5, 1e6]) expect(full.byId(id)).toBeUndefined();
    expect([-1, 0, 1, 2, 3].map((height) => full.at(height))).toEqual([
      [],
      [trunk[0]],
      [trunk[1]],
      [trunk[2], side],
      [],
    ]);
    expect(full.topHeight).toBe(2);
  });

  it('lists the branch tips in order of arrival', () => {
    const full = tree();
    expect(full.tips).toEqual([trunk[2], side]);
    const next = linkHeader(fakeHash(12), { time: 5, bits: BITS }, trunk[2], 5);
    full.add(next);
    expect(full.tips).toEqual([side, next]);
  });

  it('rejects a node whose parent is missing or belongs to another tree, and a duplicate', () => {
    const full = tree();
    const [twin] = linkTimes([0], BITS);
    const add = (parent: BlockNode | undefined) => () =>
      full.add(linkHeader(fakeHash(50), { time: 0, bits: BITS }, parent, 50));
    expect(add(undefined)).toThrow('not in the tree');
    expect(add(linkHeader(fakeHash(51), side, undefined, 51))).toThrow('not in the tree');
    expect(add(twin)).toThrow('not in the tree');
    expect(() => full.add(side)).toThrow('already');
    expect(() => full.add(linkHeader(side.hash, side, trunk[1], 50))).toThrow('already');
    expect(full.tips).toEqual([trunk[2], side]);
  });

  it('recreates garbage-collected nodes with the same fields', async () => {
    const bits = fc.constantFrom(BITS, 0x203fffff, 0x1d00ffff);
    const shape = fc.array(fc.record({ back: fc.nat({ max: 30 }), bits }), { minLength: 3_000, maxLength: 6_000 });
    const property = fc.asyncProperty(shape, async (blocks) => {
      const genesis = linkHeader(fakeHash(0), { time: 0, bits: BITS }, undefined, 1);
      const full = new BlockIndex(genesis);
      const expected = [fieldsOf(genesis)];
      for (const [index, { back, bits: own }] of blocks.entries()) {
        const id = index + 2;
        const node = linkHeader(fakeHash(id), { time: id, bits: own }, full.byId(Math.max(1, id - 1 - back)), id);
        expected.push(fieldsOf(node));
        full.add(node);
      }
      const held = full.byId(7)!;
      // The target of a WeakRef stays alive at least until the current event-loop iteration ends.
      await nextTurn();
      collectGarbage();
      for (const fields of expected) expect(fieldsOf(full.get(fields.hash)!)).toEqual(fields);
      expect(full.byId(7)).toBe(held);
    });
    await fc.assert(property, { numRuns: 5 });
  });
});

function fieldsOf({ hash, parent, height, time, bits, chainWork, id }: BlockNode) {
  return { hash, parentId: parent?.id, height, time, bits, chainWork, id };
}
