import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { openBrowser } from './browser.js';
import { hiddenControls, oneLine, openOnPhone, playThrough } from './money-on-phone.js';
import { MONEY_LESSON } from '../lessons/summaries.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

/** Plays “Paying” up to the signed payment, and tries the sliders by keyboard. Every change is undone. */
async function chooseAndEdit(page: Page): Promise<void> {
  const press = (name: string): Promise<void> => page.locator('.learn').getByRole('button', { name }).click();
  const shows = async (selector: string, text: RegExp): Promise<void> => {
    await expect.poll(async () => oneLine(await page.locator(selector).innerText())).toMatch(text);
  };
  const amount = page.getByRole('slider', { name: 'Betrag' });
  await press('Zwei Belohnungen schürfen');
  await page.locator('input[name=guess]').first().check();
  await press('Zahlung schreiben');

  await amount.press('End');
  await page.getByRole('slider', { name: 'Gebühr' }).press('ArrowRight');
  await shows('.payment-draft .flow', /(alice 50 .*){3}shop 149 .*alice 0,89 /);
  await page.getByRole('slider', { name: 'Gebühr' }).press('ArrowLeft');
  await amount.fill('500');
  await shows('.payment-draft .flow', /shop 5 .*alice 44,90 /);
  await press('Signieren');

  await shows('.signature-check', /passt$/);
  await amount.press('ArrowRight');
  await shows('.signature-check', /passt nicht$/);
  await amount.press('ArrowLeft');
  await shows('.signature-check', /passt$/);
  await page.getByRole('radio', { name: 'bob' }).check();
  await shows('.signature-check', /passt nicht$/);
  await page.getByRole('radio', { name: 'shop' }).check();
  await shows('.signature-check', /passt$/);
}

describe('on the chain of the lesson', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('“Where coins come from” has a young reward refused, mines a halving and shows the limit, and “Paying” makes change, and fails to get a changed payment mined', async () => {
    const visited = await openOnPhone(browser, cluster.url(1), 11, 'de');
    const { page } = visited;
    const client = new MinichainClient(cluster.url(3));

    const source = await playThrough(visited);
    for (const sentence of MONEY_LESSON.source) expect(source.summary).toContain(sentence);
    expect(source.stages[1]).toMatch(/50 Block 1 bob/);
    expect(source.stages.at(-1)).toMatch(/50 Block 9 25 Block 10$/);
    expect(await page.locator('.supply-limit').allInnerTexts()).toEqual(['Grenze: 949,50', 'Grenze: 21.000.000']);
    expect(await client.balance('bob')).toMatchObject({ height: 10, spendableCents: 5_000 });

    await page.locator('.learn .onward .primary').click();
    await page.getByRole('heading', { name: '2 Bezahlen' }).waitFor();
    await chooseAndEdit(page);
    const paying = await playThrough(visited);
    for (const sentence of MONEY_LESSON.paying) expect(paying.summary).toContain(sentence);
    expect(paying.stages[1]).toMatch(/Dein Block, nach .* 00\w+… Abgelehnt.* bad-sig .*node-1.*node-2$/);
    expect(paying.stages[2]).toMatch(/Angenommen .*node-1.*node-2.*node-3$/);
    expect(oneLine(await page.locator('.lookups').innerText())).toMatch(
      /Guthaben 469,90 .*alice → shop −5,10 .*Guthaben 0 keine Zahlungen$/,
    );
    for (const number of [1, 2, 3]) {
      const node = new MinichainClient(cluster.url(number));
      expect(await node.ask('GET /peers/bans', {})).toMatchObject({ body: { bans: [] } });
      expect(await node.balance('eve')).toMatchObject({ spendableCents: 0, pendingCents: 0 });
    }
    const { transactions } = await client.block(15);
    expect(transactions.map(({ outputs = [] }) => outputs.map(({ amountCents }) => amountCents))).toEqual([
      [2_510],
      [500, 4_490],
    ]);

    // The second step of “Fees” has a slider below a text that fills the panel.
    await page.locator('.learn .onward .primary').click();
    await page.locator('input[name=guess]').first().check();
    await page.locator('.learn .task button.primary').click();
    await page.locator('.learn .slider').waitFor();
    expect(await hiddenControls(page)).toEqual([]);
    await page.context().close();
  });
});
