import { describe, expect, it } from 'vitest';
import { NodeLetters } from './words.js';

/** Assigns letters to the nodes, and formats the result as "node-1 A, node-2 B". */
const named = (letters: NodeLetters, ...nodeIds: string[]): string => {
  const all = letters.name(nodeIds);
  return nodeIds.map((nodeId) => `${nodeId} ${all.get(nodeId)!.letter}`).join(', ');
};

describe('the letters of nodes', () => {
  it('follow the numbers in the node ids, in whichever order the nodes appear', () => {
    const letters = new NodeLetters();
    expect(named(letters, 'node-2')).toBe('node-2 B');
    expect(named(letters, 'node-3', 'node-1')).toBe('node-3 C, node-1 A');
  });

  it('do not change when a node joins whose id sorts earlier', () => {
    const letters = new NodeLetters();
    expect(named(letters, 'node-1', 'node-2', 'carol')).toBe('node-1 A, node-2 B, carol C');
    expect(named(letters, 'ben', 'node-1', 'carol', 'node-3')).toBe('ben E, node-1 A, carol C, node-3 D');
  });

  it('differ for ids with the same number, and continue after Z', () => {
    const names = Array.from({ length: 30 }, (_, i) => `guest-${String.fromCodePoint(97 + (i % 26))}${i}-x`);
    const letters = new NodeLetters().name(['a-1', 'b-1', ...names]);
    expect(new Set([...letters.values()].map(({ letter }) => letter)).size).toBe(32);
    expect([...letters.values()].at(-1)!.letter).toBe('AF');
  });
});
