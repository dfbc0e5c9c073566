import { readdirSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Peers } from '../../src/node/core/peers/rest/peers-schemas.js';
import { converged } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const MAX_FIRST_VIEW_BYTES = 100_000;
const MAX_TOTAL_BYTES = 400_000;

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

  it('shows all nodes on the genesis block, posts an entry with one key press, and shows its progress', async () => {
    const { nodes } = network;
    const { page, faults } = await visit(browser, nodes[0]);
    const headline = page.locator('h1');
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();
    expect(await page.locator('#entry').inputValue()).toBe('hello');
    await waitFor('all nodes are on the genesis block', async () => {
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

    const journey = page.getByLabel('Progress of your entry');
    await waitFor(
      'the entry is in block 1 at every node',
      async () => (await journey.getByText('block 1').count()) === 3,
    );
    expect(await journey.innerText()).toMatch(/^“hello”\s+A\s+node-1\s+block 1\s/);
    const [text, stops] = [
      await journey.getByRole('link').first().boundingBox(),
      await journey.getByRole('list').boundingBox(),
    ];
    expect(stops!.x, 'the progress is beside the text').toBeGreaterThan(text!.x + text!.width);
    // Each of the other two nodes has a delay, which appears both beside its chip and in the progress text.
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

  it('shows the progress of an entry at nodes that the page has reached only after the post', async () => {
    const { promise: posted, resolve: release } = Promise.withResolvers<void>();
    const { page } = await visit(browser, network.nodes[0], {
      prepare: async (target) => {
        await target.route('**/lab/nodes', async (route) => {
          await posted;
          await route.continue();
        });
      },
    });
    await page.getByRole('button', { name: 'Post to node-1' }).click();
    const stages = page.getByLabel('Progress of your entry').getByText(/^block \d/);
    await stages.waitFor();
    await converged(network.nodes);
    release();
    await waitFor('the entry is in a block at every node', async () => (await stages.count()) === 3);
    await page.context().close();
  });

  it('shows the tips of the peers without a node list, and contacts no other host', async () => {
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
  ])('draws the chips of %s without overlap, pointing to their block', async (_name, count, width) => {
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

  it('loads no code and no texts for coins on a network without them, until their lesson is opened', async () => {
    await network.nodes[0].post('/mine', { blocks: 1 });
    const { page, requests } = await visit(browser, network.nodes[0]);
    // Code names the texts that it shows, so the names give both away.
    const filesForCoins = (): string[] =>
      requests
        .flatMap((url) => /assets\/.+\.js$/.exec(url) ?? [])
        .filter((file) =>
          /\bmoney\.(lesson|wallet|pay|payment|source)\./.test(readFileSync(`dist/page/${file}`, 'utf8')),
        );
    await page.getByText('All 3 nodes agree on block').waitFor();
    await page.goto(`${network.nodes[0].url}/#/block/1`);
    await page.locator('.block-page').waitFor();
    await page.goto(`${network.nodes[0].url}/?learn=2`);
    await page.locator('.learn .task').waitFor();
    expect(filesForCoins()).toEqual([]);
    await page.getByRole('link', { name: 'Money', exact: true }).click();
    await page.getByText('This lesson needs a network with coins').waitFor();
    expect(filesForCoins().length).toBeGreaterThanOrEqual(2);
    await page.context().close();
  });

  it('loads at most 100 kB compressed for the first view, and 400 kB including lazily loaded files', () => {
    const page = resolve('dist/page');
    const files = readdirSync(page, { recursive: true })
      .map(String)
      .filter((name) => name.endsWith('.gz'))
      // A reader loads only one language, so count only French.
      .filter((name) => !/\/(first|later|money)-(?!fr-)/.test(name));
    const totalSize = (names: readonly string[]): number =>
      names.reduce((sum, name) => sum + statSync(`${page}/${name}`).size, 0);
    // index.html references every file of the first view except the worker and the texts, which the script requests.
    const html = readFileSync(`${page}/index.html`, 'utf8');
    const isFirst = (name: string): boolean =>
      /index[.]html|hub-worker|first-fr/.test(name) || html.includes(name.slice(0, -3));
    const first = files.filter(isFirst);
    expect(first.length).toBeGreaterThanOrEqual(5);
    expect(totalSize(first)).toBeLessThanOrEqual(MAX_FIRST_VIEW_BYTES);
    expect(totalSize(files)).toBeLessThanOrEqual(MAX_TOTAL_BYTES);
  });

  it('fits a projector and a phone without horizontal scrolling', async () => {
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
