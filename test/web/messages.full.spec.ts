import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RecordedMessages } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, type Visit, type VisitOptions } from './browser.js';
import { allLines, arrows, details, mineEverywhere, POLL, total } from './diagram.js';
import { forwardTo, type Forward } from './forward.js';
import { button } from './lab-controls.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
let cluster: ClusterProcess;
let forward: Forward;

beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary()]);
  forward = await forwardTo(cluster.url(1));
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  forward.close();
  await cluster.stop();
});

const selected = (page: Page): Promise<string | null> => page.locator('.message[aria-selected=true]').textContent();

/** Opens the page through the forwarded port. */
const open = (options: VisitOptions = {}): Promise<Visit> =>
  visitForTest(browser, forward.url, { bypassCSP: true, ...options });

describe('the messages, through a forwarded port', () => {
  it('follow one block to both peers, and are selected with the keyboard', async () => {
    await mineEverywhere(cluster);
    const hash = await mineEverywhere(cluster);
    await mineEverywhere(cluster);
    const { page, faults, requests } = await open({ path: `#/block/${hash}` });
    await button(page, 'How did it get here?').click();
    for (const peer of ['node-2', 'node-3']) await arrows(page, `node-1 → ${peer}: new block 2`).waitFor();
    await arrows(page, '↩ accepted').nth(1).waitFor();
    expect(await arrows(page, /hello|block [13]/).count()).toBe(0);
    const topOf = (name: RegExp): Promise<number> =>
      page
        .locator('.block-page > *', { hasText: name })
        .first()
        .evaluate((panel) => panel.getBoundingClientRect().top);
    expect(await topOf(/Header: 80 bytes/), 'the header stays beside the block').toBe(await topOf(/Mined by/));

    await page.getByRole('listbox', { name: 'The messages about it' }).press('Home');
    await details(page).getByText(hash).waitFor();
    expect(await details(page).innerText()).toMatch(
      /Announces a block.*peer\.proto\s+New\w*Block.*Bitcoin.*\d+ bytes/s,
    );
    const [, receiver] = /node-1 → (node-\d)/.exec((await selected(page))!)!;
    await page.keyboard.press('ArrowDown');
    await expect.poll(() => arrows(page).nth(1).getAttribute('aria-selected'), POLL).toBe('true');
    await page.keyboard.press('ArrowUp');
    await button(page, 'Go to its response').press('Enter');
    await expect.poll(() => selected(page), POLL).toContain(`${receiver} → node-1: ↩`);
    expect(await page.locator('.message.tied').count()).toBe(2);
    expect(await page.locator('.diagram').innerText()).not.toContain('#');

    expect(await seriousFaults(page)).toEqual([]);
    expect(requests.filter((one) => !one.startsWith(`${forward.url}/`))).toEqual([]);
    expect(faults).toEqual([]);
  });

  it('hide routine traffic until asked, and stand still during a pause', async () => {
    await waitFor('a ping is recorded', async () => {
      return (await cluster.get<RecordedMessages>(1, '/lab/messages?kind=ping')).messages.length > 0;
    });
    const { page } = await open();
    await expect.poll(() => allLines(page), POLL).toContain('connected');
    expect(await allLines(page)).not.toMatch(/ping|proof that/);

    await button(page, 'Pause').click();
    const before = await total(page);
    const hash = await mineEverywhere(cluster);
    await page.locator(`[data-key="${hash}"]`).first().waitFor();
    expect(await total(page)).toBe(before);
    await button(page, 'Continue').click();
    await expect.poll(() => total(page), POLL).toBeGreaterThanOrEqual(before + 4);

    await page.getByLabel('Show all, with pings').check();
    await expect.poll(() => allLines(page), POLL).toContain('ping, my tip is block');
  });

  it('can be left while they scroll', async () => {
    await mineEverywhere(cluster);
    const { page, faults } = await open();
    await arrows(page).first().waitFor();
    // The browser reports a scroll in the next frame, even if the element has been removed by then.
    const wasShown = await page.locator('.diagram').evaluate(async (diagram) => {
      diagram.style.maxHeight = '3em';
      await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
      const reported = new Promise((resolve) => diagram.addEventListener('scroll', () => resolve(diagram.isConnected)));
      diagram.scrollTop = diagram.scrollTop === 0 ? diagram.scrollHeight : 0;
      location.hash = '#/block/1';
      dispatchEvent(new HashChangeEvent('hashchange'));
      return reported;
    });
    expect(wasShown).toBe(false);
    await page.locator('.block-page').waitFor();
    expect(faults).toEqual([]);
  });

  it('show a hostile entry as text', async () => {
    const { page, faults } = await open();
    await cluster.post(2, '/blocks', { data: '<img src=x>\u202E<b>bold</b>' });
    await arrows(page, /node-2 → node-3: new entry “<img src=x>/).click();
    await details(page).locator('dd', { hasText: '<b>bold</b>' }).waitFor();
    expect(await page.locator('.messages img, .messages bdi b').count()).toBe(0);
    expect(await page.locator('.messages').textContent()).not.toContain('\u202E');
    expect(faults).toEqual([]);
  });

  it('show that both receivers refuse a cheat, and ban its sender', async () => {
    const { page, faults } = await open();
    await button(page, 'Cheat').click();
    await page.getByLabel('A forged signature').check();
    await button(page, 'Send it from node-3').click();
    for (const receiver of ['node-1', 'node-2']) {
      expect(await page.locator('.verdicts li', { hasText: receiver }).innerText()).toMatch(
        /refused it.*bad-sig.*src\/consensus\/signed-entry\.ts.*100 penalty points: node-3 is banned/s,
      );
      await arrows(page, `node-3 → ${receiver}: new block`).last().waitFor();
      await arrows(page, `${receiver} → node-3: ↩ refused`).last().waitFor();
    }
    await expect.poll(() => allLines(page), POLL).toContain('goodbye: banned: bad-sig');
    const { y, height } = (await page.locator('.verdicts ul').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(page.viewportSize()!.height);
    expect(await seriousFaults(page)).toEqual([]);

    await cluster.connected(3, 0);
    await button(page, 'Heal and lift the bans').click();
    await cluster.connected(3, 2);
    expect(faults).toEqual([]);
  });
});
