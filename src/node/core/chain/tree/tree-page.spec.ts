import { expect, it } from 'vitest';
import { fakeHash } from '../../../../../test/support/consensus.js';
import { MAX_BLOCK_ID } from '../store/chain.store.js';
import { PageLinks } from './page-links.js';
import { TreePage } from './tree-page.js';

const SIZE = 4;

it.each([2 ** 31 - 2, MAX_BLOCK_ID - SIZE - 1])('the last page keeps the heights that follow %i', (height) => {
  const links = new PageLinks(Math.floor(MAX_BLOCK_ID / SIZE), SIZE);
  const page = new TreePage(links, new Map([[links.firstId - 1, { height, chainWork: 10n, maxTime: 0 }]]));
  for (let id = links.firstId; id <= MAX_BLOCK_ID; id++) {
    page.add(id, { hash: fakeHash(id - links.firstId), parentId: id - 1, time: 1, bits: 0x207f_ffff });
  }
  expect(page.heights).toEqual([height + 1, height + 2, height + 3, height + 4]);
  expect(page.idsAt(height + SIZE)).toEqual([MAX_BLOCK_ID]);
  expect(page.totalsOf(MAX_BLOCK_ID)).toEqual({ height: height + SIZE, chainWork: 18n, maxTime: 1 });
});
