import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { MinichainClient } from '../../src/client/minichain-client.js';
import { walletOf } from '../support/coins.js';
import { removableDirectory } from '../support/removable-directory.js';
import { armourOf } from '../support/signing.js';
import { waitFor } from '../support/wait.js';
import { openBrowser } from './browser.js';
import { setHidden } from './hide.js';
import { button, FORK, selectNode, wire } from './lab-controls.js';
import { joinAsGuest, prepareForGuest, type Guest } from './tab-guest.js';
import { Tab, TAB_FILE, visitFile } from './tab.js';

const TEXT = 'Grüße aus 東京 🧱, e\u0301 und \u00a0ß';

let browser: Browser;
const files = removableDirectory();
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(async () => {
  await browser.close();
  files.remove();
});

async function mineAt(node: MinichainClient): Promise<string> {
  await node.mine(1);
  return (await node.status()).tip;
}

it('minichain.html has at most 2 MB with gzip', () => {
  expect(gzipSync(readFileSync(TAB_FILE)).length).toBeLessThanOrEqual(2_000_000);
});

// A start takes seconds, so these tests share one tab.
describe('minichain.html, opened from the disk', () => {
  let tab: Tab;
  let page: Page;
  beforeAll(async () => {
    tab = await Tab.open(browser, { details: true, reducedMotion: 'reduce', prepare: prepareForGuest });
    page = tab.page;
  });
  beforeEach(async () => {
    await tab.goTo('');
    await tab.speak('en');
    await tab.nodes[0].ask('POST /lab/reset', {});
    await tab.meshed();
  });
  afterEach(() => tab.checkNoFaults());
  afterAll(() => tab.close());

  it('says that its nodes are real, and shows the licences of what it bundles', async () => {
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();
    await page.getByText('Real nodes run inside this tab, and a reload forgets their chain.').waitFor();
    await button(page, 'Licences').click();
    const licences = await page.locator('#licences:popover-open').innerText();
    for (const name of [
      'minichain',
      '@sqlite.org/sqlite-wasm',
      '@nestjs/core',
      'core-js',
      'fastify',
      'preact',
      'readable-stream',
    ]) {
      expect(licences).toMatch(new RegExp(`^${name}\\b`, 'm'));
    }
    expect(licences).toContain('Permission is hereby granted');
    await page.keyboard.press('Escape');
  });

  it('has a policy that keeps the page and its workers from reaching a server', async () => {
    const paths: (string | undefined)[] = [];
    const server = createServer((request, response) => {
      paths.push(request.url);
      response.setHeader('access-control-allow-origin', '*').end();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    // The tab replaces `fetch`, so that function would not test the policy.
    const request = (address: string): Promise<string> =>
      new Promise((resolve) => {
        const exchange = new XMLHttpRequest();
        for (const end of ['load', 'error']) exchange.addEventListener(end, () => resolve(end));
        exchange.open('GET', address);
        exchange.send();
      });

    const plain = await browser.newPage();
    onTestFinished(() => plain.close());
    writeFileSync(join(files.path, 'plain.html'), '');
    await plain.goto(pathToFileURL(join(files.path, 'plain.html')).href);
    expect(await plain.evaluate(request, `${url}/without-policy`)).toBe('load');

    expect(await page.evaluate(request, `${url}/page`)).toBe('error');
    for (const worker of page.workers()) expect(await worker.evaluate(request, `${url}/worker`)).toBe('error');
    expect(paths).toEqual(['/without-policy']);

    // The other tests rely on hearing of an error in any worker.
    const names = await Promise.all(page.workers().map((worker) => worker.evaluate(() => self.name)));
    expect(names).toContain('cluster');
    for (const worker of page.workers()) await worker.evaluate(() => console.error(`error in ${self.name}`));
    const faults: string[] = [];
    await waitFor('the errors are recorded', () => {
      faults.push(...tab.takeFaults());
      return names.every((name) => faults.includes(`error in ${name}`));
    });
    expect(faults.filter((fault) => !fault.startsWith('error in ') && !fault.includes(url))).toEqual([]);
  });

  it('forks with one click, and heals with a second', async () => {
    const [one, two] = tab.nodes;
    await button(page, FORK).click();
    await page.getByText('The network is cut: node-1 / node-2, node-3.').waitFor();
    // At the hash rate that the button sets, one side may find no block for a minute.
    for (const node of [one, two]) {
      await waitFor('the node mines', async () => (await node.status()).mining.emptyBlocks === 'always');
      await node.ask('POST /lab/mining', { body: { hashRate: 100_000 } });
    }
    await page.getByRole('heading', { name: 'The network is split.' }).waitFor();
    await button(page, 'Stop mining and heal').click();
    await page.getByText(/^All 3 nodes agree on block \d+\.$/).waitFor();
    await page
      .locator('.news')
      .getByText(/^Reorganisation: node-\d.* changed branch/)
      .first()
      .waitFor();
    await page.locator('.box.block.side').first().waitFor({ state: 'attached' });
  });

  it('refuses a bad block, bans its sender, and shows the messages', async () => {
    await button(page, 'Cheat').click();
    await button(page, 'Send it from node-3').click();
    await expect
      .poll(() => page.locator('.verdicts li').allInnerTexts())
      .toEqual([1, 2].map((n): unknown => expect.stringMatching(`(?s:node-${n}.*bad-txnmrklroot.*node-3 is banned)`)));
    await wire(page, 2, 3, 'banned').waitFor();
    await button(page, 'Heal and lift the bans').click();
    await wire(page, 2, 3, 'connected').waitFor();
    await tab.meshed();

    const tip = await mineAt(tab.nodes[0]);
    await tab.agree(tip);
    await tab.goTo(`#/block/${tip}`);
    await button(page, 'How did it get here?').click();
    const arrows = page.getByRole('listbox', { name: 'The messages about it' }).locator('.message');
    for (const text of ['node-1 → node-2: new block', 'node-1 → node-3: new block', '↩ accepted']) {
      await arrows.filter({ hasText: text }).first().waitFor();
    }
  });

  it.each([
    ['kill', 'ended', 'start'],
    ['stop', 'ended', 'start'],
    ['pause', 'paused', 'resume'],
  ] as const)("keeps a node's key and blocks through a %s", async (verb, state, undo) => {
    const [one, , three] = tab.nodes;
    // The node cannot get this block back from a peer.
    await one.ask('POST /lab/partition', { body: { groups: [['node-3']] } });
    await waitFor('node-3 is alone', async () => (await three.status()).peers.connected === 0);
    await three.mine(1);
    const { key, tip } = await three.status();

    await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-3', verb } });
    await expect.poll(async () => (await tab.lab()).cluster?.nodes[2]?.state).toBe(state);
    await expect(three.status({ timeoutMs: 300 })).rejects.toThrow('127.0.0.1:8093');
    expect((await one.status()).tip).not.toBe(tip);

    await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-3', verb: undo } });
    expect(await waitFor('node-3 responds', () => three.status())).toMatchObject({ key, tip });
    await one.ask('POST /lab/heal', {});
    await tab.agree(tip);
  });

  it('stops mining while it is hidden', async () => {
    const areMining = (): Promise<boolean[]> =>
      Promise.all(tab.nodes.map(async (node) => (await node.status()).mining.active));
    // At this hash rate a search practically never ends by itself.
    for (const node of tab.nodes) await node.ask('POST /lab/mining', { body: { mode: 'always', hashRate: 1 } });
    await expect.poll(areMining).toEqual([true, true, true]);
    await setHidden(page, true);
    await expect.poll(areMining).toEqual([false, false, false]);
    await setHidden(page, false);
    await expect.poll(areMining).toEqual([true, true, true]);
  });

  it('keeps its chain when the language changes', async () => {
    const [one] = tab.nodes;
    await tab.agree(await mineAt(one));
    const { key, tip, height } = await one.status();
    await page.getByText(`All 3 nodes agree on block ${height}.`).waitFor();
    await page.getByLabel('Language').selectOption('Deutsch');
    await page.getByRole('button', { name: 'Lektionen', exact: true }).waitFor();
    await page.getByText('In diesem Tab laufen echte Knoten.').waitFor();
    await page.locator(`[data-key="${tip}"]`).first().waitFor();
    expect(await page.getByText('All 3 nodes agree').count()).toBe(0);
    expect(await one.status()).toMatchObject({ key, tip });
  });

  it('shows no curl command and no link that leads nowhere, even with "Details"', async () => {
    const [one] = tab.nodes;
    const { id } = await one.submit(TEXT);
    const height = await waitFor('the entry is mined', async () => (await one.transaction(id)).block?.index);
    const file = pathToFileURL(TAB_FILE).href;
    const expectNoDeadEnd = async (): Promise<void> => {
      expect(await page.locator('#page').textContent()).not.toContain('curl');
      const links = await page.locator('a[href]').evaluateAll((all) => all.map((a) => (a as HTMLAnchorElement).href));
      expect(links.length).toBeGreaterThan(0);
      expect(links.filter((link) => link.replace(/[?#].*/, '') !== file && !link.startsWith('https://'))).toEqual([]);
    };

    await selectNode(page, 3);
    await button(page, 'Kill node-3').hover();
    await button(page, 'JSON').first().click();
    await page.locator('pre.json', { hasText: '{' }).waitFor();
    await button(page, 'More').click();
    await expectNoDeadEnd();
    await page.keyboard.press('Escape');
    for (const [address, text] of [
      [`#/block/${height}`, 'Header: 80 bytes'],
      [`#/entry/${id}`, 'merkleblock'],
      [`#/past/${height}/${id}`, 'Every block is valid.'],
    ] as const) {
      await tab.goTo(address);
      await page.getByText(text).first().waitFor();
      await expectNoDeadEnd();
    }
  });

  describe('with a node under Node.js as a peer', () => {
    let guest: Guest;
    beforeAll(async () => {
      await tab.goTo('');
      const name = await tab.newChain({ difficulty: 1, coins: true, maturity: 1 });
      await tab.nodes[0].mine(3, { to: 'alice' });
      guest = await joinAsGuest(page, {
        NETWORK_NAME: name,
        BLOCKCHAIN_DIFFICULTY: '1',
        COINS_ENABLED: 'true',
        COINS_MATURITY: '1',
      });
    });
    beforeEach(async () => {
      for (const node of tab.nodes) await node.ask('POST /lab/mining', { body: { mode: 'off' } });
      await waitFor('the guest has three peers', async () => (await guest.client.status()).peers.connected === 3);
      await allHave((await tab.nodes[0].status()).tip);
    });
    afterAll(() => guest.close());

    async function allHave(tip: string): Promise<void> {
      await tab.agree(tip);
      await expect.poll(async () => (await guest.client.status()).tip).toBe(tip);
    }

    const get = (node: MinichainClient, path: string): Promise<Response> =>
      node === guest.client ? fetch(node.url + path) : tab.fetch(node.url + path);

    async function rebuiltBlocks(node: MinichainClient): Promise<number> {
      const metrics = await (await get(node, '/metrics')).text();
      return Number(/^minichain_compact_blocks_total\{.*from="mempool".*\} (\d+)$/m.exec(metrics)?.[1]);
    }

    it.each([
      ['from the tab to Node.js', 'alice', 'bob'],
      ['from Node.js to the tab', 'carol', 'dave'],
    ])('passes entries, payments and blocks %s', async (direction, payer, payee) => {
      const pair = [tab.nodes[0], guest.client] as const;
      const [from, to] = direction.endsWith('tab') ? [pair[1], pair[0]] : pair;
      await from.mine(2, { to: payer });
      await allHave((await from.status()).tip);

      const { genesis } = await from.status();
      const text = `${TEXT} ${direction}`;
      const signed = await from.submit(text, { signature: armourOf(text, genesis) });
      const paid = await from.pay({ from: payer, to: payee, amountCents: 1_234 });
      // A small block would be sent whole.
      const long = Array.from({ length: 30 }, (_, i) => `${i} ${text.repeat(20)}`);
      await from.submitAll(long);
      for (const node of [...tab.nodes, guest.client]) {
        await expect.poll(async () => (await node.status()).mempool.transactions).toBe(long.length + 2);
      }

      const rebuiltBefore = await rebuiltBlocks(to);
      const tip = await mineAt(from);
      await allHave(tip);
      await expect.poll(() => rebuiltBlocks(to)).toBeGreaterThan(rebuiltBefore);
      const { transactions } = await to.block(tip);
      expect(transactions.map(({ data }) => data)).toEqual(expect.arrayContaining([text, ...long]));
      expect(await to.balance(payee)).toMatchObject({ spendableCents: 1_234 });

      const paths = [
        '/network',
        '/chain',
        '/headers',
        `/blocks/${tip}`,
        `/blocks/${tip}?format=raw`,
        `/transactions/${signed.id}`,
        `/transactions/${signed.id}?format=sig`,
        `/transactions/${signed.id}/proof`,
        `/transactions/${signed.id}/proof?format=ots`,
        `/transactions/${signed.id}/proof?format=merkleblock`,
        `/transactions/${paid.id}`,
        `/wallets/${walletOf(payer).key.toString('hex')}`,
        '/blocks/999',
        '/chain?limit=%C3%BC',
      ];
      const responseOf = async (node: MinichainClient, path: string): Promise<unknown> => {
        const response = await get(node, path);
        const type = response.headers.get('content-type');
        const body = Buffer.from(await response.arrayBuffer());
        return { status: response.status, type, body: type?.includes('json') ? JSON.parse(String(body)) : body };
      };
      for (const path of paths) expect.soft(await responseOf(to, path), path).toEqual(await responseOf(from, path));
      expect(guest.faults).toEqual([]);
    });

    // At this chain's difficulty, a search succeeds before it needs a timer, which the pause would hold back.
    it('mines nothing at a paused node when it is shown again', async () => {
      const [one, , three] = tab.nodes;
      const { tip } = await one.status();
      await setHidden(page, true);
      await three.ask('POST /lab/mining', { body: { mode: 'entries' } });
      const { id } = await three.submit('posted while hidden');
      await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-3', verb: 'pause' } });
      await setHidden(page, false);
      await expect(three.status({ timeoutMs: 1_000 })).rejects.toThrow('127.0.0.1:8093');
      expect(await one.status()).toMatchObject({ tip });

      await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-3', verb: 'resume' } });
      await waitFor('the entry is mined', async () => (await one.transaction(id)).block?.index);
    });
  });
});

it("minichain.html says in the reader's language that the browser is too old", async () => {
  const { page, faults } = await visitFile(browser, {
    locale: 'de',
    prepare: (fresh) => fresh.addInitScript('delete Promise.withResolvers'),
  });
  onTestFinished(() => page.context().close());
  await page.getByText(/Dieser Browser ist zu alt\..* Chrome \d+/).waitFor();
  expect([page.workers(), faults]).toEqual([[], []]);
});
