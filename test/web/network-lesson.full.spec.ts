// @alone: twelve nodes use both cores.
import { expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { play, SET_UP_MS } from './chapters.js';
import { setHidden } from './hide.js';
import { begins, link, startOnOwnChain } from './own-chain.js';

it('a cluster plays the lesson "Network" to its end, and returns from free play to the reader\'s chain', async () => {
  const directory = removableDirectory();
  const [browser, cluster] = await Promise.all([
    openBrowser(),
    ClusterProcess.start(directory.path, { mayGrow: true }),
  ]);
  onTestFinished(async () => {
    await Promise.all([browser.close(), cluster.stop()]);
    directory.remove();
  });
  const ownTip = await cluster.mine(1, 2);
  await cluster.agree(ownTip, 1, 2, 3);
  const minings = await Promise.all([1, 2, 3].map(async (n) => (await cluster.lab(n)).mining));
  const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=network', reducedMotion: 'reduce' });
  page.setDefaultTimeout(SET_UP_MS);
  const press = (name: string | RegExp): Promise<void> => page.getByRole('button', { name }).click();

  const endings = [
    'No node needs a list of all nodes.',
    'and caught up too.',
    'One kill broke the star into 13 parts.',
    'So blocks must be rare',
  ];
  for (const [i, ending] of endings.entries()) {
    if (i > 0) await press(/^Next: /);
    await begins(page, i + 1);
    expect(await play(page)).toContain(ending);
  }

  await press('Play freely on the map');
  await page.getByText(/^All 14 nodes agree/).waitFor();
  await page.getByRole('group', { name: 'Select a node or a link' }).waitFor();
  await expect.poll(async () => (await cluster.lab(1)).shape, { timeout: SET_UP_MS }).toBeUndefined();

  await press('Back to my chain');
  await page.getByText('All 3 nodes agree on block 2.').waitFor();
  for (const n of [1, 2, 3]) {
    const lab = await cluster.lab(n);
    expect([lab.cluster!.nodes.length, lab.mining]).toEqual([3, minings[n - 1]]);
    expect((await cluster.get<Status>(n, '/status')).tip).toBe(ownTip);
  }
}, 900_000);

/** Returns the blocks that any of the nodes has from this height on. */
async function storedBlocks(urls: readonly string[], lowest: number): Promise<Forks['blocks']> {
  const stored = new Map<string, Forks['blocks'][number]>();
  for (const url of urls) {
    const forks = async (query: string): Promise<Forks> =>
      (await fetch(`${url}/forks${query}`)).json() as Promise<Forks>;
    const { tip } = await forks('');
    // The node folds no range of five heights.
    for (let from = lowest; from <= tip.height; from += 5) {
      for (const block of (await forks(`?from=${from}&to=${from + 4}`)).blocks) stored.set(block.hash, block);
    }
  }
  return [...stored.values()];
}

it('counts the blocks of a race as the nodes of a cluster do, in a hidden tab and in a visible one', async () => {
  const [browser, chain] = await Promise.all([openBrowser(), startOnOwnChain({ mayGrow: true })]);
  onTestFinished(async () => void (await Promise.all([browser.close(), chain.stop()])));
  const { cluster, status } = chain;
  const { page } = await visit(browser, { url: cluster.url(1) }, { bypassCSP: true, path: '?learn=21' });
  page.setDefaultTimeout(SET_UP_MS);
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  await begins(page, 4);
  const urls = (await cluster.lab(1)).cluster!.nodes.map(({ url }) => url);
  expect(urls).toHaveLength(12);

  await page.getByRole('radio', { name: /^Long delay/ }).check();
  for (const [name, isHidden, nextButton] of [
    ['Long delay', true, 'Send a test block'],
    ['Short delay', false, 'And in Bitcoin?'],
  ] as const) {
    await press('Send a test block');
    await page.locator('fieldset:enabled input[name=guess]').first().check();
    const from = (await status()).height + 1;
    await page.locator('.learn .task button.primary').click();
    await setHidden(page, isHidden);
    await page.getByRole('button', { name: nextButton }).waitFor();
    await setHidden(page, false);

    const picture = page.locator('.stale-picture section', { hasText: name });
    const to = from + (await picture.locator('.is-kept').count()) - 1;
    const stored = await storedBlocks(urls, from);
    const found = stored.filter(({ height }) => height <= to);
    const stale = found.filter((block) => block.status !== 'active');
    const text = await picture.innerText();
    expect(text).toMatch(new RegExp(`Stale: ${stale.length} of ${found.length}\\s`));
    expect(text).toMatch(/A block every\s+[\d.,]+\sm?s/);
    expect(await picture.locator('.is-stale').count()).toBe(stale.length);
    // The count leaves out only a block that decided a tie at the last height.
    const couldTie = stale.some(({ height }) => height === to);
    expect(stored.length - found.length).toBeLessThanOrEqual(couldTie ? 1 : 0);
  }

  expect(await seriousFaults(page)).toEqual([]);

  // After a reset of the lab, the race must give no result.
  await press('And in Bitcoin?');
  await press('Once more');
  await press('Send a test block');
  await page.locator('fieldset:enabled input[name=guess]').first().check();
  await press('Let all of them mine');
  await page.getByText(/^[1-9]\d* of 30 blocks\./).waitFor();
  await cluster.command(1, 'lab', 'reset');
  await page.locator('.learn .error', { hasText: 'changed outside it' }).waitFor();

  await link(page, 'Close').click();
  await chain.waitUntilBack();
}, 600_000);
