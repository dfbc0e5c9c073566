import type { Browser } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { visit, type Visit, type VisitOptions } from './browser.js';

/** Like `visit`, and closes the page when the current test ends. */
export async function visitForTest(browser: Browser, url: string, options?: VisitOptions): Promise<Visit> {
  const visited = await visit(browser, { url }, options);
  onTestFinished(() => visited.page.context().close());
  return visited;
}
