import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { transformSync } from 'rolldown/utils';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BROWSERS } from '../../src/common/browsers.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { openBrowser, visit } from './browser.js';
import { makeOld, scriptsOf } from './old-browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

it.each(['page', 'phones'] as const)(
  'the scripts of "%s" use no syntax that the oldest supported browsers lack',
  (page) => {
    const scripts = scriptsOf(page);
    expect(scripts.size).toBeGreaterThan(1);
    for (const [name, script] of scripts) {
      const forTarget = (target: string | string[]): string => transformSync(name, script, { target }).code;
      expect(forTarget(BROWSERS[page]), name).toBe(forTarget('esnext'));
    }
  },
);

describe('in a browser with only the features of the oldest supported browsers', () => {
  let network: ThreeNodes;
  let browser: Browser;
  let phones: string;
  beforeAll(async () => {
    const first = { CLASS_PORT: '0', CLASS_HOST: '127.0.0.1', CLASS_SPACING_SECONDS: '1' };
    network = await startThreeNodes({ first, labs: [1] });
    phones = (await network.nodes[0].get<ClassView>('/class')).url;
    browser = await openBrowser();
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });
  const heightOf = async (id: string): Promise<number> =>
    (await network.nodes[0].get<{ block: { index: number } }>(`/transactions/${id}`)).block.index;

  it('a phone joins, mines, writes and sees who found the last blocks', async () => {
    const { origin, search } = new URL(phones);
    const { page, faults } = await visit(
      browser,
      { url: origin },
      { path: search, prepare: (fresh) => makeOld(fresh.context(), 'phones') },
    );
    await page.getByLabel('Your name').fill('Ada');
    await page.getByRole('button', { name: 'Join' }).click();
    await page.getByRole('button', { name: 'Mine' }).click();
    await page.getByRole('heading', { name: /^You found block \d+!$/ }).waitFor();
    await page.getByRole('heading', { name: 'The last blocks' }).waitFor();
    await page.getByLabel('Write into the chain').fill('hello');
    await page.getByRole('button', { name: 'Send' }).click();
    await page.getByText('Sent.').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('the page follows its node, checks a proof, and mines an old block again', async () => {
    const [one] = network.nodes;
    const id = await one.submit('I owe Ben 5 euros');
    await one.post('/mine', {});
    const { page, faults } = await visit(browser, one, {
      prepare: (fresh) => makeOld(fresh.context(), 'page'),
    });
    await page.getByText(/All 3 nodes agree on block \d+\./).waitFor();
    await page.goto(`${one.url}/#/entry/${id}`);
    await page.getByRole('button', { name: 'Check it here' }).click();
    await page.getByText('✓ The proof is valid.').waitFor();
    await page.goto(`${one.url}/#/past/${await heightOf(id)}/${id}`);
    await page.getByText('Every block is valid.').waitFor();
    await page.fill('#past-text', 'Ben owes me 5 euros');
    await page.getByRole('button', { name: /^Mine block \d+ again/ }).click();
    await page.getByText('would stay on their chain').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it.each([
    ['page', 'de-AT', '', 'Diese Seite ist nicht gestartet'],
    ['page', 'ja', '?lang=constructor', 'This page has not started'],
    ['phones', 'de', '?lang=fr', 'Cette page n’a pas démarré'],
  ])('"%s" translates its advice if it cannot parse its modules (%s%s)', async (where, locale, search, text) => {
    const page = await browser.newPage({ locale });
    await page.route(/\/(?!unstarted)[^/]+\.js$/, (route) =>
      route.fulfill({ contentType: 'text/javascript', body: '?' }),
    );
    await page.goto(`${where === 'page' ? network.nodes[0].url : new URL(phones).origin}/${search}`);
    await page.getByText(text).waitFor();
    await page.close();
  });

  it.each([
    ['the page', '', 'delete Promise.withResolvers', 'This page has not started: this browser is too old'],
    ['the page for phones', 'phones', 'delete globalThis.Worker', 'This page has not started:'],
    // Ignore the worker's options, as Firefox before 114 does.
    [
      'a phone that cannot mine',
      'phones',
      'const Old = Worker; globalThis.Worker = function (url) { return new Old(url); }',
      'This browser cannot mine',
    ],
  ])('%s shows advice in an unsupported browser', async (_, where, script, text) => {
    const url = where === '' ? network.nodes[0].url : new URL(phones).origin;
    const { page } = await visit(
      browser,
      { url },
      { prepare: async (fresh) => void (await fresh.addInitScript(script)) },
    );
    await page.getByText(text).waitFor();
    await page.context().close();
  });
});

it('docs/page.md names the oldest supported browsers', () => {
  const manual = readFileSync('docs/page.md', 'utf8');
  for (const browsers of Object.values(BROWSERS)) {
    const [chrome, firefox, safari] = browsers.map((browser) => browser.replace(/^[a-z]+/, ''));
    expect(manual).toContain(`Chrome or Edge ${chrome}, Firefox ${firefox} and Safari ${safari}`);
  }
});
