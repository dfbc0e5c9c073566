import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { converged, NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { visitForTest } from './visit-for-test.js';

/** Timeout for a partition to heal. Disconnected nodes redial on their own schedule. */
const HEAL_MS = 90_000;

/** Returns the highest number of animations running in any frame until the page reports the reorganisation. */
const maxAnimations = (page: Page): Promise<number> =>
  page.evaluate(async () => {
    let max = 0;
    while (!document.querySelector('.news')!.textContent.includes('Reorganisation')) {
      await new Promise(requestAnimationFrame);
      max = Math.max(max, document.getAnimations().length);
    }
    return max;
  });

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

describe('a reorganisation', () => {
  let network: ThreeNodes;
  beforeAll(async () => {
    network = await startThreeNodes({ labs: [1] });
    // The tree folds most blocks of a chain of this length.
    await network.nodes[0].post('/mine', { blocks: 56 });
    await converged(network.nodes, ({ length }) => length === 57);
  });
  afterAll(() => network.stop());

  it('keeps the fork, the nodes and the outcome visible at every screen size', async () => {
    const { nodes } = network;
    const [one, two] = nodes;
    const { tip } = await one.get<Forks>('/forks');
    const pages: [string, Page][] = [];
    for (const [width, height, path] of SCREENS) {
      const { page } = await visit(browser, one, { viewport: { width, height }, path });
      pages.push([`${width} x ${height}${path}`, page]);
    }
    for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/disconnect`, {});
    await one.post('/mine', { blocks: 2 });
    await two.post('/mine', { blocks: 6 });
    for (const [name, page] of pages) {
      await page.getByText(`2 and 6 blocks since block ${tip.height}.`).waitFor();
      await waitFor('the fork is visible', async () => {
        expect(await hidden(page, `[data-key="${tip.hash}"]`, '.chip', '.tree .note'), name).toEqual([]);
        return true;
      });
    }
    const still = await visit(browser, one, { reducedMotion: 'reduce' });
    await still.page.getByText('2 and 6 blocks').waitFor();
    const moving = Promise.all([still.page, pages[0]![1]].map(maxAnimations));
    for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/connect`, {});
    expect(await moving).toEqual([0, expect.toSatisfy((count: number) => count > 0)]);
    await still.page.context().close();
    const { blocks } = await one.get<Forks>(`/forks?from=${tip.height + 1}`);
    const lost = blocks.filter(({ status }) => status === 'side').map(({ hash }) => `[data-key="${hash}"]`);
    expect(lost).toHaveLength(2);
    for (const [name, page] of pages) {
      await page.getByText(`All 3 nodes agree on block ${tip.height + 6}.`).waitFor({ timeout: HEAL_MS });
      await waitFor('the reorganisation is visible', async () => {
        const seen = [`[data-key="${tip.hash}"]`, ...lost, '.chip', '.news button'];
        expect(await hidden(page, ...seen), name).toEqual([]);
        return true;
      });
      await page.context().close();
    }
  });
});

describe('the replays of a chain', () => {
  it('disappear while the node has another chain, and return with the original chain', async () => {
    const directory = removableDirectory();
    const settings: Record<string, string> = { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };
    const one = await NodeProcess.create('node-1', join(directory.path, '1'), settings);
    const two = await NodeProcess.create('node-2', join(directory.path, '2'), settings);
    await Promise.all([one.spawn([two]).ready(), two.spawn([one]).ready()]);
    await one.connectedTo(two);
    const { page, faults } = await visitForTest(browser, one.url);
    await page.getByText('Both nodes').or(page.getByText('Two nodes, connected.')).waitFor();
    await one.post('/peers/node-2/disconnect', {});
    await one.post('/mine', {});
    await two.post('/mine', { blocks: 3 });
    await one.post('/peers/node-2/connect', {});
    const replay = page.locator('.reorgs').getByRole('button', { name: 'Replay' });
    await replay.waitFor({ timeout: HEAL_MS });

    const restart = async (more: Record<string, string>): Promise<void> => {
      await one.kill('SIGKILL');
      Object.assign(settings, more);
      await one.spawn().ready();
    };
    await restart({ NETWORK_NAME: 'another', NODE_DATA_DIR: join(directory.path, 'another') });
    await page.getByText('node-1, without peers. Nothing mined yet.').waitFor();
    expect(await replay.count()).toBe(0);
    expect(await blockNames(page)).toEqual(['Block 0, genesis; node-1 is here']);
    await restart({ NETWORK_NAME: 'minichain', NODE_DATA_DIR: join(directory.path, '1') });
    await replay.click();
    await page.getByText('Block 1 is disconnected').or(page.getByText('node-1 is on block 1.')).first().waitFor();
    expect((await blockNames(page)).filter((name) => name.startsWith('Block '))).toHaveLength(5);
    // The browser logs an error for every request to a node that is down.
    expect(faults.filter((fault) => !fault.includes('ERR_'))).toEqual([]);
    await Promise.all([one, two].map((node) => node.kill('SIGKILL')));
    directory.remove();
  });
});

