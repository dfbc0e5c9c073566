import type { AddressInfo, Server } from 'node:net';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { RecordedMessages } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit, type Visit } from './browser.js';
import { forwardTo } from './forward.js';

const ALL = [1, 2, 3];
const POLL = { timeout: 20_000 };

let browser: Browser;
let cluster: ClusterProcess;
let forward: Server;
let url: string;

beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary()]);
  forward = await forwardTo(Number(new URL(cluster.url(1)).port));
  url = `http://127.0.0.1:${(forward.address() as AddressInfo).port}`;
});
beforeEach(async () => {
  await cluster.post(1, '/lab/reset');
  for (const n of ALL) await cluster.connected(n, 2);
});
afterAll(async () => {
  await browser.close();
  forward.close();
  await cluster.stop();
});

const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
const arrows = (page: Page, text: string | RegExp = ''): Locator =>
  page.locator('.diagram .message', { hasText: text });
const details = (page: Page): Locator => page.getByRole('region', { name: 'The selected message' });
const total = async (page: Page): Promise<number> => Number(await arrows(page).first().getAttribute('aria-setsize'));
const selected = (page: Page): Promise<string | null> => page.locator('.message[aria-selected=true]').textContent();

/** Opens the page at `path` through the forwarded port, and presses a button. */
async function open(name: string, path = ''): Promise<Visit> {
  const visited = await visit(browser, { url }, { path, bypassCSP: true });
  onTestFinished(() => visited.page.context().close());
  await button(visited.page, name).click();
  return visited;
}

async function mineEverywhere(): Promise<string> {
  const hash = await cluster.mine(1, 1);
  await cluster.agree(hash, ...ALL);
  return hash;
}

/** Scrolls through the diagram, which draws only the rows near its view, and returns a line per message. */
function allLines(page: Page): Promise<string> {
  return page.locator('.diagram').evaluate(async (diagram) => {
    const lines: string[] = [];
    for (let top = 0; top < diagram.scrollHeight; top += diagram.clientHeight) {
      diagram.scrollTop = top;
      await new Promise(requestAnimationFrame);
      for (const one of diagram.querySelectorAll('.message')) lines[Number(one.ariaPosInSet)] = one.textContent;
    }
    return lines.join('\n');
  });
}

/** Counts the arrows that end between two columns, as those do that have not arrived. */
function unfinishedArrows(page: Page): Promise<number> {
  return page.locator('.diagram line').evaluateAll((lines) => {
    const columns = new Set(lines.filter((line) => line.matches('.life')).map((line) => line.getAttribute('x2')));
    return lines.filter((line) => !columns.has(line.getAttribute('x2'))).length;
  });
}

