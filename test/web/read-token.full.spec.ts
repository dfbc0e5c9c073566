import { createHash, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { memberFolder, writeMembers } from '../support/members.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { startPrivateNode, TOKENS } from '../support/private-node.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { waitUntilFollowed } from './lab-controls.js';
import { startThreeNodes } from './three-nodes.js';

const READ_QUESTION = /shows its chain only with a token/;
const processes = useNodeProcesses();

/** Returns the flag that makes Chromium, including its workers, accept one certificate. */
function trustFlag(certPath: string): string {
  const key = new X509Certificate(readFileSync(certPath)).publicKey.export({ type: 'spki', format: 'der' });
  return `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`;
}

async function answer(page: Page, question: RegExp, token: string): Promise<void> {
  const field = page.getByRole('dialog', { name: question }).locator('input');
  await field.fill(token);
  await field.press('Enter');
}

async function showsBlocks(page: Page, count: number): Promise<void> {
  await waitFor(`the page shows ${count} blocks`, async () => (await blockNames(page)).length === count);
}

it('asks for a write token before it shows the join code of a class', async () => {
  const node = await startPrivateNode(processes, { LAB_ENABLED: 'true', CLASS_PORT: '0', CLASS_CODE: 'K7M2' });
  const browser = await openBrowser([trustFlag(node.files.cert)]);
  onTestFinished(() => browser.close());
  const { page } = await visit(browser, node);
  await answer(page, READ_QUESTION, TOKENS.read);
  await page.getByRole('button', { name: 'Show the join code' }).click();
  await answer(page, /token/, TOKENS.write);
  expect(await page.locator('.class-top .link').innerText()).toContain('K7M2');
});

it("asks for the token of the class's own node while the page uses another one", async () => {
  const first = { CLASS_PORT: '0', HTTP_WRITE_TOKEN: TOKENS.write };
  const network = await startThreeNodes({ labs: [1, 2, 3], first });
  onTestFinished(() => network.stop());
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = await visit(browser, network.nodes[0]);
  const reveal = page.getByRole('button', { name: 'Show the join code' });
  await reveal.waitFor();
  await waitUntilFollowed(page, 2, 3);
  // Only the serving node can supply the dialog's code.
  await reveal.click();
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();

  await network.nodes[0].kill('SIGKILL');
  await page.getByText('This page uses node-2').waitFor();
  await reveal.click();
  expect(await page.getByRole('dialog').getByRole('heading').innerText()).toContain('node-1');
});

it('the log works with a read token, and asks for a write token only for a proof', async () => {
  const node = await startPrivateNode(processes, {
    NETWORK_NAME: 'ours',
    MEMBERS_LIST: writeMembers(processes.path, ['acme']),
    MEMBERS_FOLDER: memberFolder(processes.path, 'acme'),
  });
  await node.admin.submit('{"key":"order/1","state":"shipped"}');
  const browser = await openBrowser([trustFlag(node.files.cert)]);
  onTestFinished(() => browser.close());
  const { page } = await visit(browser, node);
  await answer(page, READ_QUESTION, TOKENS.read);
  await page.getByText('List version 1').waitFor();
  await page.getByRole('link', { name: 'order/1' }).click();
  await page.getByRole('button', { name: 'Download as CSV' }).click();
  await page.getByText('Downloaded history-order-1.csv').waitFor();
  await page.getByRole('button', { name: 'Get a proof' }).click();
  await page.getByRole('button', { name: 'Ask the members' }).click();
  await answer(page, /scope “write”/, TOKENS.write);
  await page.getByText('Downloaded proof-order-1.zip, signed by acme').waitFor();
});

it('the page works with a read token over HTTPS', async () => {
  const node = await startPrivateNode(processes, { BLOCKCHAIN_AUTO_MINE: 'false' });
  const browser = await openBrowser([trustFlag(node.files.cert)]);
  onTestFinished(() => browser.close());
  const { page, faults, requests } = await visit(browser, node, { bypassCSP: true });

  await page.getByRole('dialog').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  await answer(page, READ_QUESTION, 'wrong');
  await page.getByText('refused this token').waitFor();
  await answer(page, READ_QUESTION, TOKENS.read);
  await showsBlocks(page, 1);

  // Cancelling the question for a stronger token leaves the page live.
  const post = page.getByRole('button', { name: /^Post/ });
  await post.click();
  await page.getByRole('button', { name: 'Cancel' }).click();
  const { id } = await node.admin.submit('{"key":"order/1","state":"shipped"}');
  await node.admin.mine(1);
  await showsBlocks(page, 2);
  await post.click();
  await answer(page, /scope “write”/, TOKENS.write);
  await waitFor('the entry is posted', async () => (await node.admin.status()).mempool.transactions === 1);

  const tab = await page.context().newPage();
  await tab.goto(`${node.url}/#/search/order%2F1`);
  await answer(tab, READ_QUESTION, TOKENS.read);
  await tab.locator('.timeline').getByText('shipped').waitFor();
  await tab.close();

  // This page is subject to the content security policy, which the accessibility check has to bypass.
  const proof = await visit(browser, node, { path: `#/proof/${(await node.admin.status()).tip}/${id}` });
  await answer(proof.page, READ_QUESTION, TOKENS.read);
  const [download] = await Promise.all([
    proof.page.waitForEvent('download'),
    proof.page.getByRole('link', { name: 'JSON' }).click(),
  ]);
  expect(download.suggestedFilename()).toBe(`${id}.minichain.proof.json`);
  expect(JSON.parse(readFileSync(await download.path(), 'utf8'))).toMatchObject({ block_height: 1 });

  node.keepTokens('admin');
  await answer(page, READ_QUESTION, TOKENS.admin);
  await node.admin.mine(1);
  await showsBlocks(page, 3);

  expect([...requests, ...proof.requests].filter((url) => url.includes('secret'))).toEqual([]);
  // The browser logs every refused or interrupted request.
  expect([...faults, ...proof.faults].filter((fault) => !fault.startsWith('Failed to load resource'))).toEqual([]);
});
