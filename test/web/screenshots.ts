import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { tourCommands } from '../support/manual.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser, visit } from './browser.js';
import { takeClass } from './class-pictures.js';
import { save, saveElement, saveRegion, waitUntilStill } from './picture.js';
import { startShipmentLog } from './shipment-log.js';

const SLOW_MS = 30_000;

/** Each set of pictures has its own network. `npm run screenshots -- log class` takes only those sets. */
const SETS: Readonly<Record<string, () => Promise<void>>> = {
  tour: takeTour,
  blocks: takeBlocks,
  map: takeMap,
  log: takeLog,
  class: () => takeClass(browser, directory.path),
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SETS);
const chosen = names.map((name) => {
  const take = SETS[name];
  if (take === undefined) throw new Error(`"${name}" is not one of the sets: ${Object.keys(SETS).join(', ')}`);
  return take;
});

const directory = removableDirectory();
const browser = await openBrowser();
try {
  for (const take of chosen) await take();
} finally {
  await browser.close();
  directory.remove();
}

/** Runs the README's tour until the chain has forked. */
async function takeTour(): Promise<void> {
  const cluster = await ClusterProcess.start(`${directory.path}/tour`, {
    difficulty: 4,
    mayGrow: true,
    miners: ALL_NODES,
  });
  try {
    const { page } = await visit(browser, { url: cluster.url(1) });
    await page.getByRole('heading', { name: 'Network lab' }).waitFor();
    const tour = tourCommands('./minichain', cluster.url(1));
    const untilFork = tour.slice(0, tour.indexOf('./minichain lab heal')).join('\n');
    await promisify(execFile)('bash', ['--norc', '-ec', untilFork], {
      env: { ...process.env, MINICHAIN_URL: cluster.url(1) },
    });
    await page.getByText('3 blocks: more work').waitFor({ timeout: SLOW_MS });
    await waitUntilStill(page);
    await save(page, 'fork');
    await page.context().close();
  } finally {
    await cluster.stop();
  }
}

async function takeLog(): Promise<void> {
  const members = await startShipmentLog(`${directory.path}/log`);
  try {
    const { page } = await visit(browser, { url: members.url(1) });
    await page.getByText('All 3 members vote').first().waitFor();
    await waitUntilStill(page);
    await save(page, 'page-log');
    await page.getByRole('link', { name: 'shipment/4711' }).first().click();
    await page.getByRole('button', { name: 'Get a proof' }).click();
    await waitUntilStill(page);
    await save(page, 'page-history');
    await page.context().close();
  } finally {
    await members.stop();
  }
}

/** Takes a screenshot of a block's path through twelve nodes that have chosen their own peers. */
async function takeMap(): Promise<void> {
  const home = `${directory.path}/map`;
  const options = ['--nodes', '12', '--outbound', '2', '--data-dir', home];
  const cluster = await ClusterProcess.start(home, { mayGrow: true, options, until: /nodes connected/ });
  try {
    await cluster.post(1, '/lab/shape', { name: 'free', delayMs: 100 });
    const { page } = await visit(browser, { url: cluster.url(1) }, { deviceScaleFactor: 1.5 });
    await page.locator('.network-map .network-node').nth(11).waitFor({ timeout: SLOW_MS });
    await cluster.post(1, '/blocks', { data: 'hello' });
    await page.getByText('12 of 12 nodes have it.').waitFor({ timeout: SLOW_MS });
    await waitUntilStill(page);
    await saveElement(page, 'map', '.network-map');
    await page.context().close();
  } finally {
    await cluster.stop();
  }
}

async function takeBlocks(): Promise<void> {
  const cluster = await ClusterProcess.start(`${directory.path}/blocks`, { miners: [1, 2] });
  try {
    const { page } = await visit(browser, { url: cluster.url(1) });
    await saveFork(page, cluster);
    await saveBlock(page, cluster);
    await saveProof(page, cluster);
    await page.context().close();
  } finally {
    await cluster.stop();
  }
}

async function saveFork(page: Page, cluster: ClusterProcess): Promise<void> {
  await page.getByRole('heading', { name: 'Network lab' }).waitFor();
  for (const [index, data] of ['hello', 'Anna owes Ben 5'].entries()) {
    await cluster.post(1, '/blocks', { data });
    await page.getByText(`All 3 nodes agree on block ${index + 1}.`).waitFor({ timeout: SLOW_MS });
  }
  await cluster.post(1, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
  await cluster.post(1, '/blocks', { data: 'Ben paid the rent' });
  await cluster.post(2, '/blocks', { data: 'Carla lends a bike' });
  await page.getByRole('heading', { name: 'The network is split.' }).waitFor({ timeout: SLOW_MS });
  await page.getByText('Carla lends').first().waitFor({ timeout: SLOW_MS });
  await cluster.post(3, '/blocks', { data: 'The bike is back' });
  await page.getByText('2 blocks: more work').waitFor({ timeout: SLOW_MS });
  await waitUntilStill(page);
  await save(page, 'stage');

  await cluster.post(1, '/lab/heal');
  // The entry from the losing branch is mined again, in block 5.
  await page.getByText('All 3 nodes agree on block 5').waitFor({ timeout: SLOW_MS });
  await page.getByText('Reorganisation:').waitFor();
  await waitUntilStill(page);
  await saveRegion(page, 'healed', 'h1', '.tree');
}

async function saveBlock(page: Page, cluster: ClusterProcess): Promise<void> {
  await page.goto(`${cluster.url(1)}/#/block/1`);
  await page.getByText('That is the proof of work.').waitFor();
  await waitUntilStill(page);
  await save(page, 'page-block');
}

/** Takes a screenshot of a proof with one changed byte. */
async function saveProof(page: Page, cluster: ClusterProcess): Promise<void> {
  const texts = ['measured 4.2 bar', 'measured 4.3 bar', 'measured 4.1 bar'];
  const { ids } = (await (await cluster.post(1, '/blocks', { data: texts })).json()) as { ids: string[] };
  await page.getByText('All 3 nodes agree on block 6').waitFor({ timeout: SLOW_MS });
  await page.goto(`${cluster.url(1)}/#/entry/${ids[1]}`);
  await page.getByRole('button', { name: 'Check it here' }).click();
  await page.getByText('✓ The proof is valid.').waitFor();
  await page.getByRole('group', { name: 'Sibling 1' }).locator('[data-at="13"]').click();
  await page.getByText('(check merkle)').waitFor();
  await waitUntilStill(page);
  await page.locator('.outcome').evaluate((outcome) => outcome.scrollIntoView());
  // The digit under the pointer would be highlighted.
  await page.mouse.move(0, 0);
  await save(page, 'page-proof');
}
