import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { GENESIS_HEADER } from '../../src/playground/learn/rules/bitcoin/real-blocks.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { play } from './chapters.js';
import { Tab } from './tab.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

it('checks Bitcoin’s headers in minichain.html, and fetches nothing', async () => {
  const tab = await Tab.open(browser, { bypassCSP: true, locale: 'en' });
  const { page } = tab;
  const shows = async (text: string): Promise<void> => {
    await expect.poll(() => page.locator('.subject').innerText()).toContain(text);
  };
  await tab.openChapter(17, /Bitcoin itself/);
  await page.locator('input[name=guess]').first().check();
  await page.getByRole('button', { name: 'Check the header' }).click();
  await shows('000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f');

  const digit = page.locator('.hex button').first();
  await digit.press('ArrowUp');
  await shows('Fails: the hash is above the target.');
  expect(await seriousFaults(page)).toEqual([]);
  await digit.press('ArrowDown');
  await shows('Passes');

  const roots = ['The roots match', 'The roots differ'];
  const summary = await play(page, 2, async () => {
    if (await page.getByRole('group', { name: 'Amount for Hal' }).isVisible()) await shows(roots.shift()!);
  });
  expect(roots).toEqual([]);
  expect(summary).toMatch(/would take about [\d,.]+ [mb]illion years.*only hashed here, not checked/s);

  const field = page.getByRole('textbox', { name: 'Any Bitcoin header' });
  await field.fill('0'.repeat(64));
  await shows('look like a block’s hash');
  await field.fill(GENESIS_HEADER.replace('ffff001d', 'ffff0021'));
  await shows('an easier target than Bitcoin ever allows');
  await field.fill(`${GENESIS_HEADER.slice(0, 136)}dae5494dffff7f2002000000`);
  await shows('only a test network such as signet or regtest');
  await field.fill(`"${GENESIS_HEADER.replace('01000000', '00000001').replace('ffff001d', '1d00ffff')}"`);
  await shows('reverse the bytes of: version and bits.');
  await field.fill('{"version": 1}');
  await shows('The field “merkleroot” is missing');
  await field.fill(`0x${GENESIS_HEADER.toUpperCase()}\n`);
  await shows('about 4,300,000,000 hashes');
  await shows('A lone header proves work, but not');
  expect(await seriousFaults(page)).toEqual([]);
  tab.checkNoFaults();
});
