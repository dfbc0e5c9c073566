import { readdirSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Peers } from '../../src/node/peers/peers-schemas.js';
import { converged } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const FIRST_BYTES = 65_000;
const MOST_BYTES = 160_000;
const LONGEST_FIRST_VIEW_MS = 1_000;

const sidesOf = (shapes: readonly Element[]): { left: number; right: number }[] =>
  shapes.map((shape) => {
    const { left, right } = shape.getBoundingClientRect();
    return { left, right };
  });

describe('the first visit', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({ first: { BLOCKCHAIN_AUTO_MINE: 'true' }, labs: [1] });
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('shows the genesis with all nodes on it, and needs one key to post an entry and see it travel', async () => {
    const { nodes } = network;
    const { page, faults } = await visit(browser, nodes[0]);
    const headline = page.locator('h1');
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();
    expect(await page.locator('#entry').inputValue()).toBe('hello');
    await waitFor('all nodes are on the genesis', async () => {
      const names = await blockNames(page);
      return names.length === 1 && names[0] === 'Block 0, genesis; node-1, node-2 and node-3 are here';
    });
    expect(await page.evaluate(() => document.activeElement?.textContent)).toBe('Post to node-1');

    await page.keyboard.press('Enter');
    await page.getByText('All 3 nodes agree on block 1.').waitFor();
    const { tip } = await converged(nodes, ({ length }) => length === 2);
    const names = await blockNames(page);
    expect(names).toContainEqual(
      expect.stringMatching(/^Block 1, mined by node-1, 1 entry; node-1, node-2 and node-3 are here$/),
    );
    expect(await page.locator(`[data-key="${tip}"]`).count()).toBe(1);

    const journey = page.getByLabel('The way of your entry');
    await waitFor(
      'the entry is in block 1 at every node',
      async () => (await journey.getByText('block 1').count()) === 3,
    );
    expect(await journey.innerText()).toMatch(/^“hello”\s+A\s+node-1\s+block 1\s/);
    // One delay for each node, beside its chip and in words.
    const delays = await page.locator('.chip .delay').allTextContents();
    expect(delays).toHaveLength(2);
    for (const delay of delays)
      await journey
        .getByText(`block 1 after ${delay.replace('+', '')}`)
        .first()
        .waitFor();
    expect(await headline.innerText()).toBe('All 3 nodes agree on block 1.');
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('shows the tips of the peers without a list of nodes, and asks no other host', async () => {
    const { page, faults, requests } = await visit(browser, network.nodes[1]);
    await page.getByText('All 3 nodes agree on block').waitFor();
    expect(new Set(requests.map((url) => new URL(url).origin))).toEqual(new Set([network.nodes[1].url]));
    expect(await page.locator('.lab').count()).toBe(0);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it.each([
    ['three nodes on a large screen', 3, 1280],
    ['five nodes on a large screen', 5, 1280],
    ['five nodes on a phone', 5, 390],
  ])('keeps the letters of %s apart, and points from them to their block', async (_name, count, width) => {
    const { page } = await visit(browser, network.nodes[1], {
      viewport: { width, height: 844 },
      reducedMotion: 'reduce',
      prepare: async (target) => {
        await target.route('**/peers', async (route) => {
          const { peers, ...rest } = (await (await route.fetch()).json()) as Peers;
          const more = ['node-4', 'node-5'].slice(0, count - 3).map((id) => ({ ...peers[0]!, id }));
          await route.fulfill({ json: { ...rest, peers: [...peers, ...more] } });
        });
      },
    });
    await page
      .locator('.chip')
      .nth(count - 1)
      .waitFor();
    const sides = await page.locator('.chip rect').evaluateAll((shapes) =>
      shapes.flatMap((shape) => {
        const { left, right } = shape.getBoundingClientRect();
        return [Math.round(left), Math.round(right)];
      }),
    );
    expect(sides).toHaveLength(2 * count);
    expect(sides).toEqual(sides.toSorted((a, b) => a - b));
    const [block] = await page.locator('.box.tip rect').evaluateAll(sidesOf);
    const pointers = await page.locator('.chip path, .chip-bar path').evaluateAll(sidesOf);
    expect(pointers.length).toBeGreaterThan(0);
    for (const pointer of pointers) {
      expect(pointer.left).toBeGreaterThanOrEqual(block!.left);
      expect(pointer.right).toBeLessThanOrEqual(block!.right);
    }
    await page.context().close();
  });

  it('is readable within a second', async () => {
    const { page } = await visit(browser, network.nodes[0]);
    const times: number[] = [];
    // Other programs can hold the browser up; the page itself does it each time.
    while (times.length < 10 && !times.some((ms) => ms < LONGEST_FIRST_VIEW_MS)) {
      await page.reload({ waitUntil: 'commit' });
      const shown = await page.waitForFunction(
        () => document.querySelector('h1')?.textContent.startsWith('All 3 nodes agree') === true && performance.now(),
      );
      times.push(Number(await shown.jsonValue()));
    }
    expect(Math.min(...times)).toBeLessThan(LONGEST_FIRST_VIEW_MS);
    await page.context().close();
  });

  it('loads at most 65 kB for the first view, compressed, and 160 kB with all that it may load later', () => {
    const page = resolve('dist/page');
    const files = readdirSync(page, { recursive: true })
      .map(String)
      .filter((name) => name.endsWith('.gz'))
      // A reader loads one language.
      .filter((name) => !/\/(first|later)-(?!fr-)/.test(name));
    const weigh = (names: readonly string[]): number =>
      names.reduce((sum, name) => sum + statSync(`${page}/${name}`).size, 0);
    // The document names all that it needs but the worker and the texts, which the script asks for.
    const html = readFileSync(`${page}/index.html`, 'utf8');
    const isFirst = (name: string): boolean =>
      /index[.]html|hub-worker|first-fr/.test(name) || html.includes(name.slice(0, -3));
    const first = files.filter(isFirst);
    expect(first.length).toBeGreaterThanOrEqual(5);
    expect(weigh(first)).toBeLessThanOrEqual(FIRST_BYTES);
    expect(weigh(files)).toBeLessThanOrEqual(MOST_BYTES);
  });

  it('stands on a projector and on a phone without a scroll bar from side to side', async () => {
    for (const [path, width] of [
      ['?present', 1280],
      ['', 390],
      ['', 320],
    ] as const) {
      const { page, faults } = await visit(browser, network.nodes[2], { path, viewport: { width, height: 700 } });
      await page.getByText('All 3 nodes agree on block').waitFor();
      expect(await page.evaluate(() => document.documentElement.scrollWidth), `${path} ${width}`).toBeLessThanOrEqual(
        width,
      );
      expect(faults).toEqual([]);
      await page.context().close();
    }
  });
});
