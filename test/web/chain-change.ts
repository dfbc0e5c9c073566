import type { Browser, Page, Route } from 'playwright-core';
import { expect } from 'vitest';
import { SET_UP_MS } from './chapters.js';
import type { OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

/**
 * Opens a chapter, and has a second tab take the nodes to the reader's chain. A write that the chapter began before
 * that is held back, and arrives only afterwards.
 * @returns the page with the lesson.
 */
export async function changeChainUnder(browser: Browser, chain: OwnChain, chapter: string): Promise<Page> {
  const { cluster, own, status, waitUntilBack } = chain;
  const open = async (node: number, path: string): Promise<Page> =>
    (await visitForTest(browser, cluster.url(node), { path, reducedMotion: 'reduce' })).page;
  const page = await open(1, `?learn=${chapter}`);
  const learn = page.locator('.learn');
  await learn.locator('.task button.primary').waitFor({ timeout: SET_UP_MS });
  const other = await open(2, '');

  const held = Promise.withResolvers<Route>();
  await page.route(
    ({ pathname }) => !pathname.includes('/leases/'),
    (route) => (route.request().method() === 'POST' ? held.resolve(route) : route.fallback()),
  );
  for (const answer of (await learn.locator('input[name=guess]').all()).slice(0, 1)) await answer.check();
  await learn.locator('.task button.primary').click();
  const write = await held.promise;

  await other.getByRole('button', { name: 'Back to my chain' }).click();
  await other.getByRole('dialog').getByRole('button', { name: 'End it and go on' }).click();
  await waitUntilBack();
  await learn.getByText('This chapter has stopped, because the nodes now run another chain.').waitFor();
  await learn.getByRole('button', { name: 'Begin this chapter again' }).waitFor();
  expect(await learn.locator('.task').count()).toBe(0);

  // The page gives a write up when its node stops, so send the same request from here.
  const request = write.request();
  const late = await fetch(request.url(), { method: 'POST', headers: request.headers(), body: request.postData() });
  expect(await late.json()).toMatchObject({ code: 'other-chain' });
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await other.getByText('All 3 nodes agree on block 2.').waitFor();
  expect(await other.locator('body').innerText()).not.toMatch(/node-([4-9]|1\d)/);
  expect(await status()).toMatchObject({ tip: own.tip, mempool: own.mempool });
  return page;
}
