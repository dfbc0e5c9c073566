import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { openBrowser } from './browser.js';
import { forwardTo } from './forward.js';
import { button, selectNode, station } from './lab-controls.js';
import { openLesson } from './lesson-menu.js';
import { visitForTest } from './visit-for-test.js';
import { expectBalances, POLL, result, submit } from './wallets.js';

const directory = removableDirectory();
let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([
    openBrowser(),
    ClusterProcess.start(directory.path, { options: ['--coins'], mayGrow: true, miners: [3] }),
  ]);
  await new MinichainClient(cluster.url(1)).mine(4, { to: 'pat' });
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  await cluster.stop();
  directory.remove();
});

interface OpenPage {
  readonly page: Page;
  /** The page's writes, as URLs. */
  readonly writes: readonly string[];
}

/** Opens a node's page, and waits until it follows three nodes and has the parts that only this node may supply. */
async function open(n: number): Promise<OpenPage> {
  const { common } = JSON.parse(readFileSync('dist/page/assets/parts.json', 'utf8')) as { common: string[] };
  const missing = new Set(common.map((name) => `${cluster.url(n)}/${name}`));
  const writes: string[] = [];
  const errors: Error[] = [];
  const { page } = await visitForTest(browser, cluster.url(n), {
    reducedMotion: 'reduce',
    prepare: async (target) => {
      target.on('requestfinished', (request) => request.resourceType() === 'fetch' && missing.delete(request.url()));
      target.on('request', (request) => request.method() === 'POST' && writes.push(request.url()));
      target.on('pageerror', (error) => errors.push(error));
    },
  });
  onTestFinished(() => expect(errors).toEqual([]));
  await expectChoices(page, 3);
  await waitFor('the page has all its parts', () => missing.size === 0, 60_000);
  return { page, writes };
}

/** Waits until the forms offer this many running nodes. */
async function expectChoices(page: Page, count: number): Promise<void> {
  await expect.poll(() => page.locator('.pay-form select option:not([disabled])').count(), POLL).toBe(count);
}

const notice = (page: Page, text: string) => page.locator('#notice').getByText(text);
const headline = (page: Page, text: RegExp) => page.getByRole('heading', { level: 1, name: text }).waitFor();
const heightOf = async (n: number): Promise<number> => (await cluster.get<Status>(n, '/status')).height;

async function post(page: Page, n: number, text: string): Promise<void> {
  await button(page, 'Post an entry').click();
  await page.locator('#entry').fill(text);
  await button(page, `Post to node-${n}`).click();
}

async function goOnWithout(dead: number, used: number, to: string): Promise<void> {
  const { page, writes } = await open(dead);
  await selectNode(page, dead);
  await button(page, `Kill node-${dead}`).click();
  await notice(page, `This page uses node-${used} until node-${dead}, which served it, is back.`).waitFor();
  if (dead === 3) await cluster.post(used, '/lab/mining', { mode: 'entries' });
  const link = page.getByRole('link', { name: `Open the page of node-${used}` });
  expect(await link.getAttribute('href')).toContain(`${cluster.url(used)}/`);
  expect(await page.locator('select.language').isDisabled()).toBe(true);

  await submit(page, { From: 'pat', To: to, Amount: '2' });
  await result(page, `node-${used} accepted pat → ${to} 2.`);
  await expectBalances(page, to, ['2']);

  const text = `without node-${dead}`;
  const height = (await heightOf(used)) + 1;
  await post(page, used, text);
  await headline(page, new RegExp(`^Both nodes agree on block ${height}\\. node-${dead} is down`));
  await page
    .locator('.box.block:not(.side)')
    .getByRole('treeitem', { name: `Block ${height},` })
    .click();
  await page.locator('.block-page').waitFor();
  await page.locator('.entries').getByText(text).waitFor();
  await page.goBack();

  await selectNode(page, dead);
  await button(page, `Start node-${dead}`).click();
  await notice(page, 'This page uses').waitFor({ state: 'detached' });
  await page.locator('.top-bar .whose').getByText(`node-${dead}`).waitFor();
  await headline(page, /^All 3 nodes agree/);
  expect(writes).toEqual([
    `${cluster.url(dead)}/lab/nodes/node-${dead}/kill`,
    `${cluster.url(used)}/payments`,
    `${cluster.url(used)}/blocks`,
    `${cluster.url(used)}/lab/nodes/node-${dead}/start`,
  ]);
}

it("node-1's page pays, posts and opens a block through node-2 once its node is killed", () =>
  goOnWithout(1, 2, 'carol'));

