import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { transformSync } from 'rolldown/utils';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { BROWSERS } from '../../src/common/browsers.js';
import { readLanguage } from '../../src/page/language/language-folder.js';
import { FIRST_LESSON } from '../lessons/summaries.js';
import { run } from '../support/cli-rig.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, type Visit } from './browser.js';
import { play } from './chapters.js';
import { button } from './lab-controls.js';
import { openLesson } from './lesson-menu.js';
import { ageingScript, missingIn } from './old-browser.js';
import { copyWith, partOf, Tab, TAB_FILE, visitFile } from './tab.js';

let browser: Browser;
const files = removableDirectory();
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(async () => {
  await browser.close();
  files.remove();
});

/** Posts an entry through the page, and resolves with its id when all nodes have it in a block. */
async function post(tab: Tab, text: string): Promise<string> {
  await tab.page.locator('#entry').fill(text);
  await button(tab.page, 'Post to node-1').click();
  await tab.page.getByText(/^All 3 nodes agree on block [1-9]/).waitFor();
  return waitFor('block 1 has the entry', async () => {
    const { transactions } = await tab.nodes[0].block(1);
    return transactions.find(({ data }) => data === text)?.id;
  });
}

it('minichain.html runs on a static host under a sub-path, and saves a proof that `minichain verify` accepts', async () => {
  const path = '/school/class%207/minichain.html';
  const requested: (string | undefined)[] = [];
  const host = createServer((request, response) => {
    requested.push(request.url);
    response.setHeader('content-type', 'text/html').end(readFileSync(TAB_FILE));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void host.close());
  await once(host, 'listening');
  const file = `http://127.0.0.1:${(host.address() as AddressInfo).port}${path}`;
  const tab = await Tab.open(browser, { file });
  onTestFinished(() => tab.close());
  const { page } = tab;

  const text = 'Grüße aus 東京';
  await tab.goTo(`#/entry/${await post(tab, text)}`);
  const saving = page.waitForEvent('download');
  await button(page, 'JSON').click();
  const download = await saving;
  const proof = join(files.path, download.suggestedFilename());
  await download.saveAs(proof);
  expect(await run(['verify', proof])).toMatchObject({ code: 0, out: expect.stringContaining(text) as unknown });

  await openLesson(page, 'Blocks');
  await page.getByRole('heading', { name: '1 A block' }).waitFor();
  expect(page.url().replace(/#.*/, '')).toBe(`${file}?learn=blocks`);
  expect(requested).toEqual([path]);
  expect(tab.takeFaults()).toEqual([]);
});

// test/lessons has stand-ins for the workers. The first chapter renews a lease in one, and the second mines in one.
it('minichain.html plays two chapters with its real workers', async () => {
  const tab = await Tab.open(browser, { locale: 'de', reducedMotion: 'reduce' });
  onTestFinished(() => tab.close());
  for (const [number, title, summary] of FIRST_LESSON.slice(0, 2)) {
    await tab.openChapter(number, `${number} ${title}`);
    expect(await play(tab.page)).toMatch(summary);
  }
  tab.checkNoFaults();
});

// The next test finds a missing feature only on the lines that it runs.
it('minichain.html names no feature that the oldest supported browsers lack, unless it can do without', () => {
  const polyfilledInWorkers = ['Iterator.from', 'URL.parse'];
  const optionalInPackages = new Set([
    'Atomics.waitAsync',
    'Error.captureStackTrace',
    'Error.stackTraceLimit',
    'Symbol.asyncDispose',
    'Symbol.dispose',
    'Uint8Array.fromHex',
  ]);
  const missing = missingIn(BROWSERS.page).map((name) => name.replace('_static', ''));
  const requiredBy = (script: string): string[] => {
    const named = new Set(script.match(/(?<![\w$])[A-Z]\w+\.\w+/g));
    return missing.filter((name) => named.has(name) && !optionalInPackages.has(name)).toSorted();
  };
  expect(requiredBy(String(partOf('script')))).toEqual(polyfilledInWorkers);
  expect(requiredBy(readFileSync(TAB_FILE, 'utf8'))).toEqual([]);
});

it('minichain.html needs only the syntax and the features of its oldest supported browsers to mine and pay', async () => {
  const script = String(partOf('script'));
  const forTarget = (target: string | string[]): string => transformSync('workers.js', script, { target }).code;
  // A difference between two texts of this length would take minutes to print.
  expect(forTarget(BROWSERS.page) === forTarget('esnext')).toBe(true);

  const ageing = ageingScript('page', [script, readFileSync(TAB_FILE, 'utf8')]);
  for (const name of ['Iterator.take', 'Set.difference', 'URL.parse_static']) expect(ageing).toContain(`"${name}"`);
  const tab = await Tab.open(browser, {
    file: copyWith(files.path, 'script', ageing + script),
    prepare: (page) => page.addInitScript(ageing),
  });
  onTestFinished(() => tab.close());
  await tab.goTo(`#/entry/${await post(tab, 'from an old browser')}`);
  await button(tab.page, 'Check it here').click();
  await tab.page.getByText('✓ The proof is valid.').waitFor();

  await tab.newChain({ coins: true, maturity: 1 });
  const [one, , three] = tab.nodes;
  await one.mine(2, { to: 'alice' });
  await one.pay({ from: 'alice', to: 'bob', amountCents: 100 });
  await expect.poll(() => three.balance('bob')).toMatchObject({ spendableCents: 100 });
  expect(tab.takeFaults()).toEqual([]);
});

describe("minichain.html explains in the reader's language", () => {
  async function open(options: Parameters<typeof visitFile>[1]): Promise<Visit> {
    const visited = await visitFile(browser, options);
    onTestFinished(() => visited.page.context().close());
    return visited;
  }

  it('that its nodes cannot start', async () => {
    const { page, faults } = await open({ locale: 'fr', file: copyWith(files.path, 'sqlite', 'not WebAssembly') });
    const message = await page.getByRole('alert').innerText();
    expect(message).toContain(readLanguage('fr')['tab.failed']);
    expect(message).toMatch(/WebAssembly/);
    expect(faults.filter((fault) => !/wasm|WebAssembly/i.test(fault))).toEqual([]);
  });

  it('that the download is incomplete', async () => {
    const file = join(files.path, 'cut.html');
    const html = readFileSync(TAB_FILE, 'utf8');
    writeFileSync(file, html.slice(0, html.indexOf('id="sqlite"') - 1_000));
    const { page, faults } = await open({ locale: 'es', file });
    expect(await page.getByRole('alert').innerText()).toContain(readLanguage('es')['tab.failed']);
    expect(faults).toEqual([]);
  });
});
