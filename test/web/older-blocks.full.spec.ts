import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createParams } from '../../src/consensus/params.js';
import { systemClock } from '../../src/node/base/common/time/clock.js';
import { acceptBatch, mineOn, nodeOf, openChain } from '../support/chain-builders.js';
import type { NodeProcess } from '../support/node-process.js';
import { NodeProcesses } from '../support/process-network.js';
import { openBrowser, visit } from './browser.js';
import { dragAcross } from './large-tree.js';

/** The limit of the page's first request. */
const FIRST_BLOCKS = 500;
const HEIGHT = 1_200;
/** Each height has two blocks. */
const LOWEST_AT_FIRST = HEIGHT - FIRST_BLOCKS / 2 + 1;

describe('a chain with a side block at every height', () => {
  const processes = new NodeProcesses({ BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_AUTO_MINE: 'false' });
  const active = new Map<number, string>();
  const side = new Map<number, string>();
  let browser: Browser;
  let node: NodeProcess;

  beforeAll(async () => {
    browser = await openBrowser();
    node = await processes.create('node-1');
    const params = createParams({ network: 'minichain', difficulty: 0 });
    const stored = openChain({ dataDir: node.dataDir, params, clock: systemClock });
    for (let height = 1, { tip } = stored.chain; height <= HEIGHT; height++) {
      const [first, second] = [mineOn(tip, [], { params }), mineOn(tip, ['side'], { params })];
      acceptBatch(stored.chain, [first, second]);
      active.set(height, first.hash);
      side.set(height, second.hash);
      tip = nodeOf(first, tip);
    }
    stored.close();
    await processes.start([node]);
  });
  afterAll(async () => {
    await browser.close();
    await processes.stop();
  });

  const box = (page: Page, hash: string | undefined) => page.locator(`[role=treeitem][data-key="${hash}"]`);

  async function open(path = '') {
    const { page, faults, requests } = await visit(browser, node, { path });
    onTestFinished(async () => {
      await page.context().close();
      expect(faults).toEqual([]);
    });
    const limits = (): string[] => requests.flatMap((url) => /\/forks\?.*limit=(\d+)/.exec(url)?.[1] ?? []);
    return { page, limits };
  }

  it('fetches older blocks only when the user gets near them, and keeps the view in place', async () => {
    const { page, limits } = await open();
    await box(page, active.get(HEIGHT)).focus();
    expect(new Set(limits())).toEqual(new Set([String(FIRST_BLOCKS)]));
    const arrived = Promise.withResolvers<void>();
    await page.route('**/forks?*', (route) => arrived.promise.then(() => route.continue()));
    for (let at = HEIGHT; at > LOWEST_AT_FIRST; at--) await page.keyboard.press('ArrowLeft');
    await dragAcross(page);
    arrived.resolve();
    for (const below of [0, 1]) await box(page, side.get(LOWEST_AT_FIRST - below)).waitFor();
  });

  it('shows the side blocks around a block that the address names', async () => {
    const { page } = await open('#/block/40');
    for (const height of [40, 41]) await box(page, side.get(height)).waitFor();
  });

  it('goes to the genesis block with the Home key', async () => {
    const { page } = await open();
    await box(page, active.get(HEIGHT)).press('Home');
    await box(page, side.get(1)).waitFor();
  });
});
