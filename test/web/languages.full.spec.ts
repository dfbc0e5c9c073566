import { readdirSync, statSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CODES } from '../../src/page/language/language-files.js';
import { readLanguage } from '../../src/page/language/language-folder.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const PHONE = { width: 390, height: 844 };
let network: ThreeNodes;
let browser: Browser;

beforeAll(async () => {
  network = await startThreeNodes({ first: { CLASS_PORT: '0', CLASS_SPACING_SECONDS: '1' }, labs: [1] });
  browser = await openBrowser();
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

/** Lists layout problems: buttons whose text wraps or is cut off, and a page that is wider than its window. */
const layoutProblems = (page: Page): Promise<string[]> =>
  page.evaluate(() => {
    const found = [...document.querySelectorAll('button')].filter((button) => {
      const range = document.createRange();
      range.selectNodeContents(button);
      const lines = range.getBoundingClientRect().height / Number.parseFloat(getComputedStyle(button).fontSize);
      return lines > 2.2 || button.scrollWidth > button.clientWidth + 1;
    });
    const isWide = document.documentElement.scrollWidth > innerWidth;
    return [...found.map(({ innerText }) => innerText), ...(isWide ? [`wider than ${innerWidth}`] : [])];
  });

it('three phones in one class each mine in their own language, and load no other language', async () => {
  const { origin, search } = new URL((await network.nodes[0].get<ClassView>('/class')).url);
  const phones = ['es-MX', 'fr-CA', 'pt-PT'].map(async (locale) => {
    const code = locale.slice(0, 2);
    const texts = readLanguage(code);
    const { page, requests } = await visit(browser, { url: origin }, { path: search, locale, viewport: PHONE });
    const press = (name: string): Promise<void> =>
      page.getByRole('button', { name: texts[name]!, exact: true }).click();
    await page.getByLabel(texts['phone.join.name']!).fill('guest 1');
    await press('phone.join');
    await page.getByText(texts['phone.refusal.bad-name']!).waitFor();
    await page.getByLabel(texts['phone.join.name']!).fill(locale);
    await press('phone.join');
    await press('phone.mine');
    await page.getByText(texts['phone.found']!).waitFor();
    expect(await layoutProblems(page)).toEqual([]);
    expect(requests.filter((url) => url.includes('first-'))).toEqual([`${origin}/first-${code}.js`]);
    await page.context().close();
  });
  await Promise.all(phones);
  expect((await fetch(`${origin}/first-xx.js`)).status).toBe(404);
});

it.each(CODES)('a phone loads less than 40 kB in %s, compressed', (code) => {
  const isLoaded = (name: string): boolean => !/^first-|scalar/.test(name) || name.startsWith(`first-${code}.`);
  const files = readdirSync('dist/phones').filter((name) => name.endsWith('.gz') && isLoaded(name));
  expect(files.reduce((sum, name) => sum + statSync(`dist/phones/${name}`).size, 0)).toBeLessThan(40_000);
});

it('takes the language from the URL, then the switch, then the browser, and falls back to English', async () => {
  const [node] = network.nodes;
  const { page, faults } = await visit(browser, node, { locale: 'ja', path: '?sheet&lang=xx' });
  await page.getByLabel('Language').selectOption('Deutsch');
  await page.getByText(readLanguage('de')['sheet.owner.ask']!).waitFor();
  await page.goto(`${node.url}/?sheet&lang=es`);
  await page.getByText(readLanguage('es')['sheet.owner.ask']!).waitFor();
  await page.goto(node.url);
  await page.getByRole('button', { name: 'Lektionen', exact: true }).waitFor();
  expect([await page.getAttribute('html', 'lang'), faults]).toEqual(['de', []]);
  await page.context().close();
});

it.each(CODES)("the lab and the teacher's panel fit a screen and a phone in %s", async (code) => {
  const { page, faults } = await visit(browser, network.nodes[0], { path: `?lang=${code}` });
  await page.getByText(readLanguage(code)['class.approve']!).waitFor();
  for (const width of [1280, 1024, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await expect.poll(() => layoutProblems(page), { timeout: 120_000 }).toEqual([]);
  }
  expect(faults).toEqual([]);
  await page.context().close();
});
