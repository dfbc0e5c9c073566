import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { HistoryPage, HistoryRow, Status } from '../../src/client/answers.js';
import { utcTime } from '../../src/client/history-csv.js';
import type { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { armourOf } from '../support/signing.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { startShipmentLog } from './shipment-log.js';

const directory = removableDirectory();
let browser: Browser;
let cluster: ClusterProcess;

beforeAll(async () => {
  browser = await openBrowser();
  cluster = await startShipmentLog(directory.path);
});
afterAll(async () => {
  await browser.close();
  await cluster.stop();
  directory.remove();
});

async function open(path: string): Promise<Page> {
  const { page, faults } = await visit(
    browser,
    { url: cluster.url(1) },
    { path, bypassCSP: true, timezoneId: 'Asia/Tokyo' },
  );
  onTestFinished(async () => {
    await page.context().close();
    expect(faults.filter((fault) => !fault.startsWith('requested file:'))).toEqual([]);
  });
  return page;
}

/** Returns the newest entry, once the posted ones are final. */
async function post(data: string | string[], fields: object = {}): Promise<HistoryRow> {
  expect((await cluster.post(1, '/blocks?wait=final', { data, ...fields })).status).toBe(200);
  return (await cluster.get<HistoryPage>(1, '/history?order=newest&limit=1')).entries[0]!;
}

/** Sends 20 events for each of 50 accounts, and returns a block time that separates them from later ones. */
async function exportEvents(name: string): Promise<number> {
  const exporter = new OTLPLogExporter({ url: `${cluster.url(1)}/v1/logs?key-field=account.id&key-prefix=account/` });
  const provider = new LoggerProvider({
    processors: [new BatchLogRecordProcessor({ exporter, maxExportBatchSize: 2_000 })],
  });
  for (let n = 0; n < 20; n++) {
    for (let account = 0; account < 50; account++) {
      provider
        .getLogger('audit')
        .emit({ body: `event-${name}-${account}-${n}`, attributes: { 'account.id': account } });
    }
  }
  await provider.shutdown();
  const { time } = await post('tick');
  await waitFor('the block time advances', async () => (await post('tick')).time > time);
  return time + 1;
}

const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name }).click();
const eventsIn = (text: string): string[] => text.match(/event-\w+-\d+-\d+/g) ?? [];
const part = (key: string, number: number, line: string): string =>
  JSON.stringify({ key, run: 'r', seq: 1, part: number, parts: 2, line });

async function download(page: Page, button: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), click(page, button)]);
  const path = join(directory.path, file.suggestedFilename());
  await file.saveAs(path);
  return path;
}

it('leads from the OpenTelemetry exporter to a proof of one account’s period', async () => {
  const from = await exportEvents('before');
  const before = await exportEvents('during');
  await exportEvents('after');
  const expected = Array.from({ length: 20 }, (_, n) => `event-during-42-${n}`);
  const page = await open('');
  await page.locator('main').getByRole('searchbox').fill('account/42');
  await page.keyboard.press('Enter');
  await page.locator('.timeline li').first().getByText('event-after-42-19').waitFor();
  for (const [bound, seconds] of Object.entries({ from, before })) {
    const group = page.getByRole('group', { name: `Stored ${bound} (UTC)` });
    await group.getByLabel('Date').fill(utcTime(seconds).slice(0, 10));
    await group.getByLabel('Time of day').fill(utcTime(seconds).slice(11));
  }
  await click(page, 'Show this period');
  await page.waitForURL(/since=.*Z&until=.*Z$/);
  await page.reload();
  await page.getByText('20 records with this key in this period').waitFor();
  expect(eventsIn(await page.locator('.timeline').innerText())).toEqual(expected.toReversed());
  expect(await seriousFaults(page)).toEqual([]);

  const csv = readFileSync(await download(page, 'Download as CSV'), 'utf8');
  expect(eventsIn(csv)).toEqual(expected);
  expect(csv).toMatch(/,keys\r\n.*event-during.*account\/42/);
  expect(csv).not.toContain('"seq"');

  await click(page, 'Get a proof');
  const zip = await download(page, 'Ask the members');
  const { memberList } = await cluster.get<Status>(2, '/status');
  await page.goto(pathToFileURL(resolve('dist/auditor/verify.html')).href);
  await page.getByLabel('Choose the files').setInputFiles(zip);
  await page.getByLabel('Fingerprint').fill(memberList!.fingerprint);
  await page
    .locator('section.good')
    .getByRole('heading', { name: /exactly 20 entries under the key account\/42/ })
    .waitFor();
  const records = await page.locator('.records').innerText();
  expect(eventsIn(records)).toEqual(expected);
  expect(records).not.toContain('"seq"');
});

