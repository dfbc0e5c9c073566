import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { forwardTo, type Forward } from './forward.js';
import { button, FORK, waitForLastNode } from './lab-controls.js';
import { HOST, openBrowserForNginx, startNginx } from './nginx.js';
import { visitForTest } from './visit-for-test.js';

const ALL = [1, 2, 3];

const nginx = needOf('nginx');

const directory = removableDirectory();
let browser: Browser;
let cluster: ClusterProcess;
let forward: Forward;

beforeAll(async () => {
  [browser, cluster] = await Promise.all([
    openBrowserForNginx(),
    ClusterProcess.start(directory.path, { miners: [3], settings: `[http]\nallowed_hosts = ["${HOST}"]` }),
  ]);
  forward = await forwardTo(cluster.url(1));
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  forward.close();
  await cluster.stop();
  directory.remove();
});

const originsOf = (urls: readonly string[]): string[] => [...new Set(urls.map((url) => new URL(url).origin))];

/** During a partition, node-1 does not know the blocks of the other side. The page must have them from there. */
async function expectForkWithBothSides(page: Page): Promise<void> {
  await waitForLastNode(page);
  await button(page, FORK).click();
  for (const n of ALL) {
    await waitFor(`node-${n} mines`, async () => (await cluster.lab(n)).mining.mode === 'always');
    // At the hash rate that the button sets, one side may find no block for a minute.
    await cluster.post(n, '/lab/mining', { hashRate: 100 });
  }
  await page.getByRole('heading', { name: 'The network is split.' }).waitFor();
  await page.locator('.box.block.side').first().waitFor();
  await button(page, 'Stop mining and heal').click();
  await page.getByText(/^All 3 nodes agree on block \d+\.$/).waitFor();
}

describe('the page through a forwarded port', () => {
  it('shows both sides of a fork, and uses no other port', async () => {
    const { page, faults, requests } = await visitForTest(browser, forward.url);
    await expectForkWithBothSides(page);
    expect(originsOf(requests)).toEqual([forward.url]);
    expect(faults).toEqual([]);
  });
});

describe.skipIf(nginx.isMissing)(`the page behind nginx, with HTTPS and a public host name${nginx.note}`, () => {
  it('shows both sides of a fork if the name is allowed', async () => {
    const url = await startNginx(cluster.url(1));
    const { page, requests } = await visitForTest(browser, url);
    await expectForkWithBothSides(page);
    expect(originsOf(requests)).toEqual([url]);
    expect(await page.locator('.lab .error').count()).toBe(0);
  });
});