describe('a restart with a new chain of the same genesis', () => {
  it.each([
    ['shorter', 1],
    ['much longer', 40],
  ])('leaves no old block, replay or entry on an open page if the new chain is %s', async (_name, height) => {
    const directory = removableDirectory();
    const settings: Record<string, string> = { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };
    const one = await NodeProcess.create('node-1', join(directory.path, '1'), settings);
    const two = await NodeProcess.create('node-2', join(directory.path, '2'), { ...settings });
    onTestFinished(async () => {
      await Promise.all([one, two].filter(({ exit }) => exit === null).map((node) => node.kill('SIGKILL')));
      directory.remove();
    });
    await Promise.all([one.spawn([two]).ready(), two.spawn([one]).ready()]);
    await one.connectedTo(two);
    const { page } = await visitForTest(browser, one.url);
    await page.getByText('Two nodes, connected.').waitFor();
    await one.post('/peers/node-2/disconnect', {});
    await one.post('/mine', {});
    await two.post('/mine', { blocks: 3 });
    await one.post('/peers/node-2/connect', {});
    const replays = page.getByRole('button', { name: 'Replay', includeHidden: true });
    await replays.first().waitFor({ timeout: HEAL_MS });
    await page.getByRole('button', { name: /^Post/ }).click();
    const journey = page.getByLabel('Progress of your entry');
    await journey.getByText('mempool').waitFor();
    const old = (await one.get<Forks>('/forks?from=1')).blocks.map(({ hash }) => `[data-key="${hash}"]`).join();

    // The page must see the new chain only when it is complete.
    await page.context().setOffline(true);
    await Promise.all([one, two].map((node) => node.kill('SIGKILL')));
    settings['NODE_DATA_DIR'] = join(directory.path, 'fresh');
    await one.spawn().ready();
    await one.post('/mine', { blocks: height });
    await page.context().setOffline(false);
    await page.getByText(`node-1 is on block ${height}, without peers.`).waitFor();
    await journey.waitFor({ state: 'detached' });
    expect(await page.locator(old).count()).toBe(0);
    expect((await blockNames(page)).filter((name) => name.includes('off the active chain'))).toEqual([]);
    await waitFor('the stored replays are replaced', () =>
      page.evaluate(() => Object.values(sessionStorage).some((kept: string) => kept.includes('"records":[]'))),
    );
    expect(await replays.count()).toBe(0);
  });
});

const SCREENS = [
  [1280, 800, ''],
  [1024, 768, ''],
  [390, 844, ''],
  [1280, 720, '?present'],
] as const;

/** Returns the selectors that match nothing, or match an element that is not fully visible without scrolling. */
function hidden(page: Page, ...selectors: readonly string[]): Promise<string[]> {
  return page.evaluate((all) => {
    const tree = document.querySelector('.tree')!.getBoundingClientRect();
    return all.filter((selector) => {
      const boxes = [...document.querySelectorAll(selector)].map((element) => element.getBoundingClientRect());
      const areVisible = boxes.every(
        ({ left, right, top, bottom }) =>
          left >= 0 && right <= innerWidth && top >= 0 && bottom <= Math.min(innerHeight, tree.bottom),
      );
      return boxes.length === 0 || !areVisible;
    });
  }, selectors);
}
