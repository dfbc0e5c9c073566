import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { newKeyFiles } from '../../src/client/payments/key-files.js';
import { walletKeyOf } from '../../src/client/payments/wallets.js';
import { readKeyFile } from '../../src/consensus/private-key.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { button } from './lab-controls.js';
import { Tab } from './tab.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { expectBalances, expectPending, field, OPTIONS, POLL, result, row, submit } from './wallets.js';

let browser: Browser;
let network: ThreeNodes;
beforeAll(async () => {
  [browser, network] = await Promise.all([
    openBrowser(),
    startThreeNodes({ all: { COINS_ENABLED: 'true' }, labs: [1, 2, 3] }),
  ]);
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

async function makeWallet(page: Page, name: string): Promise<void> {
  await button(page, 'New wallet').click();
  await page.locator('#key-label').fill(name);
  await button(page, 'Make the key').click();
}

/** Returns the text of the file that the button saves. */
async function save(page: Page, name: string, fileName: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, name).click()]);
  expect(download.suggestedFilename()).toBe(fileName);
  return readFileSync(await download.path(), 'utf8');
}

function openFile(page: Page, name: string, text: string): Promise<void> {
  return page.locator('.keys [type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });
}

function storageOf(page: Page): Promise<string> {
  return page.evaluate(() => JSON.stringify(localStorage));
}

/** The ways in which a request could spell the secret. */
function spellingsOf(secretText: string): string[] {
  const file = readKeyFile(secretText);
  if (file.kind !== 'private') throw new Error(`the saved key is ${file.kind}`);
  const seed = Buffer.from(file.key.seed);
  return ['PRIVATE', ...secretText.split('\n').slice(1, 5), seed.toString('hex'), seed.toString('base64')];
}

it('makes a wallet that earns, pays and receives, and whose secret stays in the browser', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  const sent: string[] = [];
  const { page, faults } = await visit(browser, one, {
    ...OPTIONS,
    prepare: async (target) =>
      target
        .context()
        .on('request', (request) => sent.push(JSON.stringify([request.url(), request.headers(), request.postData()]))),
  });
  const second = await page.context().newPage();
  await second.goto(one.url);
  await second.getByText('Coins come only from mining').waitFor();

  await page.bringToFront();
  await makeWallet(page, 'ada');
  await page.getByText(`This browser keeps your keys for ${one.url} only.`).waitFor();
  expect(await page.locator(':focus').innerText()).toBe('Save the key file');
  expect(await seriousFaults(page)).toEqual([]);
  const secretText = await save(page, 'Save the key file', 'ada');
  const publicText = await save(page, 'Save .pub', 'ada.pub');
  await button(page, 'Pay or mine with it').click();
  await expectBalances(second, './ada', ['0']);
  await second.close();

  await button(page, 'Mine for ./ada').click();
  await result(page, 'node-1 mined block 1 for ./ada.');
  await client.mine(3, { to: 'alice' });
  await page.reload();
  await expectBalances(page, './ada', ['50']);
  await submit(page, { From: './ada', To: 'bob', Amount: '5', Fee: '0.02' });
  await result(page, 'node-1 accepted ./ada → bob 5.');
  await submit(page, { Amount: '5', Fee: '0.50' });
  await result(page, 'The same payment is pending with a lower fee.');
  await submit(page, { Amount: '', Fee: '0.02' });
  await client.pay({ from: secretText, to: 'carol', amountCents: 100, feeCents: 50 });
  const lines = (): Promise<string[]> => page.locator('.mempool li').allInnerTexts();
  await expect
    .poll(async () => (await lines()).map((line) => line.replaceAll(/\s+/g, ' ')), POLL)
    .toEqual(['./ada → bob 5 fee 0.02 (0.09 per kB)', './ada → carol 1 fee 0.50 (2.36 per kB) ↳ waits for its parent']);

  await submit(page, { From: 'alice', To: 'Ada', Amount: '7' });
  await result(page, 'Ada is a practice wallet, from which anybody can spend. For your own wallet, write ./ada');
  await submit(page, { To: './bob' });
  await result(page, 'This browser has no key named ./bob.');
  await submit(page, { To: './ada' });
  await result(page, 'node-1 accepted alice → ./ada 7.');
  await expectPending(page, './ada', ['+0.48 pending']);
  expect(await client.balance(publicText)).toMatchObject({ pendingNetCents: 48 });

  await row(page, './ada').getByRole('link', { name: './ada', exact: true }).click();
  await page.getByRole('heading', { name: 'Wallet: ./ada' }).waitFor();
  await page.goBack();
  await button(page, 'Your keys').click();
  await button(page, 'Forget…').click();
  await page.getByText('Without its key file, nobody can ever spend its coins.').waitFor();
  await button(page, 'Forget ./ada').click();
  await page.getByText(`This browser has no key of yours for ${one.url}.`).waitFor();
  expect(await storageOf(page)).not.toContain('PRIVATE');
  await openFile(page, 'ada', secretText);
  await page.getByText('The wallet ./ada is ready.').waitFor();
  await expectBalances(page, './ada', ['50']);
  expect(await storageOf(page)).not.toContain('PRIVATE');
  await button(page, 'Keep it in this browser').click();
  expect(await storageOf(page)).toContain('PRIVATE');

  const traffic = sent.join('\n');
  expect(traffic).toContain(walletKeyOf(publicText));
  expect(spellingsOf(secretText).filter((spelling) => traffic.includes(spelling))).toEqual([]);
  expect(faults).toEqual([]);
  await page.context().close();
});

