import { expect, it } from 'vitest';
import { genesisNode, mineChain } from '../../../../../test/support/chain-builders.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { activeAncestor } from './active-ancestor.js';

it('finds the fork point at any depth, and looks at few blocks', () => {
  const { nodes } = mineChain(genesisNode(), 300);
  for (let fork = 0; fork <= 300; fork++) {
    let looks = 0;
    const isActive = ({ height }: BlockNode): boolean => {
      looks++;
      return height <= fork;
    };
    expect(activeAncestor({ isActive }, nodes.at(-1)!).height).toBe(fork);
    expect(looks).toBeLessThan(50);
  }
});