it.each([
  [2, 1, 'dave'],
  [3, 1, 'shop'],
])("node-%d's page pays, posts and opens a block through node-%d once its node is killed", goOnWithout);

it('edits the past, saves a proof and starts a lesson without its node', async () => {
  const { page } = await open(1);
  const height = (await heightOf(2)) + 1;
  await cluster.post(2, '/blocks', { data: 'the past' });
  await headline(page, new RegExp(`^All 3 nodes agree on block ${height}`));
  await cluster.post(2, '/lab/nodes/node-1/kill');
  await notice(page, 'This page uses node-2').waitFor();

  await page
    .getByRole('treeitem', { name: `Block ${height},` })
    .first()
    .click();
  await page.getByRole('link', { name: 'Edit the past' }).first().click();
  await page.locator('#past-text').fill('another past');
  await page.locator('.judged .verdict').first().waitFor();

  await page.goBack();
  await page.locator('.entries .links-row a').first().click();
  const saved = page.waitForEvent('download');
  await page.locator('a[download$=".json"]').first().click();
  expect((await saved).suggestedFilename()).toMatch(/\.proof\.json$/);

  await openLesson(page, 'Blocks');
  await button(page, 'End it and go on').click();
  await page.getByText('Started node-1, which had not been running.').waitFor();
  await page.locator('.learn .task').waitFor();
  await page.getByRole('link', { name: 'Close' }).click();
  await cluster.lessonHasLeft();
  await headline(page, new RegExp(`^All 3 nodes agree on block ${height}`));
});

it('says that it has lost its way in if it can reach only one port', async () => {
  const forward = await forwardTo(cluster.url(1));
  onTestFinished(() => forward.close());
  const { page } = await visitForTest(browser, forward.url);
  await expectChoices(page, 3);
  await cluster.post(2, '/lab/nodes/node-1/kill');
  await notice(page, 'This page has lost its way into the network, which was node-1.').waitFor();
  await cluster.post(2, '/lab/nodes/node-1/start');
  await notice(page, 'lost its way').waitFor({ state: 'detached' });
  await expectChoices(page, 3);
});

it("finds the other nodes' own addresses after they were slow, even once its node is down", async () => {
  const isOfOthers = (url: URL): boolean => [2, 3].some((n) => url.href === `${cluster.url(n)}/status`);
  let isSlow = true;
  const { page } = await visitForTest(browser, cluster.url(1), {
    prepare: async (target) => void (await target.route(isOfOthers, (route) => isSlow || route.continue())),
  });
  await expectChoices(page, 3);
  await cluster.post(2, '/lab/nodes/node-1/kill');
  await notice(page, 'This page has lost its way into the network').waitFor();
  isSlow = false;
  await notice(page, 'This page uses node-').waitFor();
  await expectChoices(page, 2);
  await cluster.post(2, '/lab/nodes/node-1/start');
  await expectChoices(page, 3);
  await cluster.connected(1, 2);
});

it('counts a node that was down before the page opened', async () => {
  await cluster.post(1, '/lab/nodes/node-3/kill');
  await cluster.connected(1, 1);
  const { page } = await visitForTest(browser, cluster.url(1));
  await headline(page, /node-3 is down/);
});

// This test comes last, because it changes the chain.
it('reaches an added node through whichever node it uses, until a new chain ends that node', async () => {
  const { page, writes } = await open(1);
  await cluster.post(1, '/lab/add');
  await expectChoices(page, 4);
  for (const n of [2, 3]) await cluster.connected(n, 3);
  await page.locator('.pay-form select').selectOption('node-4');

  for (const [dead, used] of [
    [1, 2],
    [2, 3],
  ] as const) {
    await cluster.post(3, `/lab/nodes/node-${dead}/kill`);
    await notice(page, `This page uses node-${used}`).waitFor();
    const height = await heightOf(3);
    await post(page, 4, `through node-${used}`);
    await headline(page, new RegExp(`^${dead === 1 ? 'All 3' : 'Both'} nodes agree on block ${height + 1}\\.`));
  }
  expect(writes).toEqual([2, 3].map((n) => `${cluster.url(n)}/lab/via/node-4/blocks`));
  await selectNode(page, 3);
  await button(page, 'Pause mining: node-3').waitFor();
  expect(await button(page, 'Kill node-3').count(), 'the last way in').toBe(0);

  await cluster.post(3, '/lab/reset');
  await headline(page, /^All 4 nodes agree/);
  await cluster.command(1, 'lab', 'new-chain');
  await headline(page, /^Three nodes, connected/);
  await station(page, 4).waitFor({ state: 'detached' });
  await expect.poll(() => page.locator('main').innerText(), POLL).not.toContain('node-4');
});
