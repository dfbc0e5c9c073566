import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, type VisitOptions } from './browser.js';
import { firstStep } from './chapters.js';
import { button, selectNode, station, wire } from './lab-controls.js';
import { openLesson } from './lesson-menu.js';
import { visitForTest } from './visit-for-test.js';

const PHONE = { width: 390, height: 844 };
const GRAFANA = 'http://localhost:3000';

let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  const settings = `[lab]\ngrafana_url = "${GRAFANA}"`;
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary({ settings })]);
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  await cluster.stop();
});

async function open(options?: VisitOptions): Promise<Page> {
  return (await visitForTest(browser, cluster.url(1), { reducedMotion: 'reduce', ...options })).page;
}

const boxesOf = (elements: Locator): Promise<DOMRect[]> =>
  elements.evaluateAll((all) => all.map((element) => element.getBoundingClientRect().toJSON() as DOMRect));

async function expectAllInView(page: Page, ...more: string[]): Promise<void> {
  expect(await page.evaluate(() => scrollY)).toBe(0);
  const parts = ['h1', '.tree', '.network-picture', '.lab-buttons', '.stage-messages', '#entry', '.mempool', ...more];
  for (const part of parts) {
    const [box] = await boxesOf(page.locator(part));
    expect(box?.height, part).toBeGreaterThan(20);
    expect(box?.bottom, part).toBeLessThanOrEqual(800);
    expect(box?.right, part).toBeLessThanOrEqual(1280);
  }
}

describe('the first screen with the lab', () => {
  it('shows the chain, the network, the messages and the form together, also in a split and with the cheats', async () => {
    const page = await open({ bypassCSP: true });
    await wire(page, 2, 3, 'connected').waitFor();
    await expectAllInView(page);
    const fixed = page.locator('.lab-buttons button, .tree');
    const before = await boxesOf(fixed);
    expect(before).toHaveLength(7);

    await cluster.post(1, '/lab/partition', { groups: [['node-1']] });
    await cluster.connected(1, 0);
    await cluster.mine(1, 1);
    await cluster.mine(2, 2);
    await page.locator('h1.split').waitFor();
    await wire(page, 1, 2, 'cut').waitFor();
    await selectNode(page, 2);
    await expectAllInView(page, '.selection');
    expect(await boxesOf(fixed)).toEqual(before);

    await button(page, 'Cheat').click();
    await button(page, 'Send it from node-3').waitFor();
    await expectAllInView(page, '.cheat fieldset', '.cheat .primary');
    expect(await page.getByLabel('Coins spent twice').count()).toBe(0);
    await button(page, 'Send it from node-3').click();
    await wire(page, 2, 3, 'banned').waitFor();
    await page.locator('.verdicts').waitFor();
    await expectAllInView(page, '.verdicts li');
    expect(await seriousFaults(page)).toEqual([]);
  });

  it.each(['en', 'de', 'es', 'fr', 'pt'])('has its buttons on screen at 1366x650 in the language %s', async (code) => {
    const page = await open({ path: `?lang=${code}`, viewport: { width: 1366, height: 650 } });
    await page.locator('.race-switch').waitFor();
    const boxes = await boxesOf(page.locator('.lab-buttons button, .race-switch button'));
    expect(boxes).toHaveLength(7);
    for (const { bottom } of boxes) expect(bottom).toBeLessThanOrEqual(650);
  });

  it('links to Grafana, also on a phone', async () => {
    const page = await open({ path: '?lang=de', viewport: PHONE });
    expect(await page.getByRole('link', { name: 'Grafana' }).getAttribute('href')).toBe(GRAFANA);
    await page.locator('.race-switch').waitFor();
    const boxes = await boxesOf(page.locator('.stage-network > header > *'));
    for (const { right } of boxes) expect(right).toBeLessThanOrEqual(PHONE.width);
  });

  it('lets the keyboard alone cut a link and restore it', async () => {
    const page = await open();
    await wire(page, 2, 3, 'connected').waitFor();
    await wire(page, 1, 3).focus();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    await button(page, 'Cut the link between node-2 and node-3').and(page.locator('[aria-disabled=false]')).waitFor();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    await wire(page, 2, 3, 'cut').waitFor();
    await cluster.connected(3, 1);
    for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await wire(page, 2, 3, 'connected').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('.selection').waitFor({ state: 'detached' });
    await wire(page, 2, 3).and(page.locator(':focus')).waitFor();
  });

  it('restores by touch a link that was slowed at both ends', async () => {
    await cluster.post(2, '/lab/links/node-3', { delayMs: 20 });
    await cluster.post(3, '/lab/links/node-2', { delayMs: 30 });
    const page = await open({ viewport: PHONE, hasTouch: true });
    await page.getByText(/20 ms slower.*30 ms slower|30 ms slower.*20 ms slower/).waitFor();
    await wire(page, 2, 3, 'slow').tap();
    await button(page, 'Restore the link between node-2 and node-3').tap();
    await wire(page, 2, 3, 'connected').waitFor();
    for (const n of [2, 3]) expect((await cluster.lab(n)).links).toEqual([]);
  });

  it('lists only the first entries of a full mempool', async () => {
    for (const n of [1, 2, 3]) await cluster.post(n, '/lab/mining', { mode: 'off' });
    const page = await open();
    await station(page, 3).waitFor();
    await cluster.post(1, '/blocks', { data: Array.from({ length: 200 }, (_, i) => `entry ${i}`) });
    await page.getByText('and 194 more entries').waitFor();
    expect(await page.locator('.mempool li').count()).toBe(6);
    await expectAllInView(page);
  });
});