describe('the messages, through a forwarded port', () => {
  it('follow one block to both peers, and are selected with the keyboard', async () => {
    await mineEverywhere();
    const hash = await mineEverywhere();
    await mineEverywhere();
    const { page, faults, requests } = await open('How did it get here?', `#/block/${hash}`);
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

    expect(await seriousFaults(page)).toEqual([]);
    expect(requests.filter((one) => !one.startsWith(`${url}/`))).toEqual([]);
    expect(faults).toEqual([]);
  });

  it('hide routine traffic until asked, and stand still during a pause', async () => {
    await waitFor('a ping is recorded', async () => {
      return (await cluster.get<RecordedMessages>(1, '/lab/messages?kind=ping')).messages.length > 0;
    });
    const { page } = await open('Messages');
    await expect.poll(() => allLines(page), POLL).toContain('hello');
    expect(await allLines(page)).not.toContain('ping');

    await button(page, 'Pause').click();
    const before = await total(page);
    const hash = await mineEverywhere();
    await page.locator(`.box.block [data-key="${hash}"]`).waitFor();
    expect(await total(page)).toBe(before);
    await button(page, 'Continue').click();
    await expect.poll(() => total(page), POLL).toBeGreaterThanOrEqual(before + 4);

    await page.getByLabel('Show pings and other routine').check();
    await expect.poll(() => allLines(page), POLL).toContain('ping, my tip is block');
  });

  it('appear although the first reads were lost', async () => {
    const { page } = await open('Cheat');
    const lost = new Set<string>();
    await page.route('**/lab/messages?*', (route) => {
      const { pathname } = new URL(route.request().url());
      if (lost.has(pathname)) return route.continue();
      lost.add(pathname);
      return route.abort();
    });
    await button(page, 'Messages').click();
    await arrows(page).first().waitFor(POLL);
    expect(lost.size).toBeGreaterThan(0);
  });

  it('show a hostile entry as text', async () => {
    const { page, faults } = await open('Messages');
    await cluster.post(2, '/blocks', { data: '<img src=x>\u202E<b>bold</b>' });
    await arrows(page, /node-2 → node-3: new entry “<img src=x>/).click();
    await details(page).locator('dd', { hasText: '<b>bold</b>' }).waitFor();
    expect(await page.locator('.messages img, .messages bdi b').count()).toBe(0);
    expect(await page.locator('.messages').textContent()).not.toContain('\u202E');
    expect(faults).toEqual([]);
  });

  it("show a late joiner's handshake and sync afterwards", async () => {
    const earlier = await mineEverywhere();
    expect(await cluster.command(1, 'lab', 'stop', 'node-3')).toMatchObject({ code: 0 });
    const tip = await cluster.mine(1, 3);
    expect(await cluster.command(1, 'lab', 'start', 'node-3')).toMatchObject({ code: 0 });
    await cluster.agree(tip, ...ALL);
    const { page } = await open('Messages');
    const story = [
      'session closed',
      'node-3 → node-\\d: hello',
      'node-3 → node-\\d: proof',
      'node-3 → node-\\d: which headers follow block \\d+\\?',
      '→ node-3: ↩ 3 headers',
      'node-3 → node-\\d: send me \\d block',
      '→ node-3: ↩ \\d block',
    ];
    await expect.poll(() => allLines(page), POLL).toMatch(new RegExp(story.join('.*'), 's'));

    // node-3 has forgotten what it received before its restart, but those messages did arrive.
    await page.goto(`${url}/#/block/${earlier}`);
    await button(page, 'How did it get here?').click();
    await arrows(page, '→ node-3: new block').first().waitFor();
    expect(await unfinishedArrows(page)).toBe(0);
  });

  it('show that both receivers refuse a cheat, and do not pass it on', async () => {
    const { page, faults } = await open('Cheat');
    await page.getByLabel('A forged signature').check();
    await button(page, 'Send it from node-3').click();
    for (const receiver of ['node-1', 'node-2']) {
      expect(await page.locator('.verdicts li', { hasText: receiver }).innerText()).toMatch(
        /refused it.*bad-sig.*src\/consensus\/signed-entry\.ts.*100 penalty points: node-3 is banned/s,
      );
      await arrows(page, `node-3 → ${receiver}: new block`).waitFor();
      await arrows(page, `${receiver} → node-3: ↩ refused`).waitFor();
    }
    expect(await arrows(page).count()).toBe(4);
    const { y, height } = (await page.locator('.verdicts ul').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(page.viewportSize()!.height);
    expect(await seriousFaults(page)).toEqual([]);

    await cluster.connected(3, 0);
    await button(page, 'Heal and lift the bans').click();
    await cluster.connected(3, 2);
    expect(faults).toEqual([]);
  });

  it('say what they have skipped in a flood, and draw only the rows near the view', async () => {
    const { page } = await open('Messages');
    let posted = 0;
    await waitFor('the view says what it has skipped', async () => {
      await Promise.all(ALL.map((n) => cluster.post(n, '/blocks', { data: `flood ${posted++}` })));
      return page.getByText(/Skipped [\d,]+ messages? of node-\d/).isVisible();
    });
    await button(page, 'Pause').click();
    expect(await total(page)).toBeGreaterThanOrEqual(400);
    expect(await arrows(page).count()).toBeLessThan(100);
    await page.getByRole('listbox', { name: 'Messages between the nodes' }).press('Home');
    await page.locator('.message[aria-posinset="2"]').waitFor();
  });
});
