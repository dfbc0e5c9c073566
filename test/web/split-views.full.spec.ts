import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { converged } from '../support/node-process.js';
import { openBrowser, visit } from './browser.js';
import { setHidden } from './hide.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const WAIT = { timeout: 30_000 };
/** Only the boxes in view are drawn. This view shows at least the blocks from the fork point on. */
const VIEW = { reducedMotion: 'reduce', viewport: { width: 3_000, height: 900 } } as const;
const FORK_HEIGHT = 4;

let browser: Browser;
let network: ThreeNodes;
beforeAll(async () => {
  browser = await openBrowser();
  network = await startThreeNodes({ labs: [1, 2, 3] });
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

/** Returns one height for each block that any node has. */
async function storedHeights(): Promise<number[]> {
  const heights = new Map<string, number>();
  for (const node of network.nodes) {
    // The node folds no range of five heights.
    for (let from = 0; from <= (await node.get<Forks>('/forks')).to; from += 5) {
      const { blocks } = await node.get<Forks>(`/forks?from=${from}&to=${from + 4}`);
      for (const { hash, height } of blocks) heights.set(hash, height);
    }
  }
  return [...heights.values()].sort((a, b) => a - b);
}

/** Returns one height for each block in the tree, folded or not. */
async function drawnHeights(page: Page): Promise<number[]> {
  const labels = await page
    .locator('.box:is(.block, .capsule) > rect')
    .evaluateAll((rects) => rects.map((rect) => rect.getAttribute('aria-label') ?? ''));
  const heights = labels.flatMap((label) => {
    const [, from = /^Block (\d+)/.exec(label)?.[1] ?? 0, to = from] = /(\d+) to (\d+)/.exec(label) ?? [];
    return Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i);
  });
  return heights.sort((a, b) => a - b);
}

async function expectTreeOfNodes(page: Page): Promise<void> {
  const isInView = (height: number): boolean => height >= FORK_HEIGHT;
  const stored = (await storedHeights()).filter(isInView);
  await expect.poll(async () => (await drawnHeights(page)).filter(isInView), WAIT).toEqual(stored);
}

it('the tree, the search and the proofs show what all nodes have, during a split and after it', async () => {
  const { nodes } = network;
  const [one, two, three] = nodes;
  await one.post('/mine', { blocks: FORK_HEIGHT });
  await converged(nodes, ({ length }) => length === 5);
  const { page: hidden } = await visit(browser, three, VIEW);
  await expectTreeOfNodes(hidden);
  await setHidden(hidden, true);

  for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/disconnect`, {});
  const parcel = await one.submit('parcel on one side');
  await one.post('/mine', {});
  await three.post('/mine', { blocks: 40 });
  await converged([two, three], ({ length }) => length === 45);
  const { page } = await visit(browser, two, VIEW);
  await expectTreeOfNodes(page);

  const search = page.getByRole('searchbox');
  await search.fill('parcel');
  await search.press('Enter');
  await page.getByRole('link', { name: 'Block 5, as node-1 sees it' }).waitFor();
  await two.submit('parcel on the other side');
  await search.press('Enter');
  await page.locator('.hits').getByText('parcel on the other side').waitFor();

  await page.reload();
  await page.locator('.hits').waitFor();
  expect(await search.inputValue()).toBe('parcel');

  await page.goto(`${two.url}/#/entry/${parcel}`);
  await page.getByRole('button', { name: 'Check it here' }).click();
  await page.getByText('The current proof from node-1').waitFor();

  await search.fill('5');
  await search.press('Enter');
  await page.getByRole('link', { name: 'Block 5, as node-1 sees it' }).click();
  const proof = page.getByRole('link', { name: 'Proof…' });
  await proof.waitFor();
  expect(await page.getByRole('link', { name: 'Edit the past…' }).count()).toBe(0);
  await proof.click();
  await page.getByRole('button', { name: 'Check it here' }).click();
  await page.getByText('The current proof from node-1').waitFor();
  await page.context().close();

  for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/connect`, {});
  await converged(nodes, ({ length }) => length === 45);
  await setHidden(hidden, false);
  await expectTreeOfNodes(hidden);
  await hidden.context().close();
  const { page: fresh } = await visit(browser, two, VIEW);
  await expectTreeOfNodes(fresh);
  await fresh.context().close();
});
