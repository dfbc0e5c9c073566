// @alone: twelve nodes use both cores.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { MAX } from '../../src/client/lab/lab-limits.js';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit } from './browser.js';
import { firstStep, play } from './chapters.js';
import { startThreeNodes } from './three-nodes.js';

/** Time within which the lab settings of a closed page expire. */
const EXPIRY_MS = 40_000;

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

describe('the chapters that use the lab', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary({ miners: ALL_NODES });
    await cluster.agree(await cluster.mine(1, 2), 1, 2, 3);
  });
  settleAfterEach(() => cluster);
  afterAll(() => cluster.stop());

  /** Leaves the nodes on the lesson's chain, so that the next chapter begins without a restart. */
  async function enterLessonsChain(): Promise<void> {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=6' });
    await firstStep(page);
    await page.context().close();
    await cluster.settle();
  }

  it.each([
    ['a block is still on its way', [3], 1],
    ['two branches have the same work', [1, 3], 2],
  ])('begin with one chain if %s', async (_, miners, newBlocks) => {
    await enterLessonsChain();
    const status = (n: number) => cluster.get<{ tip: string; height: number }>(n, '/status');
    const tips = async () => new Set(await Promise.all([1, 2, 3].map(async (n) => (await status(n)).tip)));
    for (const n of [1, 2, 3]) await cluster.post(n, '/lab/mining', { mode: 'off' });
    await waitFor('the nodes agree', async () => (await tips()).size === 1);
    const { height } = await status(1);
    for (const peer of ['node-1', 'node-2']) await cluster.post(3, `/lab/links/${peer}`, { delayMs: MAX.delayMs });
    for (const n of miners) await cluster.post(n, '/mine');
    // Only node-3 reports its slow links, and a chapter may begin before the page has read them.
    const isFarLab = ({ href }: URL): boolean => href.endsWith('/lab') && href !== `${cluster.url(1)}/lab`;
    const prepare = (page: Page): Promise<unknown> => page.route(isFarLab, (route) => route.abort());
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=6', prepare });
    await firstStep(page);
    await page.locator('.learn .task button.primary:enabled').waitFor();
    expect((await tips()).size).toBe(1);
    expect((await status(1)).height).toBe(height + newBlocks);
    expect((await cluster.lab(3)).links).toEqual([]);
    await page.context().close();
    await waitFor('the nodes mine as configured', async () => (await cluster.lab(3)).mining.mode !== 'off', EXPIRY_MS);
  });

  it('report a node that dies in mid-chapter, and can be restarted', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=7' });
    await firstStep(page);
    await page.getByRole('button', { name: 'Cut the cable' }).click();
    await cluster.post(1, '/lab/nodes/node-3/kill');
    await page.getByText('node-3 is not running.').waitFor();
    await page.getByRole('button', { name: 'Begin this chapter again' }).click();
    await page.getByRole('button', { name: 'Cut the cable' }).waitFor();
    expect((await cluster.lab(1)).groups).toBeNull();
    await page.context().close();
  });

  it('do not blame the network for a long wait, but report a real change', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=3' });
    await firstStep(page);
    await page.getByRole('button', { name: 'Write it into the chain' }).click();
    await page.locator('.learn input[name=guess]').last().check();
    await page.getByRole('button', { name: 'Open the old block' }).click();
    await page.locator('#past-text').waitFor();
    await page.evaluate(() => {
      const now = performance.now.bind(performance);
      performance.now = () => now() + 300_000;
    });
    // The chapter polls its current step several times while two blocks are mined and drawn.
    const height = async (): Promise<number> => (await cluster.get<{ height: number }>(1, '/status')).height;
    const before = await height();
    await waitFor('two more blocks', async () => (await height()) >= before + 2, 90_000);
    expect(await page.locator('.learn .late').count()).toBe(0);
    await cluster.post(1, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
    await page.locator('.learn').getByText('were changed outside it').waitFor({ timeout: 20_000 });
    await page.context().close();
  });

  it('keep their lab settings while the tab is open, and undo them when it is closed', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=7' });
    await firstStep(page);
    await page.getByRole('button', { name: 'Cut the cable' }).click();
    await waitFor('the network is cut', async () => (await cluster.lab(1)).groups !== null);
    // Wait for longer than the partition would last if the page stopped renewing it.
    const isOld = async (): Promise<boolean> => ((await cluster.lab(3)).groupsEndInSeconds ?? 0) < MAX.seconds - 35;
    await waitFor('the partition is 35 seconds old', isOld, EXPIRY_MS);
    for (const n of [1, 2, 3]) expect((await cluster.lab(n)).groups).toHaveLength(2);
    await page.context().close();
    const { id } = (await (await cluster.post(3, '/blocks', { data: 'after the lesson' })).json()) as { id: string };
    for (const n of [1, 2, 3]) {
      await waitFor(
        `node-${n} has the entry in a block, and mines as before`,
        async () => {
          const { mining } = await cluster.lab(n);
          const isAsBefore = mining.mode === 'entries' && mining.hashRate === 0;
          const entry = await cluster.get<{ confirmations: number }>(n, `/transactions/${id}`).catch(() => undefined);
          return isAsBefore && (entry?.confirmations ?? 0) > 0;
        },
        EXPIRY_MS,
      );
    }
  });
});

it('a node that a lesson has killed returns after the tab is closed', async () => {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  const cluster = await ClusterProcess.start(directory.path, { mayGrow: true });
  onTestFinished(async () => void (await cluster.stop()));
  const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=20' });
  const kill = page.locator('.learn .task').getByRole('button', { name: 'Kill node-1' });
  await page.locator('.learn .task').getByRole('button', { name: /star/ }).click({ timeout: 60_000 });
  await page.locator('input[name=guess]').first().check();
  await kill.click();
  await waitFor('node-1 has ended', async () => (await cluster.lab(2)).cluster?.nodes[0]?.state === 'ended');
  await page.context().close();
  await waitFor('node-1 responds again', () => cluster.lab(1), EXPIRY_MS);
});

it('under Compose, a chapter says how to start a node that has never responded', async () => {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  const settings: Record<string, string> = { LAB_STARTED_BY: 'compose' };
  const node = await NodeProcess.create('node-1', directory.path, settings);
  settings['LAB_NODES'] = `${node.url},http://127.0.0.1:${await freePort()}`;
  onTestFinished(async () => void (await node.kill()));
  await node.spawn().ready();
  const { page } = await visit(browser, node, { path: '?learn=7' });
  onTestFinished(() => page.context().close());
  await expect
    .poll(() => page.locator('.learn').innerText(), { timeout: 30_000 })
    .toMatch(/node-2 is not running\..*docker compose start node2/s);
});

it('without a lab, chapters that need one explain that, and the other chapters still play', async () => {
  const network = await startThreeNodes();
  const { page } = await visit(browser, network.nodes[0], { path: '?learn=5' });
  await page.getByText('This chapter needs a network of its own.').waitFor();
  await page.getByRole('link', { name: 'Chapter 2: Work' }).click();
  expect(await play(page)).toMatch(/Checking it took one try/);
  await page.context().close();
  await network.stop();
});
