import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Cheat, LabView, StoredBlock } from '../../src/client/answers.js';
import { MAX_REJECTIONS } from '../../src/playground/cheats/in-node/rejected-announcements.js';
import { converged } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const cardOf = (page: Page, key: string): Locator => page.locator(`.box:has([data-key="${key}"])`);

async function isInView(card: Locator): Promise<boolean> {
  const box = await card.boundingBox();
  return box !== null && box.x >= 0 && box.x + box.width <= card.page().viewportSize()!.width;
}

describe('the cards of the tree', () => {
  let browser: Browser;
  let network: ThreeNodes;
  const blockAt = (height: number): Promise<StoredBlock> => network.nodes[0].get<StoredBlock>(`/blocks/${height}`);
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({ labs: [1, 2, 3] });
    const [one] = network.nodes;
    for (const texts of [['first'], ['second', 'third', 'fourth']]) {
      for (const text of texts) await one.submit(text);
      await one.post('/mine', {});
    }
    await converged(network.nodes, ({ length }) => length === 3);
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it.each([1280, 390])('show the text and both hashes, joined by the arrow, at a width of %i', async (width) => {
    const options = { viewport: { width, height: 800 }, reducedMotion: 'reduce' } as const;
    const { page, faults } = await visit(browser, network.nodes[0], options);
    const [parent, child] = [await blockAt(1), await blockAt(2)];
    await cardOf(page, parent.hash).getByText('first').waitFor();
    await cardOf(page, child.hash).getByText('second').waitFor();
    const start = (hash: string): string => `${hash.slice(0, 10)}…`;
    expect(await cardOf(page, child.hash).locator('text').allTextContents()).toEqual([
      '2',
      'by node-1',
      'second',
      '+2',
      'prev',
      start(parent.hash),
      'hash',
      start(child.hash),
    ]);
    const ends = await page
      .locator('.edge')
      .last()
      .evaluate((edge: SVGPathElement) =>
        [0, edge.getTotalLength()].map((at) => edge.getPointAtLength(at).matrixTransform(edge.getScreenCTM()!).y),
      );
    const rows = [
      cardOf(page, child.hash).locator('[data-row=previous]'),
      cardOf(page, parent.hash).locator('[data-row=hash]'),
    ];
    for (const [index, row] of rows.entries()) {
      const { y, height } = (await row.boundingBox())!;
      expect(Math.abs(ends[index]! - y - height / 2)).toBeLessThan(3);
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('turn into boxes and back, by zooming and by their own button', async () => {
    const { page } = await visit(browser, network.nodes[0], { hasTouch: true });
    const face = page.locator('.face').first();
    await face.waitFor();
    for (let step = 0; step < 2; step++) await page.getByRole('button', { name: 'Zoom out' }).click();
    await face.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Zoom in' }).click();
    await face.waitFor();
    await page.getByRole('button', { name: 'Show blocks as cards', pressed: true }).press('Enter');
    await face.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Show blocks as cards', pressed: false }).tap();
    await face.waitFor();
    await page.context().close();
  });

  it('show a block that the page did not send as refused, with the rule that its receivers name', async () => {
    const [one, , three] = network.nodes;
    const { page, faults } = await visit(browser, one);
    await page.getByText('All 3 nodes agree on block 2.').waitFor();
    await three.post('/lab/cheat', { kind: 'changed-entry' });
    const words = 'node-1 and node-2 refused block 3 from node-3: entries do not match the header.';
    await page.locator('.news').getByText(words).waitFor();
    expect(await blockNames(page)).toContain(words);
    expect(await page.locator('.note.refused').textContent()).toBe('entries do not match the header');
    expect((await three.get<LabView>('/lab')).refused).toEqual([]);
    await page.reload();
    await page.getByRole('treeitem', { name: words }).click();
    await page.locator('.news').getByText(words).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('show only the newest refused block on a parent, until the lab is reset', async () => {
    const [one, , three] = network.nodes;
    const { page } = await visit(browser, one);
    const hashes: string[] = [];
    while (hashes.length <= MAX_REJECTIONS)
      hashes.push((await three.post<Cheat>('/lab/cheat', { kind: 'future-time' })).hash);
    expect((await one.get<LabView>('/lab')).refused?.map(({ hash }) => hash)).toEqual(hashes.slice(1));
    await cardOf(page, `refused ${hashes.at(-1)}`).waitFor();
    expect(await page.locator('.box.refused').count()).toBe(1);
    await one.post('/lab/reset', {});
    await page.locator('.box.refused').waitFor({ state: 'detached' });
    await page.context().close();
  });

  it('bring the block in the address into view on a long chain, and fetch only the texts near it', async () => {
    const [one] = network.nodes;
    await one.post('/mine', { blocks: 30 });
    await one.submit('in the middle');
    await one.post('/mine', { blocks: 60 });
    const [first, middle] = [await blockAt(1), await blockAt(33)];
    const { page, requests, faults } = await visit(browser, one, { path: '#/block/1' });
    await cardOf(page, first.hash).getByText('first').waitFor();
    await waitFor('block 1 is in view', () => isInView(cardOf(page, first.hash)));
    expect(requests.filter((url) => url.includes(middle.hash))).toEqual([]);
    await page.goto(`${one.url}/#/block/${middle.hash}`);
    await cardOf(page, middle.hash).getByText('in the middle').waitFor();
    await waitFor('block 33 is in view', () => isInView(cardOf(page, middle.hash)));
    expect((await blockNames(page)).filter((name) => name.includes('off the active chain'))).toEqual([]);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('turn into boxes while the chain is fast, and back once it has stopped', async () => {
    const { nodes } = network;
    const { page } = await visit(browser, nodes[0], { prepare: (target) => target.clock.install() });
    const face = page.locator('.face').first();
    await face.waitFor();
    const { length: first } = await nodes[0].chain();
    for (let height = first; height < first + 18; height++) {
      await nodes[0].post('/mine', {});
      await page
        .getByRole('treeitem', { name: new RegExp(`^Block ${height}, .*node-1.* here$`) })
        .waitFor({ state: 'attached' });
    }
    await face.waitFor({ state: 'detached' });
    await page.clock.fastForward(60_000);
    await face.waitFor();
    await page.context().close();
  });
});
