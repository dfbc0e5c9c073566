import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { firstStep, play } from './chapters.js';
import { begins } from './own-chain.js';
import { Tab } from './tab.js';
import { POLL } from './wallets.js';

let browser: Browser;
let tab: Tab;
beforeAll(async () => {
  browser = await openBrowser();
  tab = await Tab.open(browser, { reducedMotion: 'reduce', bypassCSP: true });
});
afterAll(() => browser.close());

async function rowOf(page: Page, shape: string): Promise<{ hops: number; time: string; needless: number }> {
  const cells = page.locator('.trials tr', { hasText: shape }).locator('td');
  const [hops, time = '', copies, needless] = await cells.allInnerTexts();
  // Each of the other eleven nodes needs exactly one copy.
  expect(Number(copies) - Number(needless)).toBe(11);
  return { hops: Number(hops), time, needless: Number(needless) };
}

it('compares how a block travels in three shapes, in the order that the reader chooses', async () => {
  const { page } = tab;
  await tab.openChapter(18, /^1 /);
  await begins(page, 1);
  await page.getByRole('radio', { name: /^A line/ }).press('ArrowDown');
  const map = page.locator('.subject .map-replay');
  // At each question, the previous block's path must have left the map.
  const summary = await play(page, 1, () => map.getByRole('slider').waitFor({ state: 'detached' }));
  expect(summary.match(/You guessed right/g)).toHaveLength(3);
  expect(await page.locator('.trials tbody th').allInnerTexts()).toEqual(['Ring', 'Line', 'Free shape']);

  const [line, ring, free] = [await rowOf(page, 'Line'), await rowOf(page, 'Ring'), await rowOf(page, 'Free')];
  expect(line).toMatchObject({ hops: 11, needless: 0 });
  // On a busy machine, one direction may overtake the other.
  expect(ring.hops).toBeGreaterThanOrEqual(6);
  expect(ring.hops).toBeLessThan(11);
  expect(free.needless).toBeGreaterThan(ring.needless);

  await expect.poll(() => map.innerText(), POLL).toContain(`copies arrived, ${free.needless} needless.`);
  await expect.poll(() => map.innerText(), POLL).toContain(`After ${free.time}, 12 of 12 nodes have it.`);
  expect(await seriousFaults(page)).toEqual([]);

  // The free network's path has no place on a star.
  await tab.nodes[0].ask('POST /lab/shape', { body: { name: 'star', delayMs: 0 } });
  await map.getByRole('slider').waitFor({ state: 'detached' });
});

it(
  'counts the stale blocks of all nodes with a long and a short delay, and stops the mining',
  { tags: 'costly' },
  async () => {
    const { page } = tab;
    await tab.openChapter(21, /Why ten minutes/);
    await firstStep(page);
    await page.getByRole('radio', { name: /^Long delay/ }).check();
    const [home] = tab.nodes;
    const start = (await home.status()).height;
    const summary = await play(page, 1);

    const runs = [];
    for (const section of await page.locator('.stale-picture section').all()) {
      const text = await section.innerText();
      const [, stale, found, percent] = /Stale: (\d+) of (\d+)\s+(\d+)/.exec(text)!.map(Number);
      expect(percent).toBe(Math.round((100 * stale!) / found!));
      expect(await section.locator('.is-stale').count()).toBe(stale);
      expect(summary).toMatch(new RegExp(`\\b${percent}\\s%`));
      expect(text).toMatch(/Stale, estimated\s+\d+\s%/);
      expect(text).toMatch(/A block every\s+[\d.,]+\sm?s/);
      const excess = Number(/Stale, estimated\s+(\d+)/.exec(text)![1]) - percent!;
      runs.push({ name: text.split(':')[0], excess, stale: stale!, kept: found! - stale! });
    }
    expect(runs.map(({ name }) => name)).toEqual(['Long delay', 'Short delay']);
    const { excess } = runs[0]!;
    const gap = `is ${Math.abs(excess)} points? too ${excess > 0 ? 'high' : 'low'}`;
    expect(summary).toMatch(new RegExp(`With the long delay, the estimate ${excess === 0 ? 'matches' : gap}`));
    expect(summary).toMatch(/the estimate is 56\s% stale blocks.* only 2\s%/);

    const urls = (await tab.lab()).cluster!.nodes.map(({ url }) => url);
    const clients = urls.map((url) => tab.clientAt(url));
    const forks = await Promise.all(clients.map((node) => node.forks({ from: start + 1 })));
    const sides = new Set(
      forks.flatMap(({ blocks }) => blocks.filter(({ status }) => status === 'side').map(({ hash }) => hash)),
    );
    expect(runs[0]!.stale + runs[1]!.stale).toBe(sides.size);
    expect(new Set(forks.map(({ tip }) => tip.hash)).size).toBe(1);
    // Each run also has a test block, and perhaps one that decided a tie.
    expect([2, 3, 4]).toContain(forks[0]!.tip.height - start - runs[0]!.kept - runs[1]!.kept);
    for (const node of clients) expect((await node.ask('GET /lab', {})).body.mining.mode).toBe('off');
    expect(await seriousFaults(page)).toEqual([]);
  },
);

it('stops the race when a node fails', { tags: 'costly' }, async () => {
  const { page } = tab;
  const modeOf = async (): Promise<string> => (await tab.lab()).mining.mode;
  await page.locator('.learn .onward button').last().click();
  await page.getByRole('button', { name: 'Send a test block' }).click();
  await page.locator('input[name=guess]').first().check();
  await page.locator('.learn .task button.primary').click();
  await expect.poll(modeOf, POLL).toBe('always');
  await tab.nodes[0].ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-5', verb: 'kill' } });
  await page.locator('.learn .late').getByText('is not running').waitFor();
  expect(await modeOf()).toBe('off');
});
