import type { Locator, Page } from 'playwright-core';
import type { ClusterProcess } from '../support/cluster-process.js';

export const POLL = { timeout: 20_000 };

export const arrows = (page: Page, text: string | RegExp = ''): Locator =>
  page.locator('.diagram .message', { hasText: text });

export const details = (page: Page): Locator => page.getByRole('region', { name: 'The selected message' });

export const rows = (page: Page): Locator => page.locator('.diagram [role=option]');

export const total = async (page: Page): Promise<number> =>
  Number(await rows(page).first().getAttribute('aria-setsize'));

export async function mineEverywhere(cluster: ClusterProcess): Promise<string> {
  const hash = await cluster.mine(1, 1);
  await cluster.agree(hash, 1, 2, 3);
  return hash;
}

/** Scrolls through the diagram, which draws only the rows near its view, and returns a line per row. */
export function allLines(page: Page): Promise<string> {
  return page.locator('.diagram').evaluate(async (diagram) => {
    const lines: string[] = [];
    for (let top = 0; top < diagram.scrollHeight; top += diagram.clientHeight) {
      diagram.scrollTop = top;
      await new Promise(requestAnimationFrame);
      for (const one of diagram.querySelectorAll('[role=option]')) lines[Number(one.ariaPosInSet)] = one.textContent;
    }
    return lines.join('\n');
  });
}
