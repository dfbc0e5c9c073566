import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit, type Visit } from './browser.js';
import { button, chooseFromMenu, FORK, hoverOverKill, selectNode, wire, curlCommands } from './lab-controls.js';

const ALL = [1, 2, 3];

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const runInShell = (lines: string): Promise<unknown> => promisify(execFile)('sh', ['-c', lines]);

describe('the lab of a cluster', () => {
  let cluster: ClusterProcess;
  let visited: Visit;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary({ miners: [2] });
  });
  settleAfterEach(() => cluster);
  beforeEach(async () => {
    visited = await visit(browser, { url: cluster.url(1) }, { details: true });
    await visited.page.getByRole('heading', { name: 'Lab' }).waitFor();
  });
  afterEach(() => visited.page.context().close());
  afterAll(() => cluster.stop());

  it('creates a fork with one click and a reorganisation with a second, and all nodes agree on the tree', async () => {
    const { page, faults } = visited;
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();

    await button(page, FORK).click();
    await page.getByText(/The network is cut: node-1 \/ node-2, node-3\. It heals by itself at \d\d:\d\d\./).waitFor();
    for (const n of ALL) {
      await waitFor(`node-${n} mines`, async () => (await cluster.lab(n)).mining.mode === 'always');
      // At the hash rate that the button sets, one side may find no block for a minute.
      await cluster.post(n, '/lab/mining', { hashRate: 60 });
    }
    await page.getByRole('heading', { name: 'The network is split.' }).waitFor();
    await button(page, 'Stop mining and heal').click();
    await page.getByText(/^All 3 nodes agree on block \d+\.$/).waitFor();
    await page
      .locator('.news')
      .getByText(/^Reorganisation: node-\d.* changed branch after block 0: \d+ blocks? disconnected/)
      .waitFor();
    for (const [i, mode] of ['off', 'entries', 'off'].entries()) {
      expect((await cluster.lab(i + 1)).mining).toMatchObject({ mode, hashRate: 0 });
    }
    await cluster.agree((await cluster.get<Forks>(1, '/forks')).tip.hash, ...ALL);

    // A block that lost immediately may not have reached every node. The page learned about it from its miner, so merge
    // the views of all nodes.
    const expected = new Map<string, string>();
    for (const n of [3, 2, 1]) {
      for (const { hash, status } of (await cluster.get<Forks>(n, '/forks')).blocks) expected.set(hash, status);
    }
    await waitFor('the tree matches GET /forks', async () => {
      const drawn = await page
        .locator('.box.block')
        .evaluateAll((boxes) =>
          boxes.map((box) => [
            box.querySelector('rect')!.getAttribute('data-key')!,
            ['active', 'side', 'orphan'].find((state) => box.classList.contains(state)),
          ]),
        );
      // GET /forks omits the blocks inside long runs. Those blocks are active.
      const wrong = drawn.filter(([hash, state]) => (expected.get(hash!) ?? 'active') !== state);
      expect(wrong).toEqual([]);
      return drawn.length > 3;
    });
    expect([...expected.values()]).toContain('side');
    expect(faults).toEqual([]);
  });

  it("updates live when other clients change the network or a node's mining", async () => {
    const { page, faults } = visited;
    await selectNode(page, 2);
    await button(page, 'Pause mining: node-2').waitFor();
    await cluster.post(2, '/lab/mining', { mode: 'off', hashRate: 77 });
    await button(page, 'Resume mining: node-2').waitFor();
    const rate = page.getByLabel('Hash rate of node-2');
    await waitFor('the rate is shown', async () => (await rate.inputValue()) === '77');
    await cluster.post(1, '/lab/links/node-3', { delayMs: 300 });
    await wire(page, 1, 3, 'slow').waitFor();
    await page.getByText(/The link between node-1 and node-3 is 300 ms slower until \d\d:\d\d\./).waitFor();
    await cluster.post(3, '/lab/partition', { groups: [['node-3']] });
    await page.getByText('The network is cut: node-3 / node-1, node-2.').waitFor();
    await cluster.post(2, '/lab/reset');
    await wire(page, 1, 3, 'connected').waitFor();
    await button(page, 'Pause mining: node-2').waitFor();
    await page.locator('.faults').waitFor({ state: 'detached' });
    expect(faults).toEqual([]);
  });

  it("resumes, kills and starts a node, and shows the button's curl command", async () => {
    const { page } = visited;
    await cluster.post(1, '/lab/nodes/node-3/pause', { seconds: 300 });
    await selectNode(page, 3);
    await button(page, 'Resume node-3').click();
    await button(page, 'Kill node-3').waitFor();
    expect((await cluster.lab(1)).cluster!.nodes[2]!.state).toBe('running');

    await hoverOverKill(page, 3);
    const line = `curl -s -X POST ${cluster.url(1)}/lab/nodes/node-3/kill`;
    expect(await curlCommands(page)).toBe(line);
    await button(page, 'Kill node-3').click();
    await button(page, 'Start node-3').click();
    await button(page, 'Kill node-3').waitFor();
    await cluster.connected(1, 2);
  });

  it('shows a race that a command started, with shares and score, and restores the mining after a reload', async () => {
    const { page, faults } = visited;
    const race = page.getByRole('button', { name: /^Mining race/ });
    const column = (n: number): Promise<string[]> =>
      page.locator(`.race-score tbody td:nth-child(${n})`).allInnerTexts();
    await cluster.post(2, '/lab/mining', { mode: 'off', hashRate: 77_000 });
    const settings = () => Promise.all(ALL.map(async (n) => (await cluster.lab(n)).mining));
    const before = await settings();
    expect(await race.getAttribute('aria-pressed')).toBe('false');
    await race.hover();
    await runInShell(await curlCommands(page));
    await race.and(page.locator('[aria-pressed=true]')).waitFor();
    await waitFor('equal shares', async () => (await column(2)).join() === '33 %,33 %,33 %');

    // At this hash rate the others displace next to nothing, and a search lasts long enough for the test to see it.
    for (const n of [1, 2]) await cluster.post(n, '/lab/mining', { hashRate: 1 });
    // This many blocks reach a reloaded page as a run, without their miners.
    await cluster.post(3, '/lab/mining', { hashRate: 0, mode: 'off' });
    await cluster.mine(3, 40);
    await page.reload();
    await waitFor('the blocks of node-3 count', async () => Number((await column(3))[2]) >= 30);
    await waitFor('node-3 has no share', async () => (await column(2)).join() === '50 %,50 %,0 %');

    await cluster.post(3, '/lab/mining', { hashRate: 1, mode: 'always' });
    const ghost = page.getByRole('treeitem', { name: /^node-1, node-2 and node-3 searching for block \d+$/ });
    await ghost.waitFor();
    await race.click();
    await waitFor('the race ends', async () => JSON.stringify(await settings()) === JSON.stringify(before));
    await ghost.waitFor({ state: 'detached' });
    expect(faults).toEqual([]);
  });

  it('mines a block at one node, and slows a link', async () => {
    const { page } = visited;
    const { height } = await cluster.get<Status>(1, '/status');
    await selectNode(page, 2);
    await button(page, 'Mine here: node-2').click();
    await page.getByText(`All 3 nodes agree on block ${height + 1}.`).waitFor();
    await page.getByRole('treeitem', { name: new RegExp(`^Block ${height + 1}, mined by node-2, `) }).waitFor();
    await wire(page, 1, 3).click();
    await button(page, 'Slow the link between node-1 and node-3').click();
    await wire(page, 1, 3, 'slow').waitFor();
    expect((await cluster.lab(1)).links).toEqual([expect.objectContaining({ nodeId: 'node-3', delayMs: 800 })]);
    await button(page, 'Restore the link between node-1 and node-3').click();
    await wire(page, 1, 3, 'connected').waitFor();
    expect((await cluster.lab(1)).links).toEqual([]);
  });
});

