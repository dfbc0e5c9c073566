import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { converged, NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { waitUntilFollowed } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { visitForTest } from './visit-for-test.js';

describe('a page whose node dies', () => {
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

  it('reports the outage, keeps its data, shows the other nodes, and resumes when the node is back', async () => {
    const { nodes } = network;
    const [one, two, three] = nodes;
    const { page } = await visit(browser, one);
    await page.locator('h1', { hasText: 'Nothing mined yet.' }).waitFor();
    await one.submit('before');
    await one.post('/mine', {});
    await page.getByText('All 3 nodes agree on block 1.').waitFor();
    await waitUntilFollowed(page, 2, 3);

    await one.kill('SIGKILL');
    await page.getByText('node-1 is down').waitFor();
    await page.getByRole('button', { name: 'Post to node-2', disabled: false }).waitFor();
    await two.submit('while node-1 is down');
    await two.post('/mine', {});
    await page.getByText('Both nodes agree on block 2. node-1 is down.').waitFor();
    const names = await blockNames(page);
    expect(names.some((name) => name.startsWith('Block 1, ') && name.endsWith('node-1 is here'))).toBe(true);

    await one.spawn([two, three]).ready();
    await page.getByText('All 3 nodes agree on block 2.').waitFor();
    await one.submit('after');
    await one.post('/mine', {});
    await page.getByText('All 3 nodes agree on block 3.').waitFor();
    await converged(nodes, ({ length }) => length === 4);
    await page.context().close();
  });

  it('keeps a node outside the lab while a running node is linked to it', async () => {
    const [one, two, three] = network.nodes;
    const directory = removableDirectory();
    const outsider = await NodeProcess.create('outsider', directory.path, { BLOCKCHAIN_DIFFICULTY: '2' });
    onTestFinished(async () => {
      if (outsider.exit === null) await outsider.kill('SIGKILL');
      directory.remove();
    });
    await outsider.spawn([two]).ready();
    await one.connectedTo(outsider);
    // The page's own node is the only one that is not linked to it.
    await one.post('/peers/outsider/disconnect', {});
    await waitFor('node-1 has two peers', async () => (await one.get<Status>('/status')).peers.connected === 2);
    const { page } = await visitForTest(browser, one.url);
    await page.getByText('All 4 nodes agree').waitFor();
    await waitUntilFollowed(page, 2, 3);

    await one.kill('SIGKILL');
    await page.getByText(/^All 3 nodes agree on block \d+\. node-1 is down\.$/).waitFor();
    await outsider.kill('SIGKILL');
    await page.getByText(/^Both nodes agree on block \d+\. node-1 is down\.$/).waitFor();
    await one.spawn([two, three]).ready();
    await three.connectedTo(one);
  });

  it('reports the outage when it knows no other node', async () => {
    const [, , three] = network.nodes;
    const { page } = await visit(browser, three);
    await page.getByText('All 3 nodes agree').waitFor();
    await three.kill('SIGKILL');
    await page.getByText('node-3 is not responding. This is the last known state.').waitFor();
    await page.getByText('This page has lost its way into the network, which was node-3.').waitFor();
    expect(await page.locator('.composer .primary').isDisabled()).toBe(true);
    expect((await blockNames(page)).length).toBeGreaterThan(1);
    await three.spawn([network.nodes[0]]).ready();
    await page.getByText('All 3 nodes agree').waitFor();
    await page.context().close();
  });
});
