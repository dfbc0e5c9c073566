import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit, type Visit } from './browser.js';
import { play } from './chapters.js';
import { BROKEN_TEXT, MONEY_LESSON } from './summaries.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const PHONE = { width: 390, height: 844 };

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

function openOnPhone(url: string, chapter: number, locale = 'en'): Promise<Visit> {
  return visit(browser, { url }, { bypassCSP: true, locale, path: `?learn=${chapter}`, viewport: PHONE });
}

/** Scrolls to the question, and reports whether it and everything on the stage are wholly in view. */
function isAllInView(page: Page): Promise<boolean> {
  return page.locator('.learn fieldset:has([name=guess])').evaluate((question) => {
    scrollTo(0, 0);
    question.scrollIntoView({ block: 'nearest' });
    const sheet = document.querySelector('.learn')!.getBoundingClientRect();
    const asked = question.getBoundingClientRect();
    const shown = [...document.querySelectorAll('.subject > *')]
      .map((part) => part.getBoundingClientRect())
      .filter(({ height }) => height > 0);
    const isSubjectInView = shown.every(
      ({ top, right, bottom }) => top >= 0 && right <= innerWidth && bottom <= sheet.top,
    );
    return shown.length > 0 && isSubjectInView && asked.top >= sheet.top && asked.bottom <= innerHeight + 1;
  });
}

/** Plays the chapter, and returns its summary and what the stage said at each question. */
async function playThrough({ page, faults }: Visit): Promise<{ summary: string; stages: string[] }> {
  const stages: string[] = [];
  const summary = await play(page, 1, async () => {
    await expect.poll(() => isAllInView(page), { timeout: 20_000 }).toBe(true);
    stages.push(oneLine(await page.locator('.subject').innerText()));
  });
  expect([summary, ...stages].join(' ')).not.toMatch(BROKEN_TEXT);
  expect(await seriousFaults(page)).toEqual([]);
  // The browser logs each payment that a node refuses.
  expect(faults.filter((fault) => !/status of (409|422)/.test(fault))).toEqual([]);
  return { summary, stages };
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}

describe('on the chain of the lesson', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('“Where coins come from” has a young reward refused, mines a halving and shows the limit, and “Paying” makes change and fails to steal', async () => {
    const visited = await openOnPhone(cluster.url(1), 11, 'de');
    const { page } = visited;
    const client = new MinichainClient(cluster.url(3));

    const source = await playThrough(visited);
    for (const sentence of MONEY_LESSON.source) expect(source.summary).toContain(sentence);
    expect(source.stages.at(-1)).toMatch(/50 Block 9 25 Block 10$/);
    expect(await page.locator('.supply-limit').allInnerTexts()).toEqual(['Grenze: 949.50', 'Grenze: 21.000.000']);
    expect(await client.balance('bob')).toMatchObject({ height: 10, spendableCents: 5_000 });

    await page.locator('.learn .onward .primary').click();
    await page.getByRole('heading', { name: '2 Bezahlen' }).waitFor();
    const paying = await playThrough(visited);
    for (const sentence of MONEY_LESSON.paying) expect(paying.summary).toContain(sentence);
    expect((await page.locator('.attempts .answer').allInnerTexts()).map(oneLine)).toEqual([
      expect.stringMatching(/^Abgelehnt.* bad-txns-inputs-owner .*node-1.*node-2.*node-3$/),
      expect.stringMatching(/^Abgelehnt.* bad-sig .*node-1.*node-2.*node-3$/),
      expect.stringMatching(/^Angenommen .*node-1.*node-2.*node-3$/),
    ]);
    // The reader has paid bob, and has taken that output back.
    expect(await client.balance('bob')).toMatchObject({ spendableCents: 5_000, pendingCents: 0 });
    const { transactions } = await client.block(16);
    expect(transactions.map(({ outputs = [] }) => outputs.map(({ amountCents }) => amountCents))).toEqual([
      [2_510],
      [500, 1_990],
    ]);
    await page.context().close();
  });
});

describe('on a network with a small reward, a distant halving and no wait for rewards', () => {
  let network: ThreeNodes;
  beforeAll(async () => {
    const all = { COINS_ENABLED: 'true', COINS_REWARD: '1', COINS_MATURITY: '1' };
    network = await startThreeNodes({ all, labs: [1, 2, 3] });
  });
  afterAll(() => network.stop());

  it('“Where coins come from” says so, and shows the schedule', async () => {
    const visited = await openOnPhone(network.nodes[0].url, 11);
    const { summary, stages } = await playThrough(visited);
    expect(summary).toContain('a reward can be spent in the very next block');
    expect(summary).toContain('The next halving, at block 210, is too far away');
    expect(stages.at(-1)).toContain('1 Block 1 0.50 Block 210 0.25 Block 420');
    await visited.page.context().close();
  });

  it('“Paying” scales the payment to the reward', async () => {
    const visited = await openOnPhone(network.nodes[0].url, 12);
    const { summary } = await playThrough(visited);
    expect(summary).toContain('Your 1 became 0.10 for bob and 0.89 for you. The fee of 0.01');
    await visited.page.context().close();
  });
});
