import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fingerprintOfVersions, writeExport } from '../../src/log/consensus/membership/export.js';
import { readSigners } from '../../src/consensus/proofs/allowed-signers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { versionsOf } from '../support/member-versions.js';
import { removableDirectory } from '../support/removable-directory.js';
import { memberLine, proofSignedAt } from '../support/tlog.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';

const directory = removableDirectory();
const DOCUMENT = join(directory.path, 'contract.pdf');
const PROOF = `${DOCUMENT}.tlog-proof`;
const LIST = join(directory.path, 'members/members.txt');
let browser: Browser;

beforeAll(async () => {
  // The document is larger than one of the chunks in which the page reads files.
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

it('verify.html checks three dropped files without a node or a network', async () => {
  const page = await open();
  await drop(page, PROOF);
  await drop(page, LIST);
  await page.getByText('Now add the document.').waitFor();
  await drop(page, DOCUMENT);
  await page.getByRole('heading', { name: /contract\.pdf existed by .* UTC/ }).waitFor();
  const text = await page.locator('main').innerText();
  expect(text).toContain('Ask the members yourself, not through the person who gave you these files.');
  expect(text).not.toContain('This browser cannot');
  for (const { fingerprint } of readSigners(readFileSync(LIST, 'utf8'))) expect(text).toContain(fingerprint);
  await drop(page, DOCUMENT, 'another contract');
  await page.getByText('The check "data" failed').waitFor();
  await drop(page, PROOF, readFileSync(PROOF, 'utf8').replace('minichain/members', 'minichain/mombers'));
  await page.getByText('The check "signature" failed').waitFor();
});

it('accepts files that are chosen together, and announces the result to screen readers', async () => {
  const page = await open({ bypassCSP: true });
  await page.getByLabel('Choose the files').setInputFiles([LIST, DOCUMENT, PROOF]);
  await page.getByRole('status').getByText('existed by').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
});

it('shows a weak proof in amber only once it is accepted, and recognises an export under any file name', async () => {
  const page = await open();
  await drop(page, 'paid.tlog-proof', proofSignedAt({ acme: 1_000 }));
  await drop(page, 'auditor.txt', writeExport(versionsOf([['acme'], ['acme', 'bolt', 'corp']])));
  await page.locator('section.bad').getByText('the proof is weak').waitFor();
  await page.getByLabel('Accept weak proofs').check();
  await page
    .locator('section.weak')
    .getByRole('heading', { name: /Weak proof: fewer than two/ })
    .waitFor();
});

const VERSIONS = versionsOf([['acme', 'bolt', 'corp']]);
const SIGNED = { acme: 3_000, bolt: 3_000 };

async function choose(page: Page, files: Readonly<Record<string, string>>): Promise<void> {
  const payloads = Object.entries(files).map(([name, text]) => ({ name, mimeType: '', buffer: Buffer.from(text) }));
  await page.getByLabel('Choose the files').setInputFiles(payloads);
}

/** Returns the paths of the files. */
function writeFolder(folder: string, files: Readonly<Record<string, string>>): string[] {
  mkdirSync(join(directory.path, folder));
  return Object.entries(files).map(([name, text]) => {
    const path = join(directory.path, folder, name);
    writeFileSync(path, text);
    return path;
  });
}

function invoices(count: number): Record<string, string> {
  const names = Array.from({ length: count }, (_, at) => `invoice-${at + 1}.pdf`);
  const files = names.flatMap((name) => [
    [name, name],
    [`${name}.tlog-proof`, proofSignedAt(SIGNED, name)],
  ]);
  return { ...Object.fromEntries(files), 'auditor.txt': writeExport(VERSIONS) };
}

it('keeps no content of documents, and still explains changed line breaks', async () => {
  const page = await open();
  const scans = Array.from({ length: 20 }, (_, at) => [`scan-${at}.pdf`, String(at).padEnd(1_000_000, 'x')] as const);
  const edited = { 'b.txt': 'paid\r\n', 'b.txt.tlog-proof': proofSignedAt(SIGNED) };
  // Playwright needs many seconds to pass this much content to a page, so the browser reads it from disk.
  const files = { ...Object.fromEntries(scans), ...edited, ...invoices(1) };
  await page.getByLabel('Choose the files').setInputFiles(writeFolder('scans', files));
  await page.getByText('only in line breaks').waitFor();
  const session = await page.context().newCDPSession(page);
  await waitFor('the scans are freed', async () => {
    await page.requestGC();
    return (await session.send('Runtime.getHeapUsage')).backingStorageSize < 10_000_000;
  });
});

it('shows green only if the fingerprint is confirmed', async () => {
  const page = await open();
  await choose(page, invoices(1));
  expect(await page.locator('section.open').innerText()).toMatch(/^This is valid only if the members confirm[^✓]*$/);
  await page.getByLabel('Fingerprint').fill(fingerprintOfVersions(VERSIONS));
  await page.locator('section.good').getByText('✓').waitFor();
  // This list has the same keys, but one company has added an expiry date.
  const dated = memberLine('acme') + memberLine('bolt') + memberLine('corp', 'valid-before="20220202Z"');
  await choose(page, { 'auditor.txt': dated });
  await page.locator('section.bad').getByText('The check "fingerprint" failed').waitFor();
});

it('checks a folder of fifty documents, puts the problems first, and saves the report', async () => {
  const folder = join(directory.path, 'invoices');
  const { 'invoice-7.pdf': _, 'invoice-9.pdf.tlog-proof': __, ...files } = invoices(50);
  writeFolder('invoices', { ...files, 'invoice-30.pdf': 'another amount', '.DS_Store': 'x' });
  const page = await open({ bypassCSP: true });
  await page.getByLabel('Fingerprint').fill(fingerprintOfVersions(VERSIONS));
  // A real drag, because a script cannot put a folder into a DataTransfer.
  const session = await page.context().newCDPSession(page);
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const) {
    await session.send('Input.dispatchDragEvent', {
      type,
      x: 200,
      y: 50,
      data: { items: [], files: [folder], dragOperationsMask: 1 },
    });
  }
  const summary = 'Not everything is proven: 47 proven, 1 failed, 1 without a proof, 1 without a document.';
  await page.locator('section.bad').getByText(summary).waitFor();
  const rows = await page.locator('tbody tr').allInnerTexts();
  expect(rows).toHaveLength(50);
  expect(rows.slice(0, 3).join()).toMatch(/no document.*invoice-7[^]*no proof.*invoice-9[^]*failed.*invoice-30/s);
  await page.getByText('a file of the operating system').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the report').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toContain('FAILED: invoices/invoice-30.pdf');
});

it('accepts everything that stamp wrote', async () => {
  const written = readdirSync(directory.path).filter((name) => name.startsWith('contract.pdf'));
  expect(written).toHaveLength(3);
  const page = await open();
  await page.getByLabel('Choose the files').setInputFiles([...written.map((name) => join(directory.path, name)), LIST]);
  await page.getByRole('heading', { name: /contract\.pdf existed by/ }).waitFor();
  await page.getByText('a proof in another format').waitFor();
});

it('compares a document that looks like a member list', async () => {
  const page = await open();
  await choose(page, { ...invoices(1), 'invoice-1.pdf': memberLine('acme') });
  await page.getByText('The check "data" failed').waitFor();
});

it('asks which of two lists to use, and reports the other file', async () => {
  const page = await open();
  await choose(page, { ...invoices(1), 'other.txt': memberLine('acme') });
  await page.getByRole('button', { name: 'auditor.txt' }).click();
  await page.getByRole('row', { name: /no proof other\.txt/ }).waitFor();
});

it('shows an explanation in an old browser', async () => {
  const page = await open({}, 'delete Array.prototype.toSorted');
  expect(await page.locator('main').innerText()).toContain('this browser is too old');
});
