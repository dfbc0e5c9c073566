import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { fingerprintOfVersions, writeExport } from '../../src/log/consensus/membership/export.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { TAMPERINGS, signedHistory, threeParts, writeHistoryFolder } from '../support/history-proof.js';
import { historyZip, zippedProof } from '../support/history-zip.js';
import { versionsOf } from '../support/member-versions.js';
import { needOf } from '../support/programs.js';
import { runShipments, tamperedCopy } from '../support/shipments.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { memberLine, proofSignedAt } from '../support/tlog.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { addFile, openVerifyPage } from './verify-page.js';

const ssh = needOf('ssh-keygen');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

it.skipIf(ssh.isMissing)(
  `verify.html accepts the shipments example and rejects every tampered copy${ssh.note}`,
  { timeout: 180_000 },
  async () => {
    const cluster = await ClusterProcess.startTemporary({ options: ['--members'] });
    onTestFinished(async () => void (await cluster.stop()));
    const { folder, members } = await runShipments(cluster, join(temporaryDirectory(), 'audit'));
    const page = await openVerifyPage(browser);
    const choose = async (path: string): Promise<void> => {
      await page.getByLabel('Choose a folder').setInputFiles(path);
      await page.getByText('Now add the member list.').waitFor();
      await page.getByLabel('Choose the files').setInputFiles(members);
    };
    await choose(folder);
    await page.getByRole('heading', { name: /exactly 4 entries under the key shipment\/4711/ }).waitFor();
    expect(await page.locator('ol').innerText()).toContain('too warm');
    for (const tamper of Object.values(TAMPERINGS)) {
      await page.getByRole('button', { name: 'Start again' }).click();
      await choose(tamperedCopy(folder, 'history.jsonl', tamper));
      await page.locator('section.bad').getByText('is not the history that the statement describes').waitFor();
    }
  },
);

it('verify.html asks for missing files, shows a key as text, and saves the report', async () => {
  const versions = versionsOf([['acme', 'bolt', 'corp']]);
  const key = `<b>4711</b>\u202e${'x'.repeat(230)}`;
  const shown = key.replace('\u202e', '\\u{202e}');
  const folder = writeHistoryFolder(temporaryDirectory(), signedHistory(['acme', 'bolt'], { query: { key } }));
  writeFileSync(join(folder, 'members.txt'), writeExport(versions));
  const page = await openVerifyPage(browser);
  await page.setViewportSize({ width: 360, height: 700 });
  const add = (names: string[]): Promise<void> =>
    page.getByLabel('Choose the files').setInputFiles(names.map((name) => join(folder, name)));
  await add(['members.txt', 'statement.json']);
  await page.getByText('Now add history.jsonl.').waitFor();
  await add(readdirSync(folder));
  await page.getByLabel('Fingerprint').fill(fingerprintOfVersions(versions));
  await page.getByText('It has the fingerprint that you entered').waitFor();
  expect(await page.locator('section.weak').innerText()).toContain(shown);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  expect(await seriousFaults(page)).toEqual([]);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the report').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toContain(`under the key "${shown}"`);
});

it('verify.html explains a damaged zip, and checks a stamped zip as a document', async () => {
  const page = await openVerifyPage(browser);
  await addFile(page, 'books.zip', 'PK cut');
  await page.locator('section.bad').getByText('cut off or damaged').waitFor();
  await addFile(page, 'books.zip.tlog-proof', proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'PK cut'));
  await addFile(page, 'members.txt', zippedProof().list);
  await page.locator('section.open .condition').waitFor();
});

it('verify.html checks a small zip that was removed after it was added', async () => {
  const { list } = zippedProof();
  const path = join(temporaryDirectory(), 'proof.zip');
  writeFileSync(path, historyZip(threeParts(), list));
  const page = await openVerifyPage(browser);
  await page.getByLabel('Choose the files').setInputFiles(path);
  await page.getByText('3 consecutive parts').waitFor();
  rmSync(path);
  await addFile(page, 'members.txt', list);
  await page.getByText('another list is used').waitFor({ state: 'attached' });
  await page.getByText('3 consecutive parts').waitFor();
});

it('verify.html gives access to every record of a history, in full', async () => {
  const { list, fingerprint } = zippedProof();
  const envelope = (seq: number, line: string, part?: number): string =>
    JSON.stringify({ key: ['shipment/4711', 'depot'], run: 'r', seq, part, parts: part && 2, line });
  const events = [
    ...Array.from({ length: 400 }, (_, at) => envelope(at + 1, `<b>scan</b> "${at + 1}"`)),
    envelope(401, 'long '.repeat(300), 1),
    envelope(401, 'ending', 2),
    envelope(402, 'half', 1),
  ];
  const page = await openVerifyPage(browser);
  await addFile(page, 'proof.zip', historyZip([signedHistory(['acme', 'bolt'], { events, isVerbatim: true })], list));
  await page.getByLabel('Fingerprint').fill(fingerprint);
  await page.locator('section.good').waitFor();
  await page.getByRole('button', { name: 'Next' }).click();
  await page.getByText('Records 201 to 400 of 402').waitFor();
  await page.getByRole('button', { name: 'Last' }).click();
  await page.getByRole('button', { name: 'Show the whole record' }).click();
  expect(await page.locator('ol li').allInnerTexts()).toEqual([
    expect.stringMatching(/long ending\n.*2 unsigned entries/),
    expect.stringContaining('Not a whole record'),
  ]);
  expect(await seriousFaults(page)).toEqual([]);
  await page.getByLabel('Search the records').fill('"333"');
  await page.getByText('Records 1 to 1 of 1').waitFor();
  expect(await page.locator('ol li').innerText()).toMatch(/^<b>scan<\/b> "333"\nStored .* shipment\/4711 and depot$/);
});

it('verify.html finds text behind JSON escapes', async () => {
  const events = ['other', String.raw`M\u00fcller a\/b C:\\Users`].map(
    (text) => `{"key":"shipment/4711","text":"${text}"}`,
  );
  const page = await openVerifyPage(browser);
  await addFile(
    page,
    'proof.zip',
    historyZip([signedHistory(['acme', 'bolt'], { events, isVerbatim: true })], zippedProof().list),
  );
  await page.getByLabel('Search the records').fill('Müller a/b C:\\Users');
  await page.getByText('Records 1 to 1 of 1').waitFor();
});

it('verify.html warns once about a line of the list, beside an unchanged result', async () => {
  const page = await openVerifyPage(browser);
  await addFile(page, 'members.txt', `${memberLine('acme')}${memberLine('bolt')}# Stolen ${memberLine('alice')}`);
  await addFile(page, 'a.txt', 'balance');
  await addFile(page, 'a.txt.tlog-proof', proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  await page.locator('section.open').getByText('existed by').waitFor();
  expect(await page.getByText('line 3 does not declare').count()).toBe(1);
});
