import { readFileSync } from 'node:fs';
import { unzipSync } from 'fflate';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import { sha256 } from '../../src/consensus/hash.js';
import { LINES, privateCase } from '../support/disclosure.js';
import { brokenParts, threeParts } from '../support/history-proof.js';
import { historyZip, repacked, zippedProof } from '../support/history-zip.js';
import { proofSignedAt } from '../support/tlog.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { addFile, openVerifyPage } from './verify-page.js';

let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

it.each(['packed', 'unpacked'])('verify.html does not trust the list in a zip that is %s', async (form) => {
  const { zip, list, fingerprint } = zippedProof();
  const page = await openVerifyPage(browser);
  const add = async (bytes: Buffer): Promise<void> => {
    const files = form === 'packed' ? { 'proof.zip': repacked(bytes, {}, 'proof\\') } : unzipSync(bytes);
    for (const [name, content] of Object.entries(files)) await addFile(page, name, content);
    await page.locator('section.open .condition').waitFor();
  };
  await add(zippedProof(['mallory', 'oscar']).zip);
  await addFile(page, 'mine.txt', list);
  await page.locator('section.bad').getByText('none of its keys').waitFor();
  await page.getByRole('button', { name: 'Start again' }).click();
  await add(zip);
  await page.getByLabel('Fingerprint').fill('0'.repeat(40));
  await page.locator('section.bad').waitFor();
  await page.getByLabel('Fingerprint').fill(fingerprint);
  await page.locator('section.good').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
});

it('verify.html accepts a history in parts only if they form the whole', async () => {
  const { list } = zippedProof();
  const page = await openVerifyPage(browser);
  for (const [reason, parts] of brokenParts()) {
    await addFile(page, 'proof.zip', historyZip(parts, list));
    await page.locator('section.bad').getByText(reason).waitFor();
    await page.getByRole('button', { name: 'Start again' }).click();
  }
  for (const [name, bytes] of Object.entries(unzipSync(historyZip(threeParts(), list))))
    await addFile(page, name, bytes);
  await page.getByRole('heading', { name: /exactly 6 entries/ }).waitFor();
  await page.getByText('3 consecutive parts').waitFor();
});

it('verify.html checks histories and documents together', async () => {
  const { zip, fingerprint } = zippedProof();
  const page = await openVerifyPage(browser);
  await page.getByLabel('Fingerprint').fill(fingerprint);
  await addFile(page, 'proof.zip', zip);
  await addFile(page, 'a.txt', 'balance');
  await addFile(page, 'a.txt.tlog-proof', proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  await page.locator('section.good').getByText('1 of 1 history and 1 of 1 document proven').waitFor();
  await addFile(page, 'forged.zip', repacked(zip, { 'history.jsonl': Buffer.from('') }));
  await page.locator('section.bad').getByText('1 of 2 histories and 1 of 1 document proven').waitFor();
  await addFile(page, 'forged.zip.tlog-proof', '');
  await page.getByRole('row', { name: /failed forged\.zip/ }).waitFor();
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the report').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toMatch(
    /exactly 3 entries[^]*PROVEN: a.txt[^]*FAILED: forged.zip[^]*Not everything/,
  );
});

it('verify.html tells full, partial and changed disclosures apart', async () => {
  const { zip, fingerprint, save } = privateCase();
  const page = await openVerifyPage(browser);
  const add = (path: string): Promise<void> => page.getByLabel('Choose the files').setInputFiles(path);
  await page.getByLabel('Fingerprint that the members confirmed').fill(fingerprint);
  await add(zip);
  await page.locator('section.weak h2').getByText('No private text was checked').waitFor();
  await add(save(Buffer.from(`\uFEFF${LINES[0]}\r\n${LINES[1]}\r\n`, 'utf16le')));
  await page.locator('section.bad h2').getByText('2 disclosed and unchanged, 1 not disclosed').waitFor();
  expect(await page.locator('ol').innerText()).toMatch(/Jürgen[^]*<b>東京[^]*Private record, not disclosed/);
  expect(await page.getByText('not part of a history').count()).toBe(0);
  await add(save(LINES[2]!, 'rest.txt'));
  await page.locator('section.good').getByText('3 disclosed and unchanged, none left out').waitFor();
  await add(save(LINES[2]!.replace('out', 'off'), 'changed.jsonl'));
  await page.locator('section.bad').getByText('line 1 of changed.jsonl was changed').waitFor();
});

