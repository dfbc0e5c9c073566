import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { converged } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { blockNames, openBrowser, visit } from './browser.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

/** Timeout for a partition to heal. Disconnected nodes redial on their own schedule. */
const HEAL_MS = 90_000;

describe('a reorganisation', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({ labs: [1] });
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('is reported above the tree, announced to screen readers, and can be replayed forwards and backwards', async () => {
    const { nodes } = network;
    const [one, two] = nodes;
    await one.post('/mine', {});
    await converged(nodes, ({ length }) => length === 2);
    const { page, faults } = await visit(browser, one);
    await page.getByText('All 3 nodes agree on block 1.').waitFor();

    for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/disconnect`, {});
    await one.submit('on one side');
    await one.post('/mine', {});
    await two.post('/mine', { blocks: 3 });
    await page.getByText('Split: node-1 against node-2 and node-3; 1 and 3 blocks since block 1.').waitFor();
    expect(await page.locator('h1').innerText()).toBe('The network is split.');
    const notes = await page.locator('.tree .note').allTextContents();
    expect(notes).toEqual(['1 block since the fork', '3 blocks: more work']);
    const announced: string[] = [];
    await page.exposeFunction('onAnnouncement', (text: string) => announced.push(text));
    await page.evaluate(() => {
      const element = document.querySelector('[role=status]')!;
      const { onAnnouncement } = window as unknown as { onAnnouncement(this: void, text: string): void };
      new MutationObserver(() => onAnnouncement(element.textContent)).observe(element, {
        childList: true,
        characterData: true,
        subtree: true,
      });
    });
    for (const other of ['node-2', 'node-3']) await one.post(`/peers/${other}/connect`, {});
    await page.getByText('All 3 nodes agree on block 4.').waitFor({ timeout: HEAL_MS });

    const words =
      'node-1 changed branch after block 1: 1 block disconnected, 3 connected. 1 entry went back to the mempool.';
    const news = page.locator('.news');
    await news.getByText(words).waitFor();
    await waitFor('the reorganisation is announced', () => announced.includes(words));
    await waitFor('all nodes are on block 4', async () =>
      (await blockNames(page)).some((name) => /^Block 4, .*node-1, node-2 and node-3 are here$/.test(name)),
    );
    const { blocks } = await one.get<Forks>('/forks');
    const now = Object.fromEntries(blocks.map(({ hash, status }) => [hash, status]));
    await expectTree(page, now);

    // Mine enough blocks that all but the newest are folded.
    await one.post('/mine', { blocks: 12 });
    await page.getByText('All 3 nodes agree on block 16.').waitFor();
    await page.getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('link', { name: 'Present' }).click();
    await page.getByRole('link', { name: 'All panels' }).waitFor();
    await news.getByRole('button', { name: 'Replay' }).click();
    const bar = page.getByLabel('Replay of a reorganisation');
    const hashOf = (height: number, status: string): string =>
      blocks.find((block) => block.height === height && block.status === status)!.hash;
    const [old, second, third, fourth] = [
      hashOf(2, 'side'),
      hashOf(2, 'active'),
      hashOf(3, 'active'),
      hashOf(4, 'active'),
    ];
    const before = { ...now, [old]: 'active', [second]: 'side', [third]: 'side', [fourth]: 'side' };
    const steps = [
      ['node-1 is on block 2. A branch with more work has arrived.', before],
      [
        'Block 2 is disconnected: the branches split at block 1. 1 entry went back to the mempool.',
        { ...before, [old]: 'side' },
      ],
      ['Block 2 of the other branch is connected.', { ...before, [old]: 'side', [second]: 'active' }],
      ['Block 3 of the other branch is connected.', { ...now, [fourth]: 'side' }],
      ['Block 4 of the other branch is connected. node-1 is on the branch with the most work', now],
    ] as const;
    const check = async ([text, tree]: (typeof steps)[number]): Promise<void> => {
      expect((await bar.innerText()).replaceAll('\n', ' ')).toContain(text);
      await expectTree(page, tree);
      const others = (await blockNames(page)).filter((name) => /; (node-1, )?node-2 and node-3 are here$/.test(name));
      expect(others).toEqual([expect.stringMatching(/^Block 4, /)]);
    };
    for (const [i, step] of steps.entries()) {
      if (i > 0) await bar.getByRole('button', { name: 'Next' }).click();
      await check(step);
    }
    expect(await bar.getByRole('button', { name: 'Next' }).isDisabled()).toBe(true);
    for (const step of steps.toReversed().slice(1)) {
      await bar.getByRole('button', { name: '← Back' }).click();
      await check(step);
    }
    await bar.getByRole('button', { name: 'Back to now' }).click();
    await waitFor('the newest block is drawn', async () =>
      (await blockNames(page)).some((name) => name.startsWith('Block 16, ')),
    );
    // The replay must still be complete after a reload, when the nodes report its blocks only as part of a summarised
    // run.
    await one.post('/mine', { blocks: 40 });
    await page.reload();
    await page.getByText('All 3 nodes agree on block 56.').waitFor();
    await page.getByRole('button', { name: 'Replay' }).click();
    for (const [i, step] of steps.entries()) {
      if (i > 0) await bar.getByRole('button', { name: 'Next' }).click();
      await check(step);
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('is not suggested by blocks that arrive while the page loads', async () => {
    const [one] = network.nodes;
    const { length } = await one.chain();
    const prepare = async (fresh: Page): Promise<void> => {
      await fresh.route(
        `${one.url}/forks?*`,
        async (route) => {
          await one.post('/mine', { blocks: 3 });
          await route.continue();
        },
        { times: 1 },
      );
      await fresh.addInitScript(() => {
        const heights: number[] = [];
        Object.assign(window, { heights });
        new MutationObserver(() => {
          const height = /\d+/.exec(document.querySelector('.newest')?.textContent ?? '');
          if (height !== null && heights.at(-1) !== Number(height[0])) heights.push(Number(height[0]));
        }).observe(document, { childList: true, characterData: true, subtree: true });
      });
    };
    const { page } = await visit(browser, one, { prepare });
    await page.getByText(`All 3 nodes agree on block ${length + 2}.`).waitFor();
    // The page draws this block after all earlier events.
    await one.post('/mine', {});
    await page.getByText(`All 3 nodes agree on block ${length + 3}.`).waitFor();
    const heights = await page.evaluate(() => (window as unknown as { heights: number[] }).heights);
    expect([heights.at(-1), heights]).toEqual([length + 3, heights.toSorted((a, b) => a - b)]);
    await page.context().close();
  });
});

/**
 * Expects the tree to contain exactly these blocks, given as hash and status. A block that is not active has a dashed
 * border.
 */
async function expectTree(page: Page, expected: Readonly<Record<string, string>>): Promise<void> {
  await waitFor('the tree is drawn', async () => {
    const drawn = await page.locator('.box.block > rect').evaluateAll((rects) =>
      rects.map((rect) => {
        const isDashed = getComputedStyle(rect).strokeDasharray !== 'none';
        return [rect.getAttribute('data-key')!, isDashed ? 'side' : 'active'];
      }),
    );
    expect(Object.fromEntries(drawn)).toEqual(expected);
    return true;
  });
}
