import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Download, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { seriousFaults } from './axe.js';
import { cellsOf, click, headline, open, post, row, search } from './log-view.js';
import { useShipmentLog } from './use-shipment-log.js';

const log = useShipmentLog();

async function download(page: Page, button: string): Promise<Download> {
  const [file] = await Promise.all([page.waitForEvent('download'), click(page, button)]);
  return file;
}

it('opens on the log, hides the nodes’ own entries, and keeps the tree one click away', async () => {
  const { page, faults } = await open(log);
  await headline(page, /^Entries become final. All 3 members vote; the log can survive one failure/);
  await row(page, 'too warm').getByText('signed by carrier@example.com').waitFor();
  expect(await page.locator('.composer').count()).toBe(0);
  expect(await row(page, 'minichain members:').count()).toBe(0);
  expect(await seriousFaults(page)).toEqual([]);
  await page.getByRole('button', { name: 'More', exact: true }).click();
  expect(await page.getByRole('link', { name: 'Start the lesson' }).getAttribute('href')).toContain('?learn');
  await page.keyboard.press('Escape');
  await page.getByLabel('Show the nodes’ own entries').check();
  await row(page, 'minichain members:').first().waitFor();
  await post(log, 'written meanwhile');
  await row(page, 'written meanwhile').getByText('final', { exact: true }).waitFor();
  const { height } = await log.cluster.get<Status>(1, '/status');
  await page.getByRole('link', { name: 'Blocks' }).click();
  await page.getByRole('treeitem', { name: `Block ${height},` }).waitFor();
  await page.getByRole('heading', { name: 'Lab' }).waitFor();
  await page.getByRole('link', { name: 'Log', exact: true }).click();
  await row(page, 'too warm').getByRole('link', { name: 'Details and proof' }).click();
  await page.getByRole('link', { name: 'Download the proof' }).waitFor();
  await page.getByText('carrier@example.com').waitFor();
  expect(faults).toEqual([]);
});

it('draws the tree in its former size from the first frame after a visit to the log', async () => {
  const { page } = await open(log);
  await page.getByRole('link', { name: 'Blocks' }).click();
  await page.locator('#tree.as-cards .face').first().waitFor();
  await page.getByRole('link', { name: 'Log', exact: true }).click();
  await row(page, 'too warm').waitFor();
  const firstClass = await page.getByRole('link', { name: 'Blocks' }).evaluate(
    (link: HTMLElement) =>
      new Promise((resolve) => {
        new MutationObserver(() => {
          const tree = document.getElementById('tree');
          if (tree !== null) resolve(tree.className);
        }).observe(document.body, { childList: true, subtree: true });
        link.click();
      }),
  );
  expect(firstClass).toContain('as-cards');
});

it('leads from a search to a CSV file and to a green verify.html', async () => {
  const { page, faults, requests } = await open(log);
  await search(page, 'Shipment 4711');
  await page.getByText('Keys match exactly').waitFor();
  await page.getByText('Searched back to the start of the log.').waitFor();
  await page.locator('.similar').getByRole('link', { name: 'shipment/4711' }).click();
  const csv = readFileSync(await (await download(page, 'Download as CSV')).path(), 'utf8');
  expect(csv.trimEnd().split('\r\n')).toHaveLength(4);
  expect(csv).toMatch(/too warm.*"carrier@example.com"/);

  await click(page, 'Get a proof');
  await page.getByText('Your request becomes public').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  expect(requests.filter((url) => url.includes('/history/proofs'))).toEqual([]);
  const zip = await download(page, 'Ask the members');
  const path = join(log.path, zip.suggestedFilename());
  await zip.saveAs(path);
  // The request and the statements contain these words too.
  await search(page, 'shipment 4711');
  await page.getByText('3 entries found').waitFor();
  await page.getByRole('link', { name: 'Check a proof' }).click();
  await page.locator('#proof-file').setInputFiles(path);
  await page.getByRole('alert').getByText('Open its zip or folder in verify.html').waitFor();
  expect(faults).toEqual([]);

  const { memberList } = await log.cluster.get<Status>(2, '/status');
  await page.goto(pathToFileURL(resolve('dist/auditor/verify.html')).href);
  await page.getByLabel('Choose the files').setInputFiles(path);
  await page.getByLabel('Fingerprint').fill(memberList!.fingerprint);
  await page
    .locator('section.good')
    .getByRole('heading', { name: /exactly 3 entries under the key shipment\/4711/ })
    .waitFor();
});

it('reports a dead member while idle, a stopped log, its recovery, and the loss of its own node', async () => {
  const { page } = await open(log);
  await headline(page, /All 3 members vote/);
  await log.cluster.post(1, '/lab/nodes/node-3/kill');
  await headline(
    page,
    /^Entries become final. node-3 has been unreachable for .*; one more failure would stop the log/,
  );
  expect((await cellsOf(page, 'node-3')).slice(0, 2)).toEqual(['no', 'no']);
  await page.getByRole('link', { name: 'Blocks' }).click();
  await page.locator('.doubt', { hasText: 'node-3' }).waitFor();
  await page.getByRole('link', { name: 'Log', exact: true }).click();
  await log.cluster.post(1, '/lab/nodes/node-2/kill');
  await headline(page, /^Nothing becomes final.*node-2 .* and node-3 /);
  await post(log, 'written alone');
  await row(page, 'written alone')
    .getByText(/waiting|not final yet/)
    .waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  await log.cluster.post(1, '/lab/nodes/node-2/start');
  await row(page, 'written alone').getByText('final', { exact: true }).waitFor();
  await headline(page, /^Entries become final/);
  await log.cluster.post(2, '/lab/nodes/node-1/kill');
  await page.getByText('This page uses node-2 until node-1').waitFor();
  await page.context().setOffline(true);
  await headline(page, /^This page cannot reach its node, node-2/);
  expect(await page.locator('.member-rows').count()).toBe(0);
  await page.context().setOffline(false);
  await log.cluster.post(2, '/lab/nodes/node-1/start');
  await headline(page, /^Entries become final/);
});