it('tells an empty period from an invalid one', async () => {
  const page = await open('#/search/order%2F9?until=2001-01-01');
  await page.getByText('No records with this key in this period').waitFor();
  await page.getByLabel('Date').first().fill('2002-01-01');
  await click(page, 'Show this period');
  await page.getByText('This period is not valid').waitFor();
  expect(await page.getByRole('button', { name: 'Get a proof' }).count()).toBe(0);
  await page.getByRole('link', { name: 'Clear the period' }).click();
  await page.getByText('1 record has this key').waitFor();
});

it('joins and finds a record whose parts are on different pages', async () => {
  const between = Array.from({ length: 120 }, (_, n) => JSON.stringify({ key: 'long', n }));
  await post([part('long', 1, 'refund appr'), ...between, part('long', 2, 'oved')]);
  for (const path of ['', '#/search/long', '#/search/approved']) {
    const page = await open(path);
    await page.locator('li', { hasText: 'refund approved' }).getByText('Joined from 2 unsigned entries').waitFor();
  }
  await (await open('#/search/refund')).getByText('1 entry found').waitFor();
});

it('marks all parts of a record that another writer has contradicted', async () => {
  await post([part('pay', 2, 'yes'), part('pay', 1, '7: '), part('pay', 2, 'no'), part('pay', 1, '8: ')]);
  const page = await open('#/search/pay');
  await page.locator('.timeline li').first().waitFor();
  expect(await page.getByText('Not a whole record').count()).toBe(4);
});

it('finds an entry whose id another writer has used as a key', async () => {
  const { id } = await post('disputed');
  const keys = [id, `${id.slice(0, 40)}…`];
  await post(JSON.stringify({ key: keys, state: 'waived' }));
  for (const key of keys) {
    const page = await open(`#/search/${key}`);
    await page.locator('.timeline').getByText('waived').waitFor();
    await page.getByText('disputed').waitFor();
  }
});

it('tells the time of storing from the time that the writer claims', async () => {
  const { id, time } = await post('notice given', { timestamp: Date.UTC(2019, 2, 1), salt: '00'.repeat(8) });
  const page = await open(`#/entry/${id}`);
  await page.getByRole('figure', { name: 'What the writer states' }).getByText('notice given').waitFor();
  await page.locator('.facts > div', { hasText: 'unverified' }).getByText('2019-03-01').waitFor();
  await page.locator('.facts > div', { hasText: 'Stored' }).getByText(utcTime(time)).waitFor();
});

it('looks only once for the start of an orphan part', async () => {
  const older = Array.from({ length: 120 }, (_, n) => JSON.stringify({ key: 'orphan', n }));
  await post([...older, part('orphan', 2, 'end')]);
  const page = await open('#/search/orphan');
  await page.locator('.timeline').getByText('Not a whole record').waitFor();
  const urls: string[] = [];
  page.on('request', (request) => urls.push(request.url()));
  await post(JSON.stringify({ key: 'orphan', state: 'refreshed' }));
  await page.locator('.timeline').getByText('refreshed').waitFor();
  expect(urls.filter((url) => /key=orphan.*after=/.test(url))).toEqual([]);
});

it('labels a private record, and shows an unsigned copy of its entry as it is', async () => {
  const hash = 'ab'.repeat(32);
  const data = JSON.stringify({ key: 'case/7', private: hash });
  const { genesis } = await cluster.get<Status>(1, '/status');
  await post(data);
  const { id, block } = await post(data, { signature: armourOf(data, genesis) });
  const page = await open('');
  const rows = page.locator('.log-entries > li', { hasText: 'case/7' });
  await rows.nth(1).getByText(hash).waitFor();
  expect(await rows.first().innerText()).toMatch(/SHA256:[^]*Private record/);
  for (const path of [`#/entry/${id}`, `#/block/${block}`]) {
    const detail = await open(path);
    await detail.getByText('Private record').waitFor();
    expect(await detail.locator('main').innerText()).not.toContain(hash);
  }
});
