import type { Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import type { HistoryPage, HistoryRow } from '../../src/client/answers.js';
import { visit } from './browser.js';
import type { ShipmentLog } from './use-shipment-log.js';

export async function open({ browser, cluster }: ShipmentLog, path: string): Promise<Page> {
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
export async function post(
  { cluster }: ShipmentLog,
  data: string | string[],
  fields: object = {},
): Promise<HistoryRow> {
  expect((await cluster.post(1, '/blocks?wait=final', { data, ...fields })).status).toBe(200);
  return (await cluster.get<HistoryPage>(1, '/history?order=newest&limit=1')).entries[0]!;
}