it('verify.html is green only if it checked every file, and the lines are in order', async () => {
  const { zip, fingerprint } = privateCase();
  const [proof, honest] = [readFileSync(zip), LINES.join('\n')];
  const forged = honest.replace('signed out', 'stayed');
  const cases: [Record<string, string | Buffer>, string, string][] = [
    [{ 'case.jsonl': LINES.toReversed().join('\n') }, 'bad', 'not in the order of the log'],
    [{ 'case.jsonl': `${honest}\n${LINES[0]}` }, 'bad', '1 repeated line'],
    [{ 'case.csv': forged.replaceAll('"', '""') }, 'bad', 'Not proven: case.csv'],
    [{ 'proof.zip': repacked(proof, { 'a.jsonl': Buffer.from(forged) }) }, 'bad', 'not checked: proof.zip/a.jsonl'],
    [{ 'case.jsonl': forged.replaceAll('":', '" : ') }, 'bad', 'line 1 of case.jsonl is not a private record'],
    [{ 'case.sig': forged }, 'bad', 'line 3 of case.sig was changed'],
    [{ 'case.ots': forged.replaceAll('"', '""') }, 'bad', 'not checked: case.ots'],
    [{ 'proof.zip': repacked(proof, { '._a': Buffer.from(forged) }) }, 'bad', 'not checked: proof.zip/._a'],
    [{ 'proof.zip': repacked(proof, { 'a.txt': Buffer.from('Dear') }) }, 'bad', 'not checked: proof.zip/a.txt'],
    [{ 'proof.zip': repacked(proof, { 'members.txt': Buffer.from(zippedProof().list) }) }, 'good', 'none left out'],
    [{ 'verify.html': readFileSync('dist/auditor/verify.html') }, 'good', 'none left out'],
    [{ '.DS_Store': 'view' }, 'good', 'none left out'],
    [{ 'proof.zip': Buffer.concat([proof, proof]) }, 'bad', 'unpack it yourself, and check the folder'],
  ];
  const page = await openVerifyPage(browser);
  await page.getByLabel('Fingerprint').fill(fingerprint);
  for (const [changes, tone, text] of cases) {
    for (const [name, content] of Object.entries({ 'proof.zip': proof, 'case.jsonl': honest, ...changes }))
      await addFile(page, name, content);
    await page.locator(`section.${tone}`).getByText(text).waitFor();
    expect(await page.locator('section').first().getAttribute('class')).toBe(tone);
    await page.getByRole('button', { name: 'Start again' }).click();
  }
});

it('verify.html takes a stamped history.jsonl for a history only beside a statement', async () => {
  const { list, fingerprint } = zippedProof();
  const page = await openVerifyPage(browser);
  await page.getByLabel('Fingerprint').fill(fingerprint);
  await addFile(page, 'members.txt', list);
  await addFile(page, 'history.jsonl', 'ls');
  await addFile(page, 'history.jsonl.tlog-proof', proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'ls'));
  await page.locator('section.good').waitFor();
  await addFile(page, 'statement.json', '{}');
  await page.getByText('the history in this file is only stamped').waitFor();
});

it('verify.html vouches only for what it has checked', async () => {
  const { zip, list, fingerprint } = zippedProof();
  const times = { acme: 3_000, bolt: 3_000 };
  const page = await openVerifyPage(browser);
  await page.getByLabel('Fingerprint').fill(fingerprint);
  await addFile(page, 'members.txt', list);
  await addFile(page, 'case.zip', zip);
  await addFile(page, 'case.zip.tlog-proof', proofSignedAt(times, encodeDataTransaction('a stamp', 0, sha256(zip))));
  await page.locator('section.bad').getByText('the history in this file is only stamped').waitFor();
  await addFile(page, 'amendment.html', proofSignedAt(times));
  const row = page.getByRole('row', { name: /failed.*amendment/ });
  await row.getByText('is a proof under the name of a document').waitFor();
  const added = { 'notary.txt': Buffer.from('No refund.'), '.DS_Store': Buffer.from('view') };
  await addFile(page, 'long.zip', repacked(historyZip(threeParts(), list), added));
  await page
    .locator('section.bad')
    .getByText(/not checked: .*long.zip\/notary.txt/)
    .waitFor();
  await page.getByRole('listitem').getByText('long.zip/.DS_Store').waitFor();
});
