import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { utcTime } from '../../src/log/client/history/history-csv.js';
import { armourOf } from '../support/signing.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { open, post } from './records.js';
import { useShipmentLog } from './use-shipment-log.js';

const log = useShipmentLog();

/** Sends 20 events for each of 50 accounts, and returns a block time that separates them from later ones. */
async function exportEvents(name: string): Promise<number> {
  const exporter = new OTLPLogExporter({
    url: `${log.cluster.url(1)}/v1/logs?key-field=account.id&key-prefix=account/`,
  });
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
  const { time } = await post(log, 'tick');
  await waitFor('the block time advances', async () => (await post(log, 'tick')).time > time);
  return time + 1;
}

const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name }).click();
const eventsIn = (text: string): string[] => text.match(/event-\w+-\d+-\d+/g) ?? [];

async function download(page: Page, button: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), click(page, button)]);
  const path = join(log.path, file.suggestedFilename());
  await file.saveAs(path);
  return path;
}

it('leads from the OpenTelemetry exporter to a proof of one account’s period', async () => {
  const from = await exportEvents('before');
  const before = await exportEvents('during');
  await exportEvents('after');
  const expected = Array.from({ length: 20 }, (_, n) => `event-during-42-${n}`);
  const page = await open(log, '');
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
  const { memberList } = await log.cluster.get<Status>(2, '/status');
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

it('labels a private record, and shows an unsigned copy of its entry as it is', async () => {
  const hash = 'ab'.repeat(32);
  const data = JSON.stringify({ key: 'case/7', private: hash });
  const { genesis } = await log.cluster.get<Status>(1, '/status');
  await post(log, data);
  const { id, block } = await post(log, data, { signature: armourOf(data, genesis) });
  const page = await open(log, '');
  const rows = page.locator('.log-entries > li', { hasText: 'case/7' });
  await rows.nth(1).getByText(hash).waitFor();
  expect(await rows.first().innerText()).toMatch(/SHA256:[^]*Private record/);
  for (const path of [`#/entry/${id}`, `#/block/${block}`]) {
    const detail = await open(log, path);
    // The tree has the same label once it has read the block.
    await detail.getByRole('region').getByText('Private record').first().waitFor();
    expect(await detail.locator('main').innerText()).not.toContain(hash);
  }
});
