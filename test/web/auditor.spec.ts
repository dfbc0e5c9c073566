import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { writeExport } from '../../src/consensus/membership/export.js';
import { readSigners } from '../../src/consensus/proofs/allowed-signers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { historyOf } from '../support/member-history.js';
import { temporaryDirectory } from '../support/node-process.js';
import { proofSignedAt } from '../support/tlog.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';

const directory = temporaryDirectory();
const DOCUMENT = join(directory.path, 'contract.pdf');
const PROOF = `${DOCUMENT}.tlog-proof`;
const LIST = join(directory.path, 'members/members.txt');
let browser: Browser;

beforeAll(async () => {
  // Longer than a piece that the page reads.
  writeFileSync(DOCUMENT, Buffer.alloc(5_000_000, 'contract '));
  const cluster = await ClusterProcess.start(directory.path, { options: ['--members'] });
  await cluster.command(1, 'stamp', DOCUMENT);
  await cluster.stop();
  browser = await openBrowser();
});
afterAll(async () => {
  await browser.close();
  directory.remove();
});

async function open(options: BrowserContextOptions = {}, before = ''): Promise<Page> {
  const page = await browser.newPage({ offline: true, ...options });
  await page.addInitScript(`${before};`);
  await page.goto(pathToFileURL(resolve('dist/auditor/verify.html')).href);
  return page;
}

async function drop(page: Page, path: string, text = readFileSync(path, 'utf8')): Promise<void> {
  await page.evaluate(
    ({ name, content }) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([content], name));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));
    },
    { name: basename(path), content: text },
  );
}

it('an auditor drops three files on verify.html, without a node or a network', async () => {
  const page = await open();
  await drop(page, PROOF);
  await drop(page, LIST);
  await page.getByText('Now add the document.').waitFor();
  await drop(page, DOCUMENT);
  await page.getByRole('heading', { name: /contract\.pdf existed by .* UTC/ }).waitFor();
  const text = await page.locator('main').innerText();
  expect(text).toContain(
    'Ask each member yourself, not through whoever gave you these files, whether this is its key.',
  );
  expect(text).not.toContain('This browser cannot');
  for (const { fingerprint } of readSigners(readFileSync(LIST, 'utf8'))) expect(text).toContain(fingerprint);
  await drop(page, DOCUMENT, 'another contract');
  await page.getByText('The check “data” failed').waitFor();
  await drop(page, PROOF, readFileSync(PROOF, 'utf8').replace('minichain/members', 'minichain/mombers'));
  await page.getByText('The check “signature” failed').waitFor();
});

it('the files can be chosen together, and a screen reader reads the result', async () => {
  const page = await open({ bypassCSP: true });
  await page.getByLabel('Choose the files').setInputFiles([LIST, DOCUMENT, PROOF]);
  await page.getByRole('status').getByText('existed by').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
});

it('a weak proof is amber, and an export is recognised under any name', async () => {
  const page = await open();
  await drop(page, 'paid.tlog-proof', proofSignedAt({ acme: 1_000 }));
  await drop(page, 'auditor.txt', writeExport(historyOf([['acme'], ['acme', 'bolt', 'corp']])));
  await page
    .locator('section.weak')
    .getByRole('heading', { name: /Weak proof: fewer than two/ })
    .waitFor();
});

it('an old browser gets a sentence', async () => {
  const page = await open({}, 'delete Array.prototype.toSorted');
  expect(await page.locator('main').innerText()).toContain('This browser cannot check proofs');
});
