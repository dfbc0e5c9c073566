import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/client.js';
import { writeExport } from '../../src/log/consensus/membership/export.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { signedHistory } from '../support/history-proof.js';
import { versionsOf } from '../support/member-versions.js';
import { proofSignedAt } from '../support/tlog.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';

const TEXT = '<b>paid</b> ✓ The proof is valid.';
let browser: Browser;
let cluster: ClusterProcess;
let node: { readonly url: string };

beforeAll(async () => {
  browser = await openBrowser();
  cluster = await ClusterProcess.startTemporary({ options: ['--members'] });
  node = { url: cluster.url(1) };
});
afterAll(async () => {
  await browser.close();
  await cluster.stop();
});

const choose = (page: Page, text: string): Promise<void> =>
  page
    .locator('#proof-file')
    .setInputFiles({ name: 'a.tlog-proof', mimeType: 'text/plain', buffer: Buffer.from(text) });

it("the page offers the .tlog-proof first, and checks it against its node's member list", async () => {
  const client = new MinichainClient(node.url);
  const { fingerprint } = await waitFor('version 1 is in force', async () =>
    (await client.members()).versions?.find(({ number }) => number === 1),
  );
  const { ids } = await client.submitAll([TEXT]);
  const { page, faults } = await visit(browser, node, { path: `#/entry/${ids[0]}`, bypassCSP: true });
  await page.getByRole('button', { name: 'Check the .tlog-proof' }).click();
  const card = page.locator('.verdict-card.unconfirmed');
  expect(await card.locator('h3').innerText()).toBe(
    `This is valid only if the members confirm the fingerprint ${fingerprint}.`,
  );
  expect(await card.locator('.user-text').first().innerText()).toBe(TEXT);
  expect(await card.innerText()).toContain('An auditor should use verify.html');
  expect(await seriousFaults(page)).toEqual([]);

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.locator('.proof a[download]').first().click(),
  ]);
  expect(download.suggestedFilename()).toBe(`${ids[0]}.tlog-proof`);
  const proof = readFileSync(await download.path(), 'utf8');
  await choose(page, proof.replace(/^index \d+/m, 'index 0'));
  await page.getByText('The proof failed the check “merkle”').waitFor();
  await choose(page, proof.replaceAll('\n', '\r\n'));
  await card.waitFor();
  expect(faults).toEqual([]);
  await page.context().close();
});

it('the page shows a weak proof in amber, and gives advice if the node has no export', async () => {
  const { page } = await visit(browser, node, { path: '#/proof/file' });
  const proof = proofSignedAt({ acme: 1_000 });
  const body = writeExport(versionsOf([['acme'], ['acme', 'bolt', 'corp']]));
  await page.route('**/members/export', (route) => route.fulfill({ body }));
  await choose(page, proof);
  await page.locator('.verdict-card.weak').getByText('Weak proof: fewer than two').waitFor();
  for (const [code, sentence] of [
    ['not-migrated', 'The member list is not in the log yet.'],
    ['no-members', 'This network has no members.'],
  ] as const) {
    const json = { type: 'about:blank', title: 'Conflict', status: 409, code, detail: code };
    await page.route('**/members/export', (route) =>
      route.fulfill({ status: 409, contentType: 'application/problem+json', json }),
    );
    await choose(page, proof);
    await page.getByRole('alert').getByText(sentence).waitFor();
  }
  await page.context().close();
});

it('the page refers to verify.html for a file that belongs to a history', async () => {
  const { statement, history } = signedHistory([]);
  for (const text of [statement, history]) {
    const { page } = await visit(browser, node, { path: '#/proof/file' });
    await choose(page, text);
    await page.getByRole('alert').getByText('Open its zip or folder in verify.html').waitFor();
    await page.context().close();
  }
});
