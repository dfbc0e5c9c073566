import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import type { NodeProcess } from '../support/node-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { blockNames, openBrowser, visit, type Visit } from './browser.js';
import { button, curlCommands, FORK, hoverOverKill, selectNode, station } from './lab-controls.js';
import { startThreeNodes } from './three-nodes.js';

const ALL = [1, 2, 3];
const TOKEN = 'correct-horse';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const mempoolOf = async (node: NodeProcess): Promise<number> =>
  (await node.get<Status>('/status')).mempool.transactions;

describe('the lab of a cluster', () => {
  let cluster: ClusterProcess;
  let visited: Visit;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary({ miners: [2] });
    await cluster.agree(await cluster.mine(1, 3), ...ALL);
  });
  settleAfterEach(() => cluster);
  beforeEach(async () => {
    visited = await visit(browser, { url: cluster.url(1) }, { details: true });
    await visited.page.getByRole('heading', { name: 'Lab' }).waitFor();
  });
  afterEach(() => visited.page.context().close());
  afterAll(() => cluster.stop());

  it('keeps a fork after a reload, for longer than a lease would last', async () => {
    const { page } = visited;
    await button(page, FORK).click();
    for (const n of ALL) await waitFor(`node-${n} mines`, async () => (await cluster.lab(n)).mining.mode === 'always');
    await page.reload();
    const isOld = async (): Promise<boolean> => ((await cluster.lab(3)).groupsEndInSeconds ?? 0) < 600 - 30;
    await waitFor('the fork is 30 seconds old', isOld, 60_000);
    for (const n of ALL)
      expect(await cluster.lab(n)).toMatchObject({
        groups: [['node-1'], ['node-2', 'node-3']],
        mining: { mode: 'always' },
      });
    await cluster.post(1, '/lab/reset');
  });

  it("changes a node's hash rate without changing its mode", async () => {
    const { page } = visited;
    await selectNode(page, 2);
    await button(page, 'Pause mining: node-2').click();
    await button(page, 'Resume mining: node-2').waitFor();
    await page.getByLabel('Hash rate of node-2').selectOption('50');
    await waitFor('the rate is set', async () => (await cluster.lab(2)).mining.hashRate === 50);
    expect((await cluster.lab(2)).mining.mode).toBe('off');
  });

  it('shows the curl command of every button without shifting the layout', async () => {
    const { page } = visited;
    // Only the buttons that send a request have this attribute.
    const buttons = page.locator('.lab button[aria-disabled]');
    const boxes = (): Promise<number[][]> =>
      page.locator('button, .tree, .panel').evaluateAll((all) =>
        all.map((element) => {
          const { x, y, width, height } = element.getBoundingClientRect();
          return [x, y, width, height];
        }),
      );
    // Each node's row appears with its first response and makes the panel taller, so wait for all rows.
    for (const n of ALL) await page.getByRole('region', { name: 'Mining' }).getByText(`node-${n}`).waitFor();
    await selectNode(page, 3);
    await hoverOverKill(page, 3);
    const before = await boxes();
    const seen = new Set<string>();
    for (const one of await buttons.all()) {
      await one.hover();
      const lines = await curlCommands(page);
      expect(lines).toMatch(/^(curl -s -X (POST|DELETE) http:\S+( -H .* -d '.*')?\n?)+$/);
      seen.add(lines);
      expect(await boxes()).toEqual(before);
    }
    expect(seen.size).toBe(9);
  });

  it('works while the node that served the page is down, and restarts that node', async () => {
    const { page } = visited;
    await selectNode(page, 1);
    await button(page, 'Kill node-1').click();
    await page.getByText('node-1 is down').waitFor();
    await button(page, 'Fork: cut node-2 off and mine on both sides').waitFor();
    await button(page, 'Start node-1').click();
    await button(page, 'Kill node-1').waitFor();
    await page.getByText('All 3 nodes agree').waitFor();
  });

  it('shows each node once when the page is opened as localhost', async () => {
    const { port } = new URL(cluster.url(1));
    await visited.page.goto(`http://localhost:${port}/`);
    await visited.page.getByText('All 3 nodes agree').waitFor();
    await station(visited.page, 3).waitFor();
    expect(await visited.page.locator('.station').count()).toBe(3);
    await visited.page.getByText('All 3 nodes agree').waitFor();
  });

  it('heals a fork without stopping the mining', async () => {
    const { page } = visited;
    await button(page, FORK).click();
    await button(page, 'Stop mining and heal').waitFor();
    await button(page, 'More lab actions').click();
    await button(page, 'Heal and keep mining').click();
    await cluster.connected(1, 2);
    expect((await cluster.lab(1)).mining.mode).toBe('always');
  });

  it('stays within its frame at every width, like all panels, even while it shows faults', async () => {
    const { page } = visited;
    await cluster.post(1, '/lab/partition', { groups: [['node-1']] });
    await page.locator('.faults').waitFor();
    await selectNode(page, 3);
    await hoverOverKill(page, 3);
    for (let width = 320; width <= 1400; width += 30) {
      await page.setViewportSize({ width, height: 800 });
      const outside = await page.locator('.panel, .stage-post').evaluateAll((frames) =>
        frames.flatMap((frame) => {
          const { left, right } = frame.getBoundingClientRect();
          // The diagram of the messages scrolls and clips its own content.
          return [frame, ...frame.querySelectorAll(':not(option, title, .diagram *)')]
            .map((element) => ({ html: element.outerHTML, box: element.getBoundingClientRect() }))
            .filter(({ box }) => box.width > 0)
            .filter(({ box }) => box.left < left || box.right > Math.min(right, innerWidth))
            .map(({ html }) => html);
        }),
      );
      expect(outside, `${width} px`).toEqual([]);
    }
  });
});

