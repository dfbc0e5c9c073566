import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startRestApp, type RestApp } from '../support/rest-app.js';
import { openBrowser, visit } from './browser.js';

/** The statuses of a malformed request. A well-formed one may still name an entry or a peer that does not exist. */
const MALFORMED = new Set([400, 413, 415, 422, 500]);

let rest: RestApp;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  rest = await startRestApp({
    MINICHAIN_LAB_ENABLED: 'true',
    MINICHAIN_CLASS_PORT: '0',
    MINICHAIN_CLASS_CODE: 'K7M2',
  });
  browser = await openBrowser();
  ({ page } = await visit(browser, { url: `http://127.0.0.1:${rest.port}` }, { path: 'docs' }));
  await page.locator('.opblock').first().waitFor();
});

afterAll(async () => {
  await browser.close();
  await rest.close();
});

async function routeOf(block: Locator): Promise<string> {
  const method = await block.locator('.opblock-summary-method').innerText();
  return `${method} ${await block.locator('[data-path]').getAttribute('data-path')}`;
}

/** Presses "Try it out" and "Execute", and returns the reason if the page or the node refuses the request's form. */
async function whyMalformed(block: Locator): Promise<string | undefined> {
  // Real clicks would wait for each of the page's animations.
  await block.locator('.opblock-summary-control').dispatchEvent('click');
  await block.locator('.try-out__btn').dispatchEvent('click');
  const response = page.waitForResponse((one) => one.request().resourceType() === 'fetch').catch(() => undefined);
  await block.locator('.execute').dispatchEvent('click');
  const answer = await response;
  await block.locator('.opblock-summary-control').dispatchEvent('click');
  if (answer === undefined) return 'the page sent nothing';
  const isRefused = MALFORMED.has(answer.status());
  return isRefused ? `${answer.url()} ${answer.request().postData()}: ${await answer.text()}` : undefined;
}

it('lists the basic routes first', async () => {
  const blocks = await page.locator('.opblock').all();
  expect(await Promise.all(blocks.slice(0, 3).map(routeOf))).toEqual([
    'POST /blocks',
    'GET /chain',
    'GET /blocks/{id}',
  ]);
});

it('fills in a well-formed request for every operation', async () => {
  const tried = new Set<string>();
  const problems: string[] = [];
  for (const block of await page.locator('.opblock').all()) {
    const route = await routeOf(block);
    if (tried.has(route)) continue;
    tried.add(route);
    const problem = await whyMalformed(block);
    if (problem !== undefined) problems.push(`${route}: ${problem}`);
  }
  expect(problems).toEqual([]);
  // OpenAPI cannot describe GET /log/tile/*.
  expect(tried.size).toBe(rest.routes.length - 1);
}, 600_000);
