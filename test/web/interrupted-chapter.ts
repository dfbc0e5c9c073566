import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { firstStep, play } from './chapters.js';
import { link, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

const OTHER_LESSON = 'The lesson in another tab will stop.';

/** Aborts the next read of each kind that the returned set lacks. */
async function failEachReadOnce(page: Page): Promise<Set<string>> {
  const failed = new Set<string>();
  await page.route(/\/(status|lab|chain|forks|blocks|transactions|wallets|addresses|balances?)\b/, (route) => {
    const request = route.request();
    const kind = new URL(request.url()).pathname.replace(/\w{32,}|\d+/g, '');
    if (request.method() !== 'GET' || request.resourceType() !== 'fetch' || failed.has(kind)) return route.fallback();
    failed.add(kind);
    return route.abort();
  });
  return failed;
}

/**
 * Plays a chapter to its end despite a second tab, failed reads and a node's restart. Then closes it, and waits until
 * the reader's chain is back unchanged.
 */
export async function playInterrupted(browser: Browser, chain: OwnChain, chapter: number): Promise<void> {
  const { cluster } = chain;
  const options = { reducedMotion: 'reduce' } as const;
  const { page } = await visitForTest(browser, cluster.url(1), { ...options, path: `?learn=${chapter}` });
  await firstStep(page);

  const { page: other } = await visitForTest(browser, cluster.url(2), { ...options, path: '?learn=1' });
  await other.getByText(OTHER_LESSON).waitFor();
  await other.getByRole('button', { name: 'Keep it' }).click();
  // This chapter needs no chain.
  await other.goto(`${cluster.url(2)}/?learn=17`);
  await link(other, 'Close').click();
  await other.getByRole('button', { name: 'Play with coins' }).click();
  await other.getByText(OTHER_LESSON).waitFor();
  await other.close();

  const failed = await failEachReadOnce(page);
  let steps = 0;
  const interrupt = async (): Promise<void> => {
    if (++steps === 2) {
      for (const verb of ['kill', 'start']) await cluster.post(1, `/lab/nodes/node-2/${verb}`);
      await page.waitForResponse(`${cluster.url(2)}/status`);
    }
    failed.clear();
  };
  expect(await play(page, 0, undefined, interrupt)).toContain('What just happened');
  expect(steps).toBeGreaterThan(1);
  expect(failed.size).toBeGreaterThan(0);

  await link(page, 'Close').click();
  await chain.waitUntilBack();
}