describe('a cluster that changes its chain', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('follows a new chain, and hides the old one until the cluster returns to it', async () => {
    const tip = await cluster.mine(1, 3);
    await cluster.agree(tip, ...ALL);
    const { height } = await cluster.get<Status>(1, '/status');
    const { page } = await visit(browser, { url: cluster.url(1) });
    await page.getByText(`All 3 nodes agree on block ${height}.`).waitFor();
    const first = (await cluster.lab(1)).chains!.find(({ isFirst }) => isFirst)!;
    await cluster.post(1, '/lab/new-chain', {});
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();
    await waitFor('only the genesis block is drawn', async () => {
      const names = await blockNames(page);
      return names.length === 1 && names[0] === 'Block 0, genesis; node-1, node-2 and node-3 are here';
    });
    await cluster.onChain(({ isFirst }) => !isFirst);
    await cluster.post(1, `/lab/chains/${first.name}`);
    await page.getByText(`All 3 nodes agree on block ${height}.`).waitFor();
    await page.locator(`[data-key="${tip}"]`).waitFor();
    await page.context().close();
  });
});

describe('standalone nodes with a write token', () => {
  it('ask for the token once, accept the entry, and each apply their part of a lab action', async () => {
    const network = await startThreeNodes({ labs: ALL, all: { HTTP_WRITE_TOKEN: TOKEN } });
    onTestFinished(() => network.stop());
    const { page, faults } = await visit(browser, network.nodes[0], { bypassCSP: true, details: true });
    const groupsOf = (n: number) => network.nodes[n]!.get<{ groups: unknown }>('/lab').then(({ groups }) => groups);
    await page.getByText('Three nodes, connected.').waitFor();
    const dialog = page.getByRole('dialog', { name: 'node-1 accepts writes only with a token' });
    const field = dialog.getByLabel('the value of http.write_token');

    await button(page, 'Post to node-1').click();
    await field.waitFor();
    expect(await field.evaluate((input) => input === document.activeElement)).toBe(true);
    expect(await seriousFaults(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await page.locator('.composer').getByText('this request needs a token').waitFor();

    await button(page, 'Post to node-1').click();
    await field.fill('battery-staple');
    await page.keyboard.press('Enter');
    await dialog.getByText('node-1 refused this token.').waitFor();
    await field.fill(TOKEN);
    await page.keyboard.press('Enter');
    await waitFor('the entry is in the mempool', async () => (await mempoolOf(network.nodes[0])) === 1);
    await dialog.waitFor({ state: 'detached' });
    const line = await page.locator('.composer .curl code').innerText();
    expect(line).toContain('-H "Authorization: Bearer $MINICHAIN_TOKEN"');

    await selectNode(page, 2);
    await button(page, 'Cut off node-2').click();
    await page.getByText('The network is cut: node-2 / node-1, node-3.').waitFor();
    for (const n of [0, 1, 2]) {
      await waitFor('the node applies the partition', async () => (await groupsOf(n)) !== null);
      expect(await groupsOf(n)).toEqual([['node-2'], ['node-1', 'node-3']]);
    }
    expect(await dialog.count()).toBe(0);
    expect(await button(page, 'Kill node-2').count()).toBe(0);
    await button(page, 'Heal').click();
    await page.locator('.faults').waitFor({ state: 'detached' });
    for (const n of [0, 1, 2]) await waitFor('the partition is healed', async () => (await groupsOf(n)) === null);
    // The browser logs every 401 as a console error.
    expect(faults.filter((fault) => !fault.includes('401 (Unauthorized)'))).toEqual([]);
    await page.context().close();
  });
});

it('a button gives up on a paused node and names it, and the other nodes get the change', async () => {
  const network = await startThreeNodes({ labs: ALL });
  onTestFinished(() => network.stop());
  const { page } = await visit(browser, network.nodes[0], { details: true });
  onTestFinished(() => page.context().close());
  await selectNode(page, 3);
  const mine = button(page, 'Mine here: node-3');
  await mine.waitFor();
  process.kill(Number(network.nodes[2].pid), 'SIGSTOP');
  await mine.click();
  const alert = page.locator('.lab').getByRole('alert');
  await alert.getByText('node-3 does not respond.').waitFor();
  await selectNode(page, 2);
  await button(page, 'Cut off node-2').click();
  await alert.getByText(/^node-3 has missed this change\. Reason: /).waitFor();
  expect(await network.nodes[1].get('/lab')).toMatchObject({ groups: [['node-2'], ['node-1', 'node-3']] });
});
