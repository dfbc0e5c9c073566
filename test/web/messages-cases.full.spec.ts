import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RecordedMessage, RecordedMessages } from '../../src/client/answers.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, type Visit, type VisitOptions } from './browser.js';
import { allLines, arrows, details, mineEverywhere, POLL, rows, total } from './diagram.js';
import { forwardTo, type Forward } from './forward.js';
import { setHidden } from './hide.js';
import { button } from './lab-controls.js';
import { visitForTest } from './visit-for-test.js';

const ALL = [1, 2, 3];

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

/** Opens the page through the forwarded port. */
const open = (options: VisitOptions = {}): Promise<Visit> =>
  visitForTest(browser, forward.url, { bypassCSP: true, ...options });

/** Waits until node 1 has recorded some more pings, which takes longer than a read of the page. */
async function somePings(): Promise<void> {
  const { cursor } = await cluster.get<RecordedMessages>(1, '/lab/messages?limit=1');
  await waitFor('more pings are recorded', async () => {
    return (await cluster.get<RecordedMessages>(1, `/lab/messages?kind=ping&after=${cursor}`)).messages.length >= 8;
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
  it('fold a reconnection into a row that opens with the mouse and with the keyboard', async () => {
    await cluster.command(1, 'lab', 'cut', 'node-3');
    await cluster.command(1, 'lab', 'heal');
    await cluster.connected(3, 2);
    const { page, faults } = await open();
    const folded = page.locator('.diagram .fold', { hasText: 'connected' }).last();
    const greetings = arrows(page, 'proof that I own my key');
    await folded.click();
    await greetings.first().waitFor();
    expect(await seriousFaults(page)).toEqual([]);
    await folded.click();
    await expect.poll(() => greetings.count(), POLL).toBe(0);

    await page.keyboard.press('End');
    await waitFor('the fold is selected', async () => {
      if ((await folded.getAttribute('aria-selected')) === 'true') return true;
      await page.keyboard.press('ArrowUp');
      return false;
    });
    await page.keyboard.press('Enter');
    await greetings.first().waitFor();
    await page.keyboard.press('ArrowDown');
    await details(page).getByText('Opens a session').waitFor();
    await button(page, 'Close the details').click();
    await details(page).waitFor({ state: 'detached' });
    expect(faults).toEqual([]);
  });

  it('are not fetched while nothing happens, or while the tab is hidden', async () => {
    const { page, requests } = await open();
    const reads = (): number => requests.filter((one) => one.includes('/lab/messages')).length;

    await rows(page).first().waitFor();
    await waitFor('pings pass without a read', async () => {
      const before = reads();
      await somePings();
      return reads() === before;
    });

    await setHidden(page, true);
    const before = reads();
    await cluster.post(1, '/blocks', { data: 'while hidden' });
    await somePings();
    expect(reads()).toBe(before);
    await setHidden(page, false);
    await arrows(page, 'while hidden').first().waitFor();
  });

  it('keep twelve nodes legible in a small section, with the newest row and the details in view', async () => {
    const messages = Array.from({ length: 33 }, (_, i): RecordedMessage => {
      const ends = { from: 'node-1', to: `node-${2 + (i % 11)}`, end: 'sent', session: `s${i % 11}` } as const;
      const content = { kind: 'newBlock', bytes: 80, facts: { height: i }, fields: {} } as const;
      return { id: `m${i}`, atMs: i, role: 'notification', exchange: null, ...ends, ...content };
    });
    const record: RecordedMessages = {
      nodeId: 'node-1',
      cursor: 'c',
      startedMs: 0,
      nowMs: Date.now(),
      skipped: 0,
      messages,
    };
    const prepare = (one: Page): Promise<unknown> =>
      one.route('**/lab/messages?*', (route) => {
        const isHome = route.request().url().startsWith(`${forward.url}/lab/messages`);
        return route.fulfill({ json: isHome ? record : { ...record, messages: [] } });
      });
    const { page } = await open({ prepare });
    await page.addStyleTag({ content: '.panels .stage-messages { width: 400px; height: 300px }' });
    const newest = arrows(page, 'new block 32');
    const isInside = async (inner: Locator, outer: string): Promise<boolean> => {
      const [a, b] = [(await inner.boundingBox())!, (await page.locator(outer).boundingBox())!];
      return a.x >= b.x && a.y >= b.y && a.x + a.width <= b.x + b.width + 1 && a.y + a.height <= b.y + b.height + 1;
    };
    await expect.poll(() => isInside(newest, '.diagram'), POLL).toBe(true);
    const heads = await page
      .locator('.diagram .heads .node-name')
      .evaluateAll((names) => names.map((name) => name.getBoundingClientRect().toJSON() as DOMRect));
    expect(heads).toHaveLength(12);
    expect(heads.filter(({ left }, i) => left < (heads[i - 1]?.right ?? 0))).toEqual([]);
    const label = (await newest.locator('.label').boundingBox())!;
    expect(label.x, 'labels are beside the arrows').toBeGreaterThan(heads.at(-1)!.right);

    await newest.click();
    expect(await isInside(details(page), '.stage-messages')).toBe(true);
    await expect.poll(() => isInside(newest, '.diagram'), POLL).toBe(true);
  });

  it('that have not arrived do not end at the node between the sender and the receiver', async () => {
    const ends = { from: 'node-1', to: 'node-3', end: 'sent', session: 's' } as const;
    const content = { kind: 'newBlock', bytes: 80, facts: { height: 7 }, fields: {} } as const;
    const sent: RecordedMessage = { id: 'm', atMs: 1, role: 'notification', exchange: null, ...ends, ...content };
    const prepare = (one: Page): Promise<unknown> =>
      one.route('**/lab/messages?*', (route) => {
        const nodeId = /via\/(node-\d)/.exec(route.request().url())?.[1] ?? 'node-1';
        const messages = nodeId === 'node-1' ? [sent] : [];
        return route.fulfill({ json: { nodeId, cursor: 'c', startedMs: 0, skipped: 0, messages } });
      });
    const { page } = await open({ prepare });
    await expect.poll(() => page.locator('.diagram line.life').count(), POLL).toBe(3);
    await expect.poll(() => unfinishedArrows(page), POLL).toBe(1);
  });

  it('appear although the first reads were lost', async () => {
    const lost = new Set<string>();
    const prepare = (page: Page): Promise<unknown> =>
      page.route('**/lab/messages?*', (route) => {
        const { pathname } = new URL(route.request().url());
        if (lost.has(pathname)) return route.continue();
        lost.add(pathname);
        return route.abort();
      });
    const { page } = await open({ prepare });
    await rows(page).first().waitFor(POLL);
    expect(lost.size).toBeGreaterThan(0);
  });

  it("show a late joiner's handshake and sync afterwards", async () => {
    const earlier = await mineEverywhere(cluster);
    expect(await cluster.command(1, 'lab', 'stop', 'node-3')).toMatchObject({ code: 0 });
    const tip = await cluster.mine(1, 3);
    expect(await cluster.command(1, 'lab', 'start', 'node-3')).toMatchObject({ code: 0 });
    await cluster.agree(tip, ...ALL);
    const { page } = await open();
    const story = [
      'session closed',
      '▸ node-\\d connected to',
      'node-3 → node-\\d: which headers follow block \\d+\\?',
      '→ node-3: ↩ 3 headers',
      'node-3 → node-\\d: send me \\d block',
      '→ node-3: ↩ \\d block',
    ];
    await expect.poll(() => allLines(page), POLL).toMatch(new RegExp(story.join('.*'), 's'));

    // node-3 has forgotten what it received before its restart, but those messages did arrive.
    await page.goto(`${forward.url}/#/block/${earlier}`);
    await button(page, 'How did it get here?').click();
    await arrows(page, '→ node-3: new block').first().waitFor();
    expect(await unfinishedArrows(page)).toBe(0);
  });

  it('keep a block in a flood of entries, say what they have skipped, and draw only the rows near the view', async () => {
    for (const n of ALL) await cluster.post(n, '/lab/mining', { mode: 'off' });
    const { page } = await open();
    await mineEverywhere(cluster);
    const { length } = await cluster.get<Status>(1, '/status');
    let posted = 0;
    await waitFor('more messages were skipped than the page keeps', async () => {
      await Promise.all(ALL.map((n) => cluster.post(n, '/blocks', { data: `flood ${posted++}` })));
      const [, skipped = ''] =
        /Skipped ([\d,]+)/.exec((await page.locator('.diagram .missing').textContent()) ?? '') ?? [];
      return Number(skipped.replaceAll(',', '')) > 400;
    });
    await button(page, 'Pause').click();
    expect(await allLines(page)).toMatch(new RegExp(`new block ${length - 1}\\b.*▸ new entries spread`, 's'));

    await page.getByLabel('Show all, with pings').check();
    await expect.poll(() => total(page), POLL).toBeGreaterThanOrEqual(200);
    expect(await rows(page).count()).toBeLessThan(100);
    await page.getByRole('listbox', { name: 'Messages between the nodes' }).press('Home');
    await page.locator('.message[aria-posinset="2"]').waitFor();
  });
});
