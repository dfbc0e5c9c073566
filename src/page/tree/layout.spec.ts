import { describe, expect, it } from 'vitest';
import { chain, tree } from '../../../test/support/tree-text.js';
import { crop, layout, MAX_BOXES } from './layout.js';
import type { Box, Layout, TreeView } from '../model/tree-block.js';

/** Renders a layout as text, with one line per lane and five characters per column. */
function draw({ boxes }: Layout): string {
  const rows = Array.from({ length: Math.max(0, ...boxes.map(({ lane }) => lane)) + 1 }, () => '');
  const name = (box: Box): string => {
    if (box.kind === 'capsule') return `(${box.count})`;
    if (box.kind === 'ghost') return `{${box.nodeIds.map((id) => id.at(-1)).join('')}}`;
    const { block, state, chips } = box;
    return (
      (state === 'active' ? block.hash : state === 'side' ? `'${block.hash}` : `?${block.hash}`) +
      (chips.length > 0 ? '^' + chips.map((id) => id.at(-1)).join('') : '')
    );
  };
  for (const box of boxes) rows[box.lane] = rows[box.lane]!.padEnd(Math.round(box.x * 5)) + name(box);
  return rows.map((row) => row.trimEnd()).join('\n');
}

const show = (text: string, tip: string, view: Partial<TreeView> = {}): string =>
  draw(layout(tree(text), { tip, chips: [], ghosts: [], ...view }));

const lines = (...rows: string[]): string => rows.join('\n');