describe('a first visit to a cluster', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('hides curl commands, JSON and hash rates until "Details" is switched on, and remembers the switch', async () => {
    const { page, faults } = await visit(browser, { url: cluster.url(1) });
    await selectNode(page, 3);
    await hoverOverKill(page, 3);
    const technical = async (): Promise<string[]> =>
      (await page.locator('main').innerText()).match(/curl|JSON|\b[kM]?H\/s|\bfull\b/g) ?? [];
    expect(await technical()).toEqual([]);
    await chooseFromMenu(page, 'Details');
    await page.getByLabel('Hash rate of node-3').waitFor();
    expect(new Set(await technical())).toEqual(new Set(['curl', 'JSON', 'H/s', 'kH/s', 'full']));
    await page.reload();
    await selectNode(page, 3);
    await page.getByLabel('Hash rate of node-3').waitFor();
    await chooseFromMenu(page, 'Details');
    await page.getByLabel('Hash rate of node-3').waitFor({ state: 'detached' });
    await page.reload();
    await selectNode(page, 3);
    await button(page, 'Kill node-3').waitFor();
    expect(await technical()).toEqual([]);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('posts to any node, and shows the entry in the mempool before it is mined', async () => {
    // A node's first snapshot makes the page skip to the present, so the post must follow all three.
    const answered = new Set<string>();
    const prepare = async (fresh: Page): Promise<unknown> =>
      fresh.on('requestfinished', (request) => {
        const [, part] = /^(.*\/(?:peers|mempool|forks))(?:\?|$)/.exec(request.url()) ?? [];
        if (part !== undefined) answered.add(part);
      });
    const { page, faults, requests } = await visit(browser, { url: cluster.url(1) }, { prepare });
    await waitFor('the page has read all nodes', () => answered.size >= 3 * ALL.length);
    const waiting = page.getByRole('region', { name: 'Mempool' }).getByRole('link', { name: 'for node 1' });
    const journey = page.getByLabel('Progress of your entry');
    await page.locator('#entry').fill('for node 1');
    await button(page, 'Post to node-1').click();
    await waiting.waitFor();
    await journey.getByText('mempool').first().waitFor();
    await page.getByText('All 3 nodes agree on block 1.').waitFor();
    await waiting.waitFor({ state: 'detached' });
    await journey.getByText(/^waited \d/).waitFor();

    await page.getByLabel('Post to another node').selectOption('node-3');
    await page.locator('#entry').fill('for node 3');
    await button(page, 'Post to node-3').click();
    await page.getByRole('treeitem', { name: /^Block 2, mined by .*, 1 entry/ }).waitFor();
    await journey.getByText('“for node 3”').waitFor();
    expect(requests).toContain(`${cluster.url(3)}/blocks`);
    expect(faults).toEqual([]);
    await page.context().close();
  });
});

describe('a cluster with members', () => {
  it('shows what is final, and who is missing while nothing becomes final', async () => {
    const cluster = await ClusterProcess.startTemporary({ options: ['--members'] });
    onTestFinished(async () => void (await cluster.stop()));
    // Wait until the founders' approvals are final.
    const start = await waitFor('the member list is in the log', async () => {
      const all = await Promise.all([1, 2, 3].map((n) => cluster.get<Status>(n, '/status')));
      const isIdle = ({ final, memberList, mempool, tip }: Status): boolean =>
        memberList?.version === 1 && mempool.transactions === 0 && final?.hash === tip && tip === all[0]!.tip;
      return all.every(isIdle) && all[0]!;
    });
    const { page, faults } = await visit(browser, { url: cluster.url(1) }, { bypassCSP: true });
    await page.getByRole('link', { name: 'Blocks', exact: true }).click();
    await page.getByText(start.memberList!.fingerprint).first().waitFor({ state: 'attached' });
    const named = (offset: number, rest: string): RegExp => new RegExp(`^Block ${start.height + offset}${rest}`);
    const block = (name: RegExp) => page.getByRole('treeitem', { name });
    const post = async (text: string): Promise<void> => {
      await page.locator('#entry').fill(text);
      await button(page, 'Post to node-1').click();
    };
    await post('with all');
    await block(named(1, ', mined by .*, 1 entry, final')).waitFor();
    await page.locator('.final').getByText('final').waitFor();
    await selectNode(page, 3);
    await button(page, 'Kill node-3').click();
    await page.getByText('node-3 is down').waitFor();
    await post('with two');
    await block(named(2, ', mined by .*, 1 entry, final')).waitFor();
    await page.locator('.doubt', { hasText: /^Entries become final. node-3 / }).waitFor();

    await selectNode(page, 2);
    await button(page, 'Kill node-2').click();
    await page.getByText('node-2 and node-3 are down').waitFor();
    await post('alone');
    await page.getByText(named(3, ' is not final: node-2 and node-3 cannot be reached since ')).waitFor();
    await block(named(3, ', mined by node-1, 1 entry; node-1 is here$')).click();
    await page.getByText('not final yet', { exact: true }).waitFor();
    await page.locator('.entries .links-row a').first().click();
    await page.getByRole('region', { name: 'Entry' }).getByText('not final yet', { exact: true }).waitFor();
    expect(await seriousFaults(page)).toEqual([]);

    await cluster.post(1, '/lab/nodes/node-2/start');
    await page.getByRole('region', { name: 'Entry' }).getByText('final', { exact: true }).waitFor();
    await page.getByRole('link', { name: 'Blocks', exact: true }).click();
    await block(named(3, ', mined by .*, final')).waitFor();
    await page.locator('.doubt', { hasText: /^Entries become final.*one more failure/ }).waitFor();
    expect(faults.filter((fault) => !fault.includes('ERR_CONNECTION_REFUSED'))).toEqual([]);
    await page.context().close();
  });
});
