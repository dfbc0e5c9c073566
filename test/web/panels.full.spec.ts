import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MempoolPage } from '../../src/node/core/mempool/rest/mempool-schemas.js';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const shownResponse = (page: Page): Promise<string> => page.getByLabel('The JSON response').innerText();

describe('the panels', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({ labs: [1] });
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('show their request and its response in every view', async () => {
    const [one] = network.nodes;
    const id = await one.submit('an entry');
    await one.post('/mine', {});
    const { page, faults } = await visit(browser, one, { details: true });
    for (const [route, titles] of [
      ['#/', ['Network lab', 'Messages', 'Mempool', 'Network', 'Mining', 'Reorganisations', 'Pace']],
      ['#/block/1', ['Block 1', 'Header: 80 bytes']],
      [`#/entry/${id}`, ['Entry', 'Proof']],
      [`#/past/1/${id}`, ['Edit the past']],
      ['#/search/entry', ['Search: entry']],
    ] as const) {
      await page.goto(`${one.url}/${route}`);
      for (const title of titles) await page.getByRole('heading', { name: title, exact: true }).waitFor();
      const panels = page.locator('.panel');
      expect(await panels.count(), route).toBe(titles.length);
      for (const panel of await panels.all()) {
        await panel.getByRole('button', { name: 'curl', exact: true }).click();
        const line = await panel.locator('.curl code').innerText();
        const [url] = /http:[^\s']+/.exec(line)!;
        await panel.getByRole('button', { name: 'JSON', exact: true }).click();
        // Remove the fields that change constantly.
        const steady = (text: string): string => text.replace(/"(uptimeSeconds|latencyMs|lastSeen|nowMs)": .*/g, '');
        await waitFor(`the panel shows the response to ${line}`, async () => {
          const body = JSON.stringify(await (await fetch(url)).json(), null, 2);
          expect(steady(await panel.getByLabel('The JSON response').innerText())).toBe(steady(body));
          return true;
        });
        await panel.getByRole('button', { name: 'JSON', exact: true }).click();
      }
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('keep the JSON response as current as the panel', async () => {
    const [one] = network.nodes;
    const { page } = await visit(browser, one, { details: true });
    const panel = page.locator('.panel', { hasText: 'Next block' });
    await panel.getByRole('button', { name: 'JSON' }).click();
    const waiting = async (): Promise<number> => (JSON.parse(await shownResponse(page)) as MempoolPage).transactions;
    await waitFor('the mempool is empty', async () => (await waiting()) === 0);
    await one.submit('later');
    await waitFor('the mempool has the entry', async () => (await waiting()) === 1);
    await one.post('/mine', {});
    await waitFor('the mempool is empty again', async () => (await waiting()) === 0);
    await page.context().close();
  });

  it('do not promise the next block to more entries than the limit allows', async () => {
    const [one] = network.nodes;
    const { page } = await visit(browser, one, { details: true });
    await one.post('/lab/limit', { max: 1 });
    await one.submit('fits');
    await one.submit('does not fit');
    await page.getByText('Not all of these can go into block').waitFor();
    await one.post('/lab/limit', { max: null });
    await page.getByText('Next block').waitFor();
    await one.post('/mine', {});
    await page.context().close();
  });

  it('show no hash rate for a node that is down, and mark past rates', async () => {
    const { nodes } = network;
    const { page } = await visit(browser, nodes[0], { details: true });
    const row = page.locator('.panel', { hasText: 'leading zero hex digits' }).getByRole('row', { name: /node-2/ });
    await nodes[1].post('/mine', { blocks: 20 });
    await row.getByText(/^last [\d.]+ [kM]?H\/s$/).waitFor();
    await nodes[1].kill('SIGKILL');
    await row.getByText('down').waitFor();
    expect(await row.innerText()).not.toContain('H/s');
    await page.context().close();
  });

  it('show how many tries a block takes, even after the difficulty has changed', async () => {
    const directory = removableDirectory();
    const node = await NodeProcess.create('alone', directory.path, {
      BLOCKCHAIN_DIFFICULTY: '1',
      BLOCKCHAIN_AUTO_MINE: 'false',
      BLOCKCHAIN_RETARGET_INTERVAL: '4',
      BLOCKCHAIN_TARGET_SPACING_SECONDS: '60',
    });
    await node.spawn().ready();
    const { page } = await visit(browser, node);
    await page.getByText('with 1 leading zero hex digit').waitFor();
    await node.post('/mine', { blocks: 9 });
    const { blocks } = await node.get<Forks>('/forks?from=8');
    const [before, tip] = blocks.map(({ chainWork }) => BigInt(`0x${chainWork}`)) as [bigint, bigint];
    expect(Number(tip - before)).toBeGreaterThan(16);
    await page.getByText(`one in ${tip - before} tries`).waitFor();
    await page.context().close();
    await node.kill('SIGKILL');
    directory.remove();
  });

  it('show an entry of only spaces as a clickable link', async () => {
    const [one] = network.nodes;
    const id = await one.submit('   ');
    const { page } = await visit(browser, one);
    await page.getByRole('link', { name: '␠' }).click();
    await page.getByText(id).first().waitFor();
    await page.context().close();
  });
});
