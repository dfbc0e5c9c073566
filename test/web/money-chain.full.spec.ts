import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { chapterAt, LESSONS, minutesOf } from '../../src/playground/learn/lessons.js';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { LESSON_HEADER } from '../../src/common/lesson-headers.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { openBrowser, type VisitOptions } from './browser.js';
import { changeChainUnder } from './chain-change.js';
import { begins, link, startOnOwnChain, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const open = async (url: string, options: VisitOptions): Promise<Page> =>
  (await visitForTest(browser, url, { reducedMotion: 'reduce', ...options })).page;

describe('the lesson about money in a cluster', () => {
  let chain: OwnChain;
  beforeAll(async () => {
    chain = await startOnOwnChain();
  });
  settleAfterEach(() => chain.cluster);
  afterAll(() => chain.stop());

  it("keeps one chain for its chapters, replaces it before the rewards end, and returns to the reader's", async () => {
    const { cluster, own, status, folders, waitUntilBack } = chain;
    const page = await open(cluster.url(1), { path: '?learn=2' });
    await link(page, 'Money').click();
    await page.getByText('They return to your chain when you leave the lesson.').waitFor();
    await begins(page, 1);
    expect(await page.locator('.learn nav li').allInnerTexts()).toEqual(
      chapterAt('money').lesson.chapters.map((_, i) => String(i + 1)),
    );
    const rules = { rewardCents: 5_000, halvingInterval: 10, maturity: 3 };
    expect(await cluster.get(3, '/network')).toMatchObject({ coins: rules });
    expect(await page.locator('.chain-notice').count()).toBe(0);
    const first = await status();
    const tip = await cluster.mine(1, 12);

    await link(page, /^Chapter 2:/).click();
    await begins(page, 2);
    expect(new URL(page.url()).search).toBe('?learn=money/paying');
    expect(await status()).toMatchObject({ network: first.network, tip });

    await cluster.mine(1, 60);
    await link(page, /^Chapter 1:/).click();
    await page.getByText('This chapter needs a fresh chain').waitFor();
    await begins(page, 1);
    const second = await status();
    expect(second.height).toBe(0);
    expect(folders()).toEqual([own.network, second.network]);

    await link(page, 'Close').click();
    await page.getByText(`The nodes are going back to your chain “${own.network}”`).waitFor();
    await waitUntilBack();
    await page.locator('.chain-notice').waitFor({ state: 'detached' });
    await page.getByText('All 3 nodes agree on block 2.').waitFor();
  });

  it('leads to free play, notices when the shop is cheated, and keeps the way back', async () => {
    const { cluster, waitUntilBack } = chain;
    const page = await open(cluster.url(1), {});
    const note = page.locator('.sandbox');
    const other = await open(cluster.url(2), {});
    await page.getByRole('button', { name: 'Play with coins' }).dblclick();
    await page.getByRole('heading', { name: 'The nodes are restarting on another chain.' }).waitFor();
    await note.getByText('Challenge: cheat the shop').waitFor({ timeout: 90_000 });
    await other.getByRole('button', { name: 'Back to my chain' }).waitFor();
    await other.close();
    const split = async (): Promise<void> => {
      await cluster.agree(await cluster.mine(1, 1), 1, 2, 3);
      await cluster.post(1, '/lab/partition', { groups: [['node-1', 'node-2'], ['node-3']] });
    };
    // Without the header of the page's form, the payment would take the chain away from the sandbox.
    const pay = async (node: number, from: string, to: string, amountCents: number): Promise<void> => {
      const client = new MinichainClient(cluster.url(node), {
        fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, [LESSON_HEADER]: '1' } }),
      });
      const { id } = await client.pay({ from, to, amountCents });
      // Only node 1 mines by itself.
      if (node !== 1) await client.mine(1);
      await client.waitFor(id);
    };
    const winAt = async (node: number): Promise<void> => {
      const tip = await cluster.mine(node, 3);
      await cluster.post(1, '/lab/heal', {});
      await cluster.agree(tip, 1, 2, 3);
    };

    await split();
    await pay(1, 'bob', 'shop', 700);
    await pay(3, 'bob', 'carol', 700);
    await winAt(1);
    await note.getByText('Not this time: bob → shop 7').waitFor();

    await split();
    await page.locator('.pay-form [name=to]').fill('shop');
    await page.getByRole('button', { name: 'Pay via node-1' }).click();
    await note.getByText('alice → shop 5 is confirmed only at node-1 and node-2').waitFor();
    await pay(3, 'alice', 'bob', 500);
    expect(await note.locator('h2').innerText()).toBe('Challenge: cheat the shop');
    await winAt(3);
    await note.getByText('You cheated the shop out of 5').waitFor();

    await page.reload();
    await note.getByText(/alice → shop 5 was confirmed in block \d+.*alice → bob 5/).waitFor();
    await note.getByRole('button', { name: 'Start again' }).click();
    await note.getByText('Challenge: cheat the shop').waitFor();
    await note.getByText('First cut off a node.').waitFor();
    await page.getByText('Payments will be deleted with this practice chain.').waitFor();
    const entry = page.locator('.composer');
    expect(await entry.textContent()).toContain('It will be deleted with this practice chain.');

    // The node refuses a payment just before the page learns of the next chain, which has no form for payments.
    await page.route('**/payments', (route) =>
      route.fulfill({ status: 412, contentType: 'application/problem+json', json: { code: 'other-chain' } }),
    );
    await page.getByRole('button', { name: 'Pay via node-1' }).click();
    await page.locator('.pay-result', { hasText: 'The nodes now run another chain' }).waitFor();
    await page.getByRole('button', { name: 'Back to my chain' }).dblclick();
    await waitUntilBack();
    await note.waitFor({ state: 'detached' });
    await entry.getByText('Your last request failed.').waitFor();
    await entry.getByText('Nobody can delete it.').waitFor();
  });

  it("asks before it deletes the sandbox's chain, and so does chapter 10, which returns on Close", async () => {
    const { cluster, own, status, folders, waitUntilBack } = chain;
    const withSandbox = folders();
    const page = await open(cluster.url(1), { path: '?learn=money' });
    const warning = page.getByText('The chain of “Play with coins” will be deleted');
    await warning.waitFor();
    await link(page, 'Blocks').click();
    await link(page, /^Chapter 10:/).click();
    await page.getByRole('heading', { name: /^10 / }).waitFor();
    await warning.waitFor();
    expect(folders()).toEqual(withSandbox);

    await begins(page, 10);
    await page.locator('.learn').getByRole('button', { name: 'New chain' }).click();
    await page.locator('.learn .task').getByText('Each dot').waitFor({ timeout: 90_000 });
    expect((await status()).network).not.toBe(own.network);
    const other = await open(cluster.url(2), {});
    await other.getByText(`Your chain “${own.network}” is kept.`).waitFor();
    await other.close();
    await link(page, 'Close').click();
    await waitUntilBack();
  });

  it('stops when a second tab changes the chain, and begins again on a chain of its own', async () => {
    const page = await changeChainUnder(browser, chain, 'money/paying');
    await page.getByRole('button', { name: 'Begin this chapter again' }).click();
    await begins(page, 2);
    expect((await chain.status()).network).not.toBe(chain.own.network);

    await link(page, 'Close').click();
    // While the lesson's chain with coins is shown, the form for payments takes the place of the one for entries.
    await page.getByText('Wait a moment: the nodes are changing chains.').filter({ visible: true }).first().waitFor();
    await chain.waitUntilBack();
  });

  it('has its part in the lesson sheet, with a question for each chapter', async () => {
    const page = await open(chain.cluster.url(1), { path: '?sheet' });
    await page.getByText(`${minutesOf(chapterAt('money').lesson)} minutes, after chapter 8.`).waitFor();
    const rows = await page.locator('h2:has-text("Money") ~ section').allInnerTexts();
    // The later lessons' chapters follow.
    const numbers = LESSONS.slice(1).flatMap(({ chapters }) =>
      chapters.flatMap(({ minutes }, i) => (minutes ? i + 1 : [])),
    );
    expect(rows).toEqual(numbers.map((n): unknown => expect.stringMatching(String.raw`${n}\. [A-Z][^?]+\?\s+\w`)));
  });
});
