import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { NodeProcess } from '../support/node-process.js';
import { needOf } from '../support/programs.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';
import { play } from './chapters.js';
import { forwardTo, type Forward } from './forward.js';
import { button, selectNode, waitForLastNode } from './lab-controls.js';
import { HOST, openBrowserForNginx, startNginx } from './nginx.js';
import { visitForTest } from './visit-for-test.js';

const ALL = [1, 2, 3];

const nginx = needOf('nginx');

let browser: Browser;
let cluster: ClusterProcess;
let forward: Forward;

beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowserForNginx(), ClusterProcess.startTemporary({ miners: [1, 3] })]);
  forward = await forwardTo(cluster.url(1));
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  forward.close();
  await cluster.stop();
});

/** Lets each node mine while it is cut off, so that a page can learn of that block from no other node. */
async function expectAllFollowed(pages: readonly Page[]): Promise<void> {
  await cluster.post(1, '/lab/partition', { groups: ALL.map((n) => [`node-${n}`]) });
  for (const n of ALL) await cluster.connected(n, 0);
  for (const n of ALL) {
    const hash = await cluster.mine(n, 1);
    for (const page of pages) await page.locator(`.box.block [data-key="${hash}"]`).waitFor();
  }
}

describe('the page through a forwarded port', () => {
  it('plays a chapter that needs the lab', async () => {
    const { page } = await visitForTest(browser, forward.url, { path: '?learn=1' });
    expect(await play(page, 1)).toMatch(/You guessed right: every node\./);
    await page.getByRole('link', { name: 'Close' }).click();
    await cluster.lessonHasLeft();
    expect((await cluster.lab(2)).mining.hashRate).toBe(0);
  });

  it('shows that another node is down, and that it is back', async () => {
    const { page } = await visitForTest(browser, forward.url);
    const down = page.getByRole('heading', { name: 'node-3 is down.' });
    await expectAllFollowed([page]);
    await selectNode(page, 3);
    await button(page, 'Kill node-3').click();
    await down.waitFor();
    await button(page, 'Start node-3').click();
    await down.waitFor({ state: 'detached' });
    await expectAllFollowed([page]);
  });

  it('does not offer to kill the only node that it can reach, because it could not start that node again', async () => {
    const { page } = await visitForTest(browser, forward.url);
    await selectNode(page, 2);
    await button(page, 'Resume mining: node-2').waitFor();
    await button(page, 'Kill node-2').waitFor();
    await selectNode(page, 1);
    expect(await button(page, 'Kill node-1').count()).toBe(0);
    await page.goto(cluster.url(1));
    await selectNode(page, 1);
    await button(page, 'Kill node-1').waitFor();
  });

  it.each(['with', 'without'])('follows all nodes and posts in three tabs, %s shared workers', async (mode) => {
    const { page: first } = await visitForTest(browser, forward.url, {
      prepare: async (page) => {
        if (mode === 'with') return;
        await page.context().addInitScript(() => void Reflect.deleteProperty(globalThis, 'SharedWorker'));
      },
    });
    const pages = [first, await first.context().newPage(), await first.context().newPage()];
    for (const page of pages.slice(1)) await page.goto(forward.url);
    for (const page of pages) await waitForLastNode(page);
    await expectAllFollowed(pages);
    for (const [tab, page] of pages.entries()) {
      const { height } = await cluster.get<Status>(1, '/status');
      await page.locator('#entry').fill(`tab ${tab}, ${mode} shared workers`);
      await button(page, 'Post to node-1').click();
      await waitFor('the entry is mined', async () => (await cluster.get<Status>(1, '/status')).height > height);
    }
  });
});

describe.skipIf(nginx.isMissing)(`the page behind nginx, with HTTPS and a public host name${nginx.note}`, () => {
  it('names http.allowed_hosts in place of the page, until the name is allowed', async () => {
    const settings: Record<string, string> = { LAB_ENABLED: 'true', BLOCKCHAIN_DIFFICULTY: '1' };
    const node = await NodeProcess.create('node-1', temporaryDirectory(), settings);
    await node.spawn().ready();
    onTestFinished(async () => void (await node.kill('SIGKILL')));
    const url = await startNginx(node.url);
    const refusal = await browser.newPage();
    onTestFinished(() => refusal.close());
    expect((await refusal.goto(url))?.status()).toBe(421);
    await refusal.getByText('add it to http.allowed_hosts').waitFor();

    await node.kill('SIGKILL');
    settings['HTTP_ALLOWED_HOSTS'] = HOST;
    await node.spawn().ready();
    const { page } = await visitForTest(browser, url);
    await selectNode(page, 1);
    await button(page, 'Mine here: node-1').click();
    await page.getByText('node-1 is on block 1, without peers.').waitFor();
  });
});
