import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { temporaryDirectory } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { startThreeNodes } from './three-nodes.js';

/** What a page has set ends by then. */
const GONE_MS = 40_000;
/** Some chapters wait for luck. */
const CHAPTER_MS = 110_000;

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

/** What the reader does on the page itself, by what the button said before. */
const OUTSIDE: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  'Alten Block öffnen': async (page) => {
    await page.locator('#past-text').fill('Anna schuldet Ben 500 Euro');
    await waitFor(
      'the past is rewritten',
      async () => {
        if (await isOver(page)) return true;
        const next = page.locator('.past .act .primary:enabled');
        if ((await next.count()) > 0) await next.first().click();
        return false;
      },
      CHAPTER_MS,
    );
  },
};

const isOver = async (page: Page): Promise<boolean> => (await page.locator('.learn .over').count()) > 0;

/** Does what the chapter says: guesses, and presses its one button, until it tells what happened. @returns that text. */
async function play(page: Page, answer = 0): Promise<string> {
  const learn = page.locator('.learn');
  await waitFor(
    'the chapter is over',
    async () => {
      if (await isOver(page)) return true;
      expect(await learn.locator('.error').allInnerTexts()).toEqual([]);
      const answers = learn.locator('fieldset:enabled input[name=guess]');
      const isAsked = (await answers.count()) > 0 && (await learn.locator('input[name=guess]:checked').count()) === 0;
      if (isAsked) await answers.nth(answer).check();
      const button = learn.locator('.task button.primary:enabled').first();
      if ((await button.count()) === 0) return false;
      const label = await button.innerText();
      await button.click();
      await OUTSIDE[label]?.(page);
      return false;
    },
    CHAPTER_MS,
  );
  return learn.locator('.over').innerText();
}

describe('the chapters of the guided mode', () => {
  let directory: ReturnType<typeof temporaryDirectory>;
  let cluster: ClusterProcess;
  beforeAll(async () => {
    directory = temporaryDirectory();
    cluster = await ClusterProcess.start(directory.path);
  });
  afterAll(async () => {
    await cluster.stop();
    directory.remove();
  });

  it.each([
    [1, 'Ein Block', /node-1 hatte deine Nachricht zuerst, .* Block \d+ gefunden und deine Nachricht hinein/s],
    [2, 'Arbeit', /Der Computer hat [\d.]+ in .* die Zahl [\d.]+ den Hashwert 0000/],
    [3, 'Die Vergangenheit', /„Anna schuldet Ben 500 Euro“ in Block \d+ geschrieben\. Das hat \d+ Blöcke ungültig/],
    [
      4,
      'Neues braucht Zeit',
      /node-1 hat Block \d+ gefunden\. node-2 hatte ihn nach .* und node-3 hatte ihn nach 1,\d s/,
    ],
    [5, 'Eine Gabelung', /node-\d hat Block (\d+) um .* einen anderen Block \1 /],
    [6, 'Wer gewinnt?', /verloren\. Seine Nachricht nicht: „gefunden von node-\d“ kam zurück|hat beide Blöcke ersetzt/],
    [7, 'Eine Trennung', /node-1 und node-2 haben \d+ (Block|Blöcke) gefunden, node-3 hat \d+ (Block|Blöcke)/],
    [8, 'Betrug', /„Münze 7: Eve zahlt an \w+( \w+)?“ steht zuerst da, in Block \d+: Das gilt/],
    [9, 'Der Beweis', /„Ich werde die Blumen gießen“ steht in Block \d+, signiert mit dem Schlüssel ssh-ed25519/],
    [10, 'Das Tempo', /brauchte ein Block etwa [\d.]+ Versuche, jetzt braucht er [\d.]+/],
  ])('%d, %s, plays in German on real nodes to its end, and tells what has happened', async (number, title, told) => {
    const { page, faults } = await visit(
      browser,
      { url: cluster.url(1) },
      { bypassCSP: true, locale: 'de-AT', path: `?learn=${number}` },
    );
    await page.getByRole('heading', { name: `${number} ${title}` }).waitFor();
    const text = await play(page);
    expect(text).toMatch(told);
    expect(text).not.toMatch(/undefined|NaN|Infinity|\[object|[{}]|\b(the|and)\b/);
    expect(text).toMatch(/geraten/);
    expect(await seriousFaults(page)).toEqual([]);
    // The nodes start again for a new chain.
    expect(faults.filter((fault) => number !== 10 || !/503|ERR_CONNECTION/.test(fault))).toEqual([]);
    await page.context().close();
  });

  it('begin with a whole network, whatever was done to it, and say so', async () => {
    await cluster.post(1, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
    await cluster.post(1, '/lab/nodes/node-3/kill');
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=1' });
    await page.getByText('The network was cut; it is whole again. node-3 did not run, and was started.').waitFor();
    expect(await play(page, 1)).toMatch(/You guessed right: every node\./);
    await page.getByRole('link', { name: 'Close' }).click();
    await page.getByRole('heading', { name: 'Lab' }).waitFor();
    await waitFor('the nodes mine as configured', async () => (await cluster.lab(2)).mining.hashRate === 0);
    await page.context().close();
  });

  it('can be left in the middle, and say what to do when a node has died', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=7' });
    await page.getByRole('button', { name: 'Cut the cable' }).click();
    await cluster.post(1, '/lab/nodes/node-3/kill');
    await page.getByText('node-3 does not run.').waitFor();
    await page.getByRole('button', { name: 'Begin this chapter again' }).click();
    await page.getByRole('button', { name: 'Cut the cable' }).waitFor();
    expect((await cluster.lab(1)).groups).toBeNull();
    await page.context().close();
  });

  it('hold while their tab is open, and leave nothing behind when it is closed', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=7' });
    await page.getByRole('button', { name: 'Cut the cable' }).click();
    await waitFor('the network is cut', async () => (await cluster.lab(1)).groups !== null);
    await cluster.post(2, '/lab/mining', { hashRate: 77 });
    // Longer than that holds without news of the page.
    const isOld = async (): Promise<boolean> => ((await cluster.lab(3)).groupsEndInSeconds ?? 0) < 565;
    await waitFor('the cut is old', isOld, GONE_MS);
    for (const n of [1, 2, 3]) expect((await cluster.lab(n)).groups).toHaveLength(2);
    await page.context().close();
    const { id } = (await (await cluster.post(3, '/blocks', { data: 'after the lesson' })).json()) as { id: string };
    for (const n of [1, 2, 3]) {
      await waitFor(
        `node-${n} has it in a block, and mines as before`,
        async () => {
          const { mining } = await cluster.lab(n);
          const isAsBefore = mining.mode === 'entries' && mining.hashRate === (n === 2 ? 77 : 0);
          const entry = await cluster.get<{ confirmations: number }>(n, `/transactions/${id}`).catch(() => undefined);
          return isAsBefore && (entry?.confirmations ?? 0) > 0;
        },
        GONE_MS,
      );
    }
  });
});

it('chapters that need the lab say so where there is none, and the others play', async () => {
  const network = await startThreeNodes();
  const { page } = await visit(browser, network.nodes[0], { path: '?learn=5' });
  await page.getByText('This chapter needs a network of its own.').waitFor();
  await page.getByRole('link', { name: 'Chapter 2: Work' }).click();
  expect(await play(page)).toMatch(/To check that took one try/);
  await page.context().close();
  await network.stop();
});
