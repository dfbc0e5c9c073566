import { describe, expect, it } from 'vitest';
import { chain, tree } from '../../../test/support/tree-text.js';
import { layout } from './layout.js';

describe('layout', () => {
  it('lays out a chain of 100,000 blocks without overflowing the stack', () => {
    const { boxes } = layout(tree(chain(0, 100_000)), { tip: 'b100000', chips: [], ghosts: [] });
    expect(boxes).toHaveLength(8);
  });
});