it('leads from a key to the form on a phone, and cuts off neither a name nor a button', async () => {
  const { page, faults } = await visit(browser, network.nodes[0], {
    ...OPTIONS,
    viewport: { width: 360, height: 640 },
  });
  const isCutOff = (element: Element): boolean => element.scrollWidth > element.clientWidth;
  await field(page, 'From').fill('node-3');
  expect(await field(page, 'From').evaluate(isCutOff)).toBe(false);
  await button(page, 'Post an entry').click();
  await button(page, 'Cheat').click();
  await page.locator('.cheat').waitFor();

  const name = 'w'.repeat(24);
  await makeWallet(page, name);
  await button(page, 'Forget…').click();
  await button(page, `Forget ./${name}`).waitFor();
  expect(await page.locator('.keys li').evaluate(isCutOff)).toBe(false);

  await button(page, 'Pay or mine with it').click();
  await page.locator('.pay-form:focus').waitFor();
  const { y, height } = (await page.locator('.pay-form').boundingBox())!;
  expect(y).toBeGreaterThanOrEqual(0);
  expect(y + height).toBeLessThanOrEqual(640);
  expect(await field(page, 'From').inputValue()).toBe(`./${name}`);
  expect(faults).toEqual([]);
  await page.context().close();
});

it('lists a wallet that the browser cannot store only after its saved file was opened', async () => {
  const { page, faults } = await visit(browser, network.nodes[0], {
    ...OPTIONS,
    prepare: (target) =>
      target.addInitScript(() =>
        Object.defineProperty(window, 'localStorage', {
          get() {
            throw new DOMException('blocked', 'SecurityError');
          },
        }),
      ),
  });
  await makeWallet(page, 'zoe');
  await page.getByText('This browser cannot store the new key.').waitFor();
  expect(await button(page, 'Pay or mine with it').count()).toBe(0);
  await openFile(page, 'notes.txt', 'hello');
  await page.getByText('notes.txt is not a complete Ed25519 key.').waitFor();
  await openFile(page, 'zoe', await save(page, 'Save the key file', 'zoe'));
  await page.getByText('After a reload, you need its file.').waitFor();
  await expectBalances(page, './zoe', ['0']);
  expect(faults).toEqual([]);
  await page.context().close();
});

it('minichain.html stores no key, and gives up one that 2.1 stored once its saved file was opened', async () => {
  const { key, secretText } = newKeyFiles();
  const item = [`wallet key ${key}`, JSON.stringify({ label: 'old', secretText })] as const;
  const { page } = await Tab.open(browser, {
    ...OPTIONS,
    prepare: (target) => target.addInitScript(([name, value]) => localStorage.setItem(name, value), item),
  });
  await page.getByText('where other HTML files can read them').waitFor();
  await button(page, 'Your keys').click();
  expect(await seriousFaults(page)).toEqual([]);
  expect(await save(page, 'Save the key file', 'old')).toBe(secretText);
  expect(await storageOf(page)).toContain('PRIVATE');
  await openFile(page, 'old', secretText);
  await page.getByText('After a reload, you need its file.').waitFor();
  await button(page, 'Close').click();
  await page.getByText('This chain has no coins. Your keys are still here.').waitFor();

  await button(page, 'Play with coins').click();
  await makeWallet(page, 'ada');
  await page.locator('[data-own="./ada"]').getByRole('button', { name: 'Pay or mine with it' }).click();
  await button(page, 'Mine for ./ada').click();
  await expectBalances(page, './ada', ['50']);
  expect(await storageOf(page)).not.toContain('PRIVATE');
  await page.context().close();
});