describe('nodes with different rules', () => {
  it('shows who follows which rule, and marks a refused block once until the limits end', async () => {
    const chain = await ClusterProcess.startTemporary();
    onTestFinished(async () => void (await chain.stop()));
    for (const n of [1, 2, 3]) {
      await chain.connected(n, 2);
      await chain.post(n, '/lab/mining', { mode: 'off' });
    }
    const { page } = await visitForTest(browser, chain.url(1), { reducedMotion: 'reduce', bypassCSP: true });
    const choose = async (n: number, label: string): Promise<void> => {
      await selectNode(page, n);
      await page.getByLabel(`Limit of node-${n}`).selectOption({ label });
    };
    const legend = page.locator('.rule-legend');
    await choose(3, 'break away');
    await page.getByText('First give node-1 and node-2 the limit 2.').waitFor();
    await choose(1, 'limit 2');
    await legend.getByText('node-1: limit 2 from block 1').waitFor();
    await choose(2, 'limit 2');
    await legend.getByText('node-1, node-2: limit 2 from block 1').waitFor();
    await choose(3, 'break away');
    await legend.getByText('node-3: break-away: more than 2 in block 1').waitFor();
    await button(page, 'Mine here: node-3').click();
    await page.getByText('Post 3 more entries or payments first.').waitFor();

    await chain.post(3, '/blocks', { data: ['a', 'b', 'c'] });
    await chain.mine(3, 2);
    const expectRefusal = async (): Promise<void> => {
      await page.getByRole('heading', { name: 'The nodes follow different rules.' }).waitFor();
      await page.getByText('A and B refuse it: over the limit of 2').waitFor();
      await page.getByRole('treeitem', { name: /^Block 2,.*node-3 is here/ }).waitFor();
      expect(await page.getByRole('treeitem').count()).toBe(3);
      expect(await page.locator('main').innerText()).not.toMatch(/own-rule|most work/);
    };
    await expectRefusal();
    await page.reload();
    await expectRefusal();
    expect(await seriousFaults(page)).toEqual([]);

    for (const n of [1, 2]) await choose(n, 'no limit');
    await page.getByText('All 3 nodes agree on block 2.').waitFor();
    await page.locator('.box.breach').waitFor({ state: 'detached' });
    await chain.post(1, '/lab/limit', { max: 2, fromHeight: 1 });
    await page.getByText('node-1 went back to block 0: 2 blocks disconnected.').first().waitFor();
  });
});

describe('the top bar', () => {
  it.each([
    ['one row on a laptop', '?lang=de#/block/0', { width: 1280, height: 800 }, 1],
    ['two rows on a phone', '?lang=de#/block/0', PHONE, 2],
    ['one row in a lesson on a phone', '?lang=de&learn=2', PHONE, 1],
  ])('has %s', async (_name, path, viewport, rows) => {
    const page = await open({ path, viewport });
    if (path.includes('learn=')) await firstStep(page);
    await page.locator('.whose').waitFor({ state: 'attached' });
    const [bar] = await boxesOf(page.locator('.top-bar'));
    expect(bar?.height).toBeLessThanOrEqual(rows * 40 + 14);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(viewport.width);
  });

  it('closes its menu on Escape and on a click elsewhere, and starts the lesson', async () => {
    const page = await open();
    const api = page.getByRole('link', { name: 'API' });
    for (const close of [() => page.keyboard.press('Escape'), () => page.locator('h1').click()]) {
      await button(page, 'More').click();
      await api.waitFor();
      await close();
      await api.waitFor({ state: 'detached' });
    }
    await openLesson(page, 'Blocks');
    await waitFor('the first chapter opens', () => page.url().endsWith('?learn=blocks'));
    await page.locator('.learn').waitFor();
  });
});
