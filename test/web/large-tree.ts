import type { Browser, Page } from 'playwright-core';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { visit, type Visit } from './browser.js';

export const hashOf = (branch: number, height: number): string =>
  (branch * 100_000 + height).toString(16).padStart(64, '0');

/** Builds a GET /forks response for a chain with many forks of one to four blocks. */
function forkedChain(blockCount: number, forkCount: number): object {
  const random = new SeededRandom(10);
  const blocks: object[] = [];
  const add = (branch: number, height: number, previousHash: string): void => {
    const status = branch === 0 ? 'active' : 'side';
    const miner = `node-${1 + (height % 3)}`;
    blocks.push({
      height,
      hash: hashOf(branch, height),
      previousHash,
      status,
      miner,
      entries: 1,
      receivedMs: 0,
      chainWork: null,
    });
  };
  for (let height = 0; height < blockCount; height++) add(0, height, hashOf(0, height - 1));
  for (let fork = 1; fork <= forkCount; fork++) {
    const from = 1 + Math.floor(random.next() * (blockCount - 10));
    const length = 1 + Math.floor(random.next() * 4);
    for (let i = 0; i < length; i++) add(fork, from + i, i === 0 ? hashOf(0, from - 1) : hashOf(fork, from + i - 1));
  }
  const tip = { height: blockCount - 1, hash: hashOf(0, blockCount - 1) };
  return { tip, from: 0, to: blockCount - 1, runs: [], blocks };
}

/** Opens a node's page with a generated tree in place of the node's own, and waits until the tip is drawn. */
export async function visitTree(
  browser: Browser,
  node: { readonly url: string },
  blockCount: number,
  forkCount: number,
): Promise<Visit> {
  const json = forkedChain(blockCount, forkCount);
  const opened = await visit(browser, node, {
    prepare: async (page) => void (await page.route('**/forks*', (route) => route.fulfill({ json }))),
  });
  await opened.page.locator(`[data-key="${hashOf(0, blockCount - 1)}"]`).waitFor();
  return opened;
}

/**
 * Drags the tree to the right across its window.
 * @returns the time from each movement to the next frame, in milliseconds.
 */
export async function dragAcross(page: Page): Promise<number[]> {
  const box = (await page.locator('.tree .window').boundingBox())!;
  const y = box.y + box.height / 2;
  const timesMs: number[] = [];
  await page.mouse.move(box.x + 50, y);
  await page.mouse.down();
  for (let x = 100; x < box.width; x += 50) {
    const startMs = performance.now();
    await page.mouse.move(box.x + x, y);
    await page.evaluate('new Promise(requestAnimationFrame)');
    timesMs.push(performance.now() - startMs);
  }
  await page.mouse.up();
  return timesMs;
}
