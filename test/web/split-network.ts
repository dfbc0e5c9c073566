import type { Page } from 'playwright-core';

/** In chapter 3 of "Network", presses "Kill all peers" for the node with the fewest links that offers it. */
export async function killAllPeers(page: Page): Promise<void> {
  const ends = (await page.locator('.subject .wire.connected title').allTextContents()).join().match(/node-\d+/g)!;
  const byLinks = [...Map.groupBy(ends, (nodeId) => nodeId)].toSorted(([, a], [, b]) => a.length - b.length);
  for (const [nodeId] of byLinks) {
    await page.locator(`.subject .station[aria-label^="${nodeId}:"]`).press('Enter');
    const button = page.locator('.kill-buttons button', { hasText: new RegExp(`^Kill all peers of ${nodeId}$`) });
    // The page spares the last node that it reaches directly.
    if ((await button.getAttribute('aria-disabled')) === 'false') return button.click();
  }
  throw new Error('no node offers to kill its peers');
}
