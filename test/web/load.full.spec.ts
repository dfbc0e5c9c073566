import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit, type Visit } from './browser.js';
import { setHidden } from './hide.js';

/** What the page has done so far. */
interface Work {
  /** The events that the hub has passed to the tab. */
  events: number;
  /** The tasks that have changed the document. */
  redraws: number;
  /** Whether the tab's last message to the hub has named a node. */
  isFollowing: boolean;
}

declare const work: Work;

function countWork(): void {
  const counted: Work = { events: 0, redraws: 0, isFollowing: false };
  Object.assign(globalThis, { work: counted });
  const everything = { subtree: true, childList: true, attributes: true, characterData: true };
  new MutationObserver(() => counted.redraws++).observe(document, everything);
  globalThis.SharedWorker = class extends SharedWorker {
    constructor(url: string | URL, options?: string | WorkerOptions) {
      super(url, options);
      const post = this.port.postMessage.bind(this.port);
      this.port.postMessage = (message: { readonly sources?: readonly unknown[] }): void => {
        counted.isFollowing = (message.sources?.length ?? 0) > 0;
        post(message);
      };
      this.port.addEventListener('message', ({ data }: MessageEvent<{ readonly kind: string }>) => {
        if (data.kind === 'event') counted.events++;
      });
    }
  };
}

const workOf = (page: Page): Promise<Work> => page.evaluate(() => work);

describe('the page of a busy node', () => {
  const directory = removableDirectory();
  let browser: Browser;
  let node: NodeProcess;
  let posted = 0;
  beforeAll(async () => {
    const settings = { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };
    [browser, node] = await Promise.all([openBrowser(), NodeProcess.create('node-1', directory.path, settings)]);
    await node.spawn().ready();
  });
  afterAll(async () => {
    await browser.close();
    await node.kill('SIGKILL');
    directory.remove();
  });

  /** Posts in sequence, so that each entry has an event of its own. */
  async function post(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await node.submit(`entry ${posted++}`);
  }

  async function showsNode(page: Page): Promise<void> {
    const { height, mempool } = await node.get<Status>('/status');
    await page.getByRole('heading', { name: new RegExp(`^node-1 is on block ${height}\\b`) }).waitFor();
    await page
      .locator('.mempool .figure')
      .getByText(mempool.transactions.toLocaleString('en'), { exact: true })
      .waitFor();
  }

  /** Opens the page with a clock that the test can stop and advance. */
  async function open(): Promise<Visit> {
    await node.post('/mine', {});
    const visited = await visit(browser, node, {
      prepare: async (page) => {
        await page.clock.install();
        await page.addInitScript(countWork);
      },
    });
    onTestFinished(() => visited.page.context().close());
    await visited.page.getByRole('heading', { name: /^node-1 is on block/ }).waitFor();
    await visited.page.locator('.pace .faint').waitFor({ state: 'attached' });
    return visited;
  }

  async function stopClock(page: Page): Promise<void> {
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 20_000);
  }

  const hasEvents = (page: Page, count: number): Promise<unknown> =>
    waitFor(`the tab has ${count} events`, async () => (await workOf(page)).events >= count);

  it('needs few requests and redraws for many entries', async () => {
    const { page, requests, faults } = await open();
    await stopClock(page);
    requests.length = 0;
    const before = await workOf(page);
    for (let round = 1; round <= 10; round++) {
      await post(15);
      await hasEvents(page, before.events + 15 * round);
      await page.clock.runFor(150);
    }
    await page.clock.resume();
    await showsNode(page);
    expect(requests.filter((url) => /\/(mempool|transactions)\b/.test(url)).length).toBeLessThan(20);
    expect((await workOf(page)).redraws - before.redraws).toBeLessThan(30);
    expect(faults).toEqual([]);
  });

  it('draws and requests nothing in a hidden tab, and skips to the present when it is shown', async () => {
    const { page, requests } = await open();
    await setHidden(page, true);
    await stopClock(page);
    requests.length = 0;
    const before = await workOf(page);
    for (let block = 0; block < 10; block++) await node.post('/mine', {});
    await post(3);
    await hasEvents(page, before.events + 23);
    await page.clock.runFor(60_000);
    expect((await workOf(page)).redraws).toBe(before.redraws);
    expect(requests).toEqual([]);

    // The clock stands still, so the page cannot show the blocks one after the other.
    await setHidden(page, false);
    const { height } = await node.get<Status>('/status');
    await page.getByRole('heading', { name: new RegExp(`^node-1 is on block ${height}\\b`) }).waitFor();
    await page.clock.resume();
    await showsNode(page);
  });

  it('leaves the stream when a hidden tab has missed much, and joins it again when it is shown', async () => {
    const { page, faults } = await open();
    await setHidden(page, true);
    await waitFor('the tab leaves the stream', async () => {
      await node.post('/mine', { blocks: 50 });
      return !(await workOf(page)).isFollowing;
    });
    await node.post('/mine', { blocks: 2 });
    await post(5);
    await setHidden(page, false);
    await showsNode(page);
    await node.post('/mine', {});
    await showsNode(page);
    expect(faults).toEqual([]);
  });

  it('does not pile up requests for a response that is slower than the blocks', async () => {
    const { page, requests } = await open();
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    await page.route('**/chain/pace*', async (route) => {
      await released;
      await route.continue();
    });
    requests.length = 0;
    for (let block = 0; block < 4; block++) {
      await node.post('/mine', {});
      await showsNode(page);
    }
    expect(requests.filter((url) => url.includes('/chain/pace'))).toHaveLength(2);
    release();
    const { height } = await node.get<Status>('/status');
    await page.locator('.pace figcaption').getByText(`block ${height}`, { exact: true }).waitFor({ state: 'attached' });
  });
});
