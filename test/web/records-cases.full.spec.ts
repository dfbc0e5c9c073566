import { expect, it } from 'vitest';
import { utcTime } from '../../src/log/client/history/history-csv.js';
import { open, post } from './records.js';
import { useShipmentLog } from './use-shipment-log.js';

const log = useShipmentLog();

const part = (key: string, number: number, line: string): string =>
  JSON.stringify({ key, run: 'r', seq: 1, part: number, parts: 2, line });

it('tells an empty period from an invalid one', async () => {
  const page = await open(log, '#/search/order%2F9?until=2001-01-01');
  await page.getByText('No records with this key in this period').waitFor();
  await page.getByLabel('Date').first().fill('2002-01-01');
  await page.getByRole('button', { name: 'Show this period' }).click();
  await page.getByText('This period is not valid').waitFor();
  expect(await page.getByRole('button', { name: 'Get a proof' }).count()).toBe(0);
  await page.getByRole('link', { name: 'Clear the period' }).click();
  await page.getByText('1 record has this key').waitFor();
});

it('joins and finds a record whose parts are on different pages', async () => {
  const between = Array.from({ length: 120 }, (_, n) => JSON.stringify({ key: 'long', n }));
  await post(log, [part('long', 1, 'refund appr'), ...between, part('long', 2, 'oved')]);
  for (const path of ['', '#/search/long', '#/search/approved']) {
    const page = await open(log, path);
    await page.locator('li', { hasText: 'refund approved' }).getByText('Joined from 2 unsigned entries').waitFor();
  }
  await (await open(log, '#/search/refund')).getByText('1 entry found').waitFor();
});

it('marks all parts of a record that another writer has contradicted', async () => {
  await post(log, [part('pay', 2, 'yes'), part('pay', 1, '7: '), part('pay', 2, 'no'), part('pay', 1, '8: ')]);
  const page = await open(log, '#/search/pay');
  await page.locator('.timeline li').first().waitFor();
  expect(await page.getByText('Not a whole record').count()).toBe(4);
});

it('finds an entry whose id another writer has used as a key', async () => {
  const { id } = await post(log, 'disputed');
  const keys = [id, `${id.slice(0, 40)}…`];
  await post(log, JSON.stringify({ key: keys, state: 'waived' }));
  for (const key of keys) {
    const page = await open(log, `#/search/${key}`);
    await page.locator('.timeline').getByText('waived').waitFor();
    await page.getByText('disputed').waitFor();
  }
});

it('tells the time of storing from the time that the writer claims', async () => {
  const { id, time } = await post(log, 'notice given', { timestamp: Date.UTC(2019, 2, 1), salt: '00'.repeat(8) });
  const page = await open(log, `#/entry/${id}`);
  await page.getByRole('figure', { name: 'What the writer states' }).getByText('notice given').waitFor();
  await page.locator('.facts > div', { hasText: 'unverified' }).getByText('2019-03-01').waitFor();
  await page.locator('.facts > div', { hasText: 'Stored' }).getByText(utcTime(time)).waitFor();
});

it('looks only once for the start of an orphan part', async () => {
  const older = Array.from({ length: 120 }, (_, n) => JSON.stringify({ key: 'orphan', n }));
  await post(log, [...older, part('orphan', 2, 'end')]);
  const page = await open(log, '#/search/orphan');
  await page.locator('.timeline').getByText('Not a whole record').waitFor();
  const urls: string[] = [];
  page.on('request', (request) => urls.push(request.url()));
  await post(log, JSON.stringify({ key: 'orphan', state: 'refreshed' }));
  await page.locator('.timeline').getByText('refreshed').waitFor();
  expect(urls.filter((url) => /key=orphan.*after=/.test(url))).toEqual([]);
});
