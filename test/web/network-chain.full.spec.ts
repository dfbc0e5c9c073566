// @alone: twelve nodes use both cores.
import { readdirSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser } from './browser.js';
import { SET_UP_MS } from './chapters.js';
import { playInterrupted } from './interrupted-chapter.js';
import { begins, link, startOnOwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

async function openLesson(cluster: ClusterProcess): Promise<Page> {
  return (await visitForTest(browser, cluster.url(1), { path: '?learn=network', reducedMotion: 'reduce' })).page;
}

async function isServing(url: string): Promise<boolean> {
  return fetch(`${url}/health/live`).then(
    () => true,
    () => false,
  );
}

it("runs twelve nodes, and gives the reader's nodes and chain back when the lesson is left halfway", async () => {
  const directory = removableDirectory();
  const cluster = await ClusterProcess.start(directory.path, { mayGrow: true });
  onTestFinished(async () => {
    await cluster.stop();
    directory.remove();
  });
  const addedFolders = (): string[] =>
    readdirSync(directory.path, { recursive: true, encoding: 'utf8' }).filter((path) => /added-\d+$/.test(path));
  const ownTip = await cluster.mine(1, 2);
  await cluster.agree(ownTip, 1, 2, 3);
  const minings = await Promise.all([1, 2, 3].map(async (n) => (await cluster.lab(n)).mining));

  const page = await openLesson(cluster);
  await page.locator('.learn .task').waitFor({ timeout: SET_UP_MS });
  const inLesson = await cluster.lab(1);
  expect(inLesson.cluster!.nodes.map(({ state }) => state)).toEqual(Array(12).fill('running'));
  expect(inLesson.chains!.find(({ isCurrent }) => isCurrent)).toMatchObject({
    outbound: 2,
    lesson: { name: 'network', returnsTo: 'minichain' },
  });
  expect(addedFolders()).toHaveLength(9);

  // In a line, the next chapter's newcomer could never find a second peer.
  await cluster.post(1, '/lab/shape', { name: 'line' });
  await link(page, /A newcomer joins/).click();
  await begins(page, 2);
  expect((await cluster.lab(1)).shape).toBeUndefined();

  await cluster.post(1, '/lab/shape', { name: 'ring' });
  await cluster.post(1, '/lab/shares', { seconds: 5 });
  await cluster.post(1, '/lab/nodes/node-2/kill');

  await page.getByText('changed outside it').waitFor();
  await link(page, 'Close').click();
  // Those changes are the reader's, so they last until the reader leaves the chain.
  await page.locator('.chain-notice').getByRole('button', { name: 'Back to my chain' }).click();
  await cluster.onChain(({ isFirst }) => isFirst);
  await page.getByText('All 3 nodes agree on block 2.').waitFor();
  for (const n of [1, 2, 3]) {
    const lab = await cluster.lab(n);
    expect([lab.cluster!.nodes.length, lab.shape, lab.mining]).toEqual([3, undefined, minings[n - 1]]);
    expect((await cluster.get<Status>(n, '/status')).tip).toBe(ownTip);
  }
  const addedUrls = inLesson.cluster!.nodes.slice(3).map(({ url }) => url);
  expect(await Promise.all(addedUrls.map(isServing))).toEqual(Array(9).fill(false));
  // The folders end with the lesson's chain.
  expect(addedFolders().filter((path) => !path.startsWith('chains'))).toEqual([]);
  expect((await cluster.lab(1)).cluster!.stopped).toBeUndefined();
});

it('a chapter of "Network" survives a second tab, failed reads and a restart, and spares my chain', async () => {
  const chain = await startOnOwnChain({ mayGrow: true });
  onTestFinished(chain.stop);
  await playInterrupted(browser, chain, 18);
});

it('leaves a cluster that cannot add nodes as it is, and says so', async () => {
  const directory = removableDirectory();
  const cluster = await ClusterProcess.start(directory.path, { options: ['--tls', '--data-dir', directory.path] });
  onTestFinished(async () => {
    await cluster.stop();
    directory.remove();
  });
  const page = await openLesson(cluster);
  await page.getByText('This lesson starts additional nodes, which this network cannot do.').waitFor();
  expect(await page.locator('.learn').innerText()).not.toContain('The map shows');
  expect((await cluster.lab(1)).chains).toHaveLength(1);
});
