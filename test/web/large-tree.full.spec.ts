import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { blockNames, openBrowser } from './browser.js';
import { dragAcross, hashOf, visitTree } from './large-tree.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const BLOCKS = 10_000;
const FORKS = 300;
const MAX_ELEMENTS = 400;

describe('a tree of 10,000 blocks with 300 forks', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes();
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('is drawn with few elements, also after dragging and zooming', async () => {
    const { page, faults } = await visitTree(browser, network.nodes[0], BLOCKS, FORKS);
    const elements = (): Promise<number> => page.locator('.tree svg *').count();
    expect(await elements()).toBeLessThanOrEqual(MAX_ELEMENTS);
    expect((await blockNames(page)).some((name) => name.endsWith('folded'))).toBe(true);
    for (let drag = 0; drag < 5; drag++) await dragAcross(page);
    expect(await elements()).toBeLessThanOrEqual(MAX_ELEMENTS);
    // After a drag, the tree no longer follows the tip.
    await page.getByRole('button', { name: 'Follow the tip' }).click();
    await page.locator(`[data-key="${hashOf(0, BLOCKS - 1)}"]`).waitFor();
    for (let i = 0; i < 6; i++) await page.getByRole('button', { name: 'Zoom out' }).click();
    expect(await elements()).toBeLessThanOrEqual(MAX_ELEMENTS);
    expect(faults).toEqual([]);
    await page.context().close();
  });
});
