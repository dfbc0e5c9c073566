import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { converged } from '../support/node-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { button, selectNode } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

/** Timeout for a partition to heal. Disconnected nodes redial on their own schedule. */
const HEAL_MS = 90_000;

const focusedName = (page: Page): Promise<string> =>
  page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? '');

describe('accessibility of the page', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({ labs: [1, 2, 3] });
    const [one, two, three] = network.nodes;
    // Create a one-block fork: node 3 mines alone while the others continue without it.
    await one.submit('common');
    await one.post('/mine', {});
    await converged(network.nodes, ({ length }) => length === 2);
    for (const other of ['node-1', 'node-2']) await three.post(`/peers/${other}/disconnect`, {});
    await three.post('/mine', {});
    await one.post('/mine', { blocks: 3 });
    for (const other of ['node-1', 'node-2']) await three.post(`/peers/${other}/connect`, {});
    await converged([one, two, three], ({ length }) => length === 5, HEAL_MS);
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it.each(['light', 'dark'] as const)('has no serious axe-core violations in %s mode', async (colorScheme) => {
    const [one, , three] = network.nodes;
    const { page } = await visit(browser, three, {
      colorScheme,
      bypassCSP: true,
      reducedMotion: 'reduce',
    });
    await page.getByText('All 3 nodes agree').waitFor();
    await selectNode(page, 2);
    await button(page, 'More').click();
    expect(await seriousFaults(page)).toEqual([]);
    for (const [route, ready] of [
      ['#/block/1', 'That is the proof of work.'],
      [`#/past/1/${(await one.chain()).blocks[1]!.transactions[1]!.id}`, 'Every block is valid.'],
      ['#/search/common', 'Searched the texts in the mempool'],
    ] as const) {
      await page.goto(`${three.url}/${route}`);
      await page.getByText(ready).waitFor();
      expect(await seriousFaults(page), route).toEqual([]);
    }
    await page.context().close();
  });

  it('lets the keyboard alone navigate the tree and open a block', async () => {
    const { page, faults } = await visit(browser, network.nodes[2]);
    await page.getByText('All 3 nodes agree').waitFor();
    await page.getByRole('searchbox').focus();
    // Only the top bar's links and switch are between the search box and the tree.
    const isInTopBar = (): Promise<boolean> =>
      page.evaluate(() => document.activeElement!.closest('.top-bar') !== null);
    while (await isInTopBar()) await page.keyboard.press('Tab');
    expect(await focusedName(page)).toMatch(/^Block 4, /);
    await page.keyboard.press('Home');
    expect(await focusedName(page)).toMatch(/^Block 0, genesis/);
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    expect(await focusedName(page)).toMatch(/^Block 2, mined by node-1/);
    await page.keyboard.press('ArrowDown');
    expect(await focusedName(page)).toMatch(/^Block 2, mined by node-3, .*off the active chain/);
    await page.keyboard.press('ArrowLeft');
    expect(await focusedName(page)).toMatch(/^Block 1, /);
    await page.keyboard.press('End');
    expect(await focusedName(page)).toMatch(/^Block 4, /);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Block 4', exact: true }).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });
});
