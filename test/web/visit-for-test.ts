import type { Browser } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { visit, type Visit, type VisitOptions } from './browser.js';

/** Like `visit`, and closes the page when the current test ends. */
export async function visitForTest(browser: Browser, url: string, options?: VisitOptions): Promise<Visit> {
  const visited = await visit(browser, { url }, options);
  const { page } = visited;
  onTestFinished(async () => {
    // Closing a context skips `pagehide`, with which a lesson gives up the lab.
    if (!page.isClosed() && page.url().includes('learn=')) await page.goto('about:blank');
    await page.context().close();
  });
  return visited;
}
