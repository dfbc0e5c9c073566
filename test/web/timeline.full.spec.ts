import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser, visit } from './browser.js';

const KEY = 'shipment/47 11+ü';
const event = (text: string, key: string | string[] = KEY): string => JSON.stringify({ key, text });

describe('the timeline of a key', () => {
  const directory = removableDirectory();
  let browser: Browser;
  let node: NodeProcess;
  beforeAll(async () => {
    node = await NodeProcess.create('node-1', directory.path, {
      BLOCKCHAIN_DIFFICULTY: '2',
      BLOCKCHAIN_AUTO_MINE: 'false',
    });
    node.spawn([]);
    browser = await openBrowser();
    await node.ready(90_000);
    await node.submit(event('<b>packed</b>\u202E', [KEY, 'order/9']));
    await node.submit(`a note about ${KEY}`);
    await node.post('/mine', {});
    await node.post('/blocks', { data: Array.from({ length: 54 }, (_, n) => event(`scan ${n}`)) });
    await node.post('/mine', {});
  });
  afterAll(async () => {
    await browser.close();
    await node.kill('SIGKILL');
    directory.remove();
  });

  it('appears beside the text search, shows more on demand and updates live', async () => {
    const { page, faults } = await visit(browser, node);
    await page.getByRole('searchbox').fill(KEY);
    await page.keyboard.press('Enter');
    const rows = page.locator('.timeline li');
    await page.getByText('The newest 50 records').waitFor();
    expect(await rows.count()).toBe(50);
    expect(await rows.first().innerText()).toContain('scan 53');
    await page.locator('.hits a').first().waitFor();
    await page.getByRole('button', { name: 'Pause' }).click();
    const paused = page.waitForResponse(/until=.*limit=200/);
    await page.getByRole('button', { name: 'Show older records' }).click();
    await page.getByText('55 records have this key').waitFor();
    await paused;
    expect(await rows.last().innerText()).toContain('<b>packed</b>⟨U+202E⟩');
    await page.getByRole('button', { name: 'Resume' }).click();
    await node.submit(event('delivered'));
    await node.post('/mine', {});
    await rows.first().getByText('delivered').waitFor();
    await rows.first().getByRole('link', { name: 'Block 3' }).click();
    await page.getByRole('heading', { name: 'Block 3', exact: true }).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('links to an entry, which links to the timelines of its keys, at phone width', async () => {
    const path = `#/search/${encodeURIComponent(KEY)}`;
    const { page, faults } = await visit(browser, node, { path, viewport: { width: 390, height: 800 } });
    await page.getByRole('button', { name: 'Show older records' }).click();
    const link = page.locator('.timeline li', { hasText: 'packed' }).getByRole('link', { name: 'Entry' });
    await link.waitFor();
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
    await link.click();
    await page.getByRole('link', { name: 'order/9' }).click();
    await page.getByRole('region', { name: 'History of order/9' }).getByText('1 record has this key').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('is absent for a text that is not a key', async () => {
    const { page } = await visit(browser, node, { path: '#/search/order%2F9' });
    await page.locator('.timeline li').waitFor();
    const response = page.waitForResponse(/\/history\?key=a%20note/);
    await page.getByRole('searchbox').fill('a note');
    await page.keyboard.press('Enter');
    await response;
    await page.locator('.hits').getByText('a note about').waitFor();
    expect(await page.locator('.timeline').count()).toBe(0);
    await page.context().close();
  });
});