describe('layout', () => {
  it('puts a chain in lane 0, with one column per height', () => {
    expect(show('g a b c', 'c')).toBe('g    a    b    c');
  });

  it('puts side blocks in a lower lane, at their height', () => {
    expect(show('g a b c\na < x y', 'c')).toBe(lines('g    a    b    c', "          'x   'y"));
  });

  it('swaps lanes when the other branch wins', () => {
    expect(show('g a b c\na < x y z', 'z')).toBe(lines('g    a    x    y    z', "          'b   'c"));
  });

  it('gives parallel branches separate lanes, and reuses a lane once it is free', () => {
    expect(show('g a b c d e f h\ng < x1 x2\na < y1\ne < z1', 'h')).toBe(
      lines('g    a    b    c    d    e    f    h', "     'x1  'x2                 'z1", "          'y1"),
    );
  });

  it('continues a side branch with its longest child, and starts a new branch for the other', () => {
    expect(show('g a b c d e\ng < s t\ns < u v', 'e')).toBe(
      lines('g    a    b    c    d    e', "     's   'u   'v", "          't"),
    );
  });

  it('shows an orphan at its height, without an edge', () => {
    const blocks = tree('g a b c\n?3 o p');
    const result = layout(blocks, { tip: 'c', chips: [], ghosts: [] });
    expect(draw(result)).toBe(lines('g    a    b    c', '               ?o   ?p'));
    expect(result.edges.map(({ key }) => key)).toEqual(['a', 'b', 'c', 'p']);
  });

  it("puts each node's chip on its tip", () => {
    const chips = [
      { nodeId: 'node-1', hash: 'c' },
      { nodeId: 'node-2', hash: 'x' },
      { nodeId: 'node-3', hash: 'c' },
    ];
    expect(show('g a b c\na < x', 'c', { chips })).toBe(lines('g    a    b    c^13', "          'x^2"));
  });

  it("puts one ghost at the next block's position for all nodes that mine there", () => {
    const ghosts = [
      { nodeId: 'node-1', parent: 'b' },
      { nodeId: 'node-2', parent: 'b' },
      { nodeId: 'node-3', parent: 'x' },
    ];
    expect(show('g a b\na < x', 'b', { ghosts })).toBe(lines('g    a    b    {12}', "          'x   {3}"));
  });

  it('gives a ghost its own lane if its position is occupied', () => {
    expect(show('g a b', 'b', { ghosts: [{ nodeId: 'node-1', parent: 'a' }] })).toBe(
      lines('g    a    b', '          {1}'),
    );
  });

  it("keeps a ghost beside its parent if the parent's children are in other lanes", () => {
    const ghosts = [{ nodeId: 'node-1', parent: 'a' }];
    expect(show('g a\na < x y', 'a', { ghosts })).toBe(lines('g    a    {1}', "          'x   'y"));
  });

  it('folds six or more quiet blocks, but not the genesis block or blocks near the tip', () => {
    expect(show(chain(0, 12), 'b12')).toBe('b0   (6)     b7   b8   b9   b10  b11  b12');
    expect(show(chain(0, 11), 'b11')).toBe('b0   b1   b2   b3   b4   b5   b6   b7   b8   b9   b10  b11');
  });

  it('does not fold a fork point, its children, or the last block of a branch', () => {
    expect(show(`${chain(0, 30)}\nb10 < x`, 'b30')).toBe(
      lines('b0   (9)     b10  b11  (13)    b25  b26  b27  b28  b29  b30', "                  'x"),
    );
  });

  it('folds parallel branches together', () => {
    const other = Array.from({ length: 12 }, (_, i) => `x${i + 1}`).join(' ');
    expect(show(`${chain(0, 12)}\nb0 < ${other}`, 'b12')).toBe(
      lines(
        'b0   b1   b2   b3   b4   b5   b6   b7   b8   b9   b10  b11  b12',
        "     'x1  'x2  'x3  'x4  'x5  'x6  'x7  'x8  'x9  'x10 'x11 'x12",
      ),
    );
    const longer = Array.from({ length: 14 }, (_, i) => `x${i + 1}`).join(' ');
    expect(show(`${chain(0, 14)}\nb0 < ${longer}`, 'b14')).toBe(
      lines('b0   b1   (7)     b9   b10  b11  b12  b13  b14', "     'x1  (7)     'x9  'x10 'x11 'x12 'x13 'x14"),
    );
  });

  it('folds shorter runs, and closer to the tips, in a narrow viewport', () => {
    const side = Array.from({ length: 8 }, (_, i) => `x${i + 1}`).join(' ');
    const chips = [{ nodeId: 'node-2', hash: 'x8' }];
    expect(show(`g a b\na < ${side}`, 'b', { chips, isTight: true })).toBe(
      lines('g    a    b', "          'x1  (5)     'x7  'x8^2"),
    );
  });

  it('keeps a branch on top while another one becomes the active chain', () => {
    expect(show('g a b c\na < x y z', 'c', { activeTip: 'x' })).toBe(
      lines("g    a    'b   'c", "          x    'y   'z"),
    );
  });

  it('unfolds the heights that the user opened, and shows the selected block with its neighbours', () => {
    const unfolded = new Set([1, 2, 3, 4, 5, 6]);
    expect(show(chain(0, 12), 'b12', { unfolded })).toBe(
      Array.from({ length: 13 }, (_, i) => `b${i}`.padEnd(5))
        .join('')
        .trimEnd(),
    );
    expect(show(chain(0, 21), 'b21', { selected: 'b8' })).toBe(
      'b0   (6)     b7   b8   b9   (6)     b16  b17  b18  b19  b20  b21',
    );
  });

  it('counts the blocks of each folded branch, not those of its column', () => {
    const drawn = show('g a r*20 b c d e f\na < x1 x2 x3', 'f');
    expect(drawn.split('\n')).toEqual([expect.stringContaining('(20)'), expect.stringMatching(/^ *\(3\)$/)]);
  });

  it('merges a run of unknown blocks and the adjacent quiet blocks into one capsule', () => {
    expect(show('g a*1000 b c d e f h i', 'i')).toBe('g    (1001)  c    d    e    f    h    i');
    expect(show('g a*3 b', 'b')).toBe('g    (3)     b');
  });

  it('does not depend on the order in which the blocks arrived', () => {
    const blocks = tree('g a b c d\na < x y\nb < z');
    const view = { tip: 'd', chips: [], ghosts: [] };
    expect(draw(layout(blocks.toReversed(), view))).toBe(draw(layout(blocks, view)));
  });
});

describe('crop', () => {
  const wide = layout(tree('g a b c d e f\nb < x y'), { tip: 'f', chips: [], ghosts: [] });

  it('returns the boxes in the window and the edges that lead out of it', () => {
    const { boxes, edges } = crop(wide, { from: 2.5, to: 4.5, lanes: 4 });
    expect(boxes.map(({ key }) => key)).toEqual(['b', 'c', 'x', 'd', 'y']);
    expect(edges.map(({ key }) => key).sort()).toEqual(['b', 'c', 'd', 'e', 'x', 'y']);
  });

  it('omits lanes that do not fit', () => {
    expect(crop(wide, { from: 0, to: 9, lanes: 1 }).boxes.map(({ key }) => key)).toEqual([
      'g',
      'a',
      'b',
      'c',
      'd',
      'e',
      'f',
    ]);
  });

  it('limits the number of boxes, keeping those nearest the middle', () => {
    const bushy = Array.from({ length: 300 }, (_, i) => `g < s${i}`).join('\n');
    const full = layout(tree(`g a b c d e f\n${bushy}`), { tip: 'f', chips: [], ghosts: [] });
    expect(crop(full, { from: 0, to: 9, lanes: 400 }).boxes).toHaveLength(MAX_BOXES);
  });
});
