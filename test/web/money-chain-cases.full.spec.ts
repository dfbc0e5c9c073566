import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { seriousFaults } from './axe.js';
import { openBrowser, type VisitOptions } from './browser.js';
import { play } from './chapters.js';
import { begins, link, startOnOwnChain, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const open = async (url: string, options: VisitOptions): Promise<Page> =>
  (await visitForTest(browser, url, options)).page;

describe('the lesson about money in a cluster', () => {
  let chain: OwnChain;
  beforeAll(async () => {
    chain = await startOnOwnChain();
  });
  settleAfterEach(() => chain.cluster);
  afterAll(() => chain.stop());

  it('offers the way back after its tab was closed, also in another browser', async () => {
    const { cluster, own, status, folders, waitUntilBack } = chain;
    const closed = await open(cluster.url(1), { path: '?learn=money' });
    await begins(closed, 1);
    await closed.close();
    expect(folders()).toEqual([own.network, (await status()).network]);

    const page = await open(cluster.url(2), { viewport: { width: 390, height: 844 }, bypassCSP: true });
    await page.getByText(`Your chain “${own.network}” is kept.`).waitFor();
    const back = page.getByRole('button', { name: 'Back to my chain' });
    expect((await back.boundingBox())?.y).toBeLessThan(200);
    expect(await seriousFaults(page)).toEqual([]);
    await back.click();
    await waitUntilBack();
    await page.locator('.chain-notice').waitFor({ state: 'detached' });
  });

  it('keeps the way back if the reader goes to the first lesson while the nodes are still restarting', async () => {
    const { cluster, own, folders, waitUntilBack } = chain;
    const before = folders();
    const page = await open(cluster.url(1), { path: '?learn=12' });
    await page.getByText('The nodes are restarting on a separate chain').waitFor();
    await link(page, 'Blocks').click();
    await page.getByRole('heading', { name: '1 A block' }).waitFor();
    await begins(page, 1);
    expect(folders()).toEqual([own.network, expect.any(String)]);
    expect(folders()).not.toEqual(before);
    await link(page, 'Close').click();
    await waitUntilBack();
  });
});

describe('the lesson about money without a cluster', () => {
  async function startNode(settings: Record<string, string>): Promise<NodeProcess> {
    const directory = removableDirectory();
    const all: Record<string, string> = { BLOCKCHAIN_DIFFICULTY: '2', ...settings };
    const node = await NodeProcess.create('node-1', directory.path, all);
    if ('LAB_STARTED_BY' in settings) all['LAB_NODES'] = node.url;
    onTestFinished(async () => {
      await node.kill('SIGKILL');
      directory.remove();
    });
    return node.spawn().ready();
  }

  const command = (page: Page): Promise<string> => page.locator('.learn .instead code').innerText();

  it('shows the command, and begins when the nodes return with coins', async () => {
    const node = await startNode({ LAB_STARTED_BY: 'script' });
    const page = await open(node.url, { path: '?learn=money' });
    await page.getByText('This lesson needs a network with coins').waitFor();
    expect(await command(page)).toBe('npm start -- --coins');
    await node.kill();
    await node.spawn([], { COINS_ENABLED: 'true', NODE_DATA_DIR: join(node.dataDir, 'second') }).ready();
    await begins(page, 1);
  });

  it('shows the command for free play too, and mines the funds when the nodes return with coins', async () => {
    const node = await startNode({ LAB_STARTED_BY: 'script' });
    const page = await open(node.url, {});
    await page.getByRole('button', { name: 'Play with coins' }).click();
    expect(await page.locator('.sandbox .instead code').innerText()).toBe('npm start -- --coins');
    await node.kill();
    await node.spawn([], { COINS_ENABLED: 'true', NODE_DATA_DIR: join(node.dataDir, 'second') }).ready();
    await page.locator('.sandbox').getByText('alice and bob have mined coins').waitFor();
    await page.getByRole('button', { name: 'Pay via node-1' }).click();
    await page.locator('.pay-result', { hasText: 'alice → bob 5' }).waitFor();
  });

  it('runs under the start scripts until the rewards end, and then shows the command', async () => {
    const node = await startNode({ LAB_STARTED_BY: 'script', COINS_ENABLED: 'true', COINS_HALVING_INTERVAL: '5' });
    const page = await open(node.url, { path: '?learn=11' });
    await begins(page, 1);
    await node.post('/mine', { blocks: 65 });
    await link(page, /^Chapter 2:/).click();
    await page.getByText('this network has too few rewards left').waitFor();
    expect(await command(page)).toBe('npm start -- --coins');
  });

  it('plays the chapters that need no lab, and shows the command for the others', async () => {
    const node = await startNode({ COINS_ENABLED: 'true' });
    const page = await open(node.url, { path: '?learn=11' });
    expect(await play(page)).toContain('What just happened');
    await page.getByRole('button', { name: /^Next:/ }).click();
    await begins(page, 2);
    expect(await play(page)).toContain('What just happened');
    await page.getByRole('button', { name: /^Next:/ }).click();
    await page.getByText('This chapter needs the lab').waitFor();
    expect(await command(page)).toBe('npm start -- --coins');
  });
});
