import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StoredBlock, TransactionStatus } from '../../src/client/answers.js';
import { Http } from '../../src/client/http/http.js';
import { ABSENT_MS } from '../../src/client/lab/lab-absence.js';
import { fingerprintOf } from '../../src/consensus/ssh-signature.js';
import { memberFolder, writeMembers } from '../support/members.js';
import { converged, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { armourOf, testKey } from '../support/signing.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, verdicts, visit, type Visit, type VisitOptions } from './browser.js';
import { play } from './chapters.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const BLOCKS = 5;
const TOKEN = 'correct-horse';
const SIGNED = 'I owe you 5';

const open = (browser: Browser, node: NodeProcess, options: VisitOptions = {}): Promise<Visit> =>
  visit(browser, node, { reducedMotion: 'reduce', ...options });

/** Sends the edited block, and returns what the page shows for each receiver. */
async function send(page: Page, name = /^Send block \d+ from node-3$/): Promise<string[]> {
  const receivers = page.locator('.verdicts li');
  const errors = page.locator('.cheat .error');
  // The verdicts on an earlier version of the block must be gone.
  expect(await receivers.count()).toBe(0);
  await page.getByRole('button', { name }).click();
  await receivers.or(errors).first().waitFor();
  expect(await errors.allInnerTexts()).toEqual([]);
  return receivers.allInnerTexts();
}

/** One text in 256 meets the target by chance, so this tries texts until every block misses it. */
async function edit(page: Page, text: string): Promise<string> {
  for (let typed = text; ; typed += '!') {
    await page.fill('#past-text', typed);
    if ((await verdicts(page)).every((code) => code === 'high-hash')) return typed;
  }
}

/** Mines the edited block and the later ones again. */
async function repair(page: Page): Promise<void> {
  await waitFor('all blocks are valid', async () => {
    const button = page.getByRole('button', { name: /^Mine .* again$/, disabled: false });
    if ((await button.count()) > 0) await button.click();
    return (await verdicts(page)).every((code) => code === 'valid');
  });
}

const fields = (page: Page, name: string): Promise<string[]> =>
  page.locator(`.judged [data-field=${name}]`).allInnerTexts();

/** Sends the token, which only some of these networks require. */
async function write<T>({ url }: NodeProcess, path: string, body: object): Promise<T> {
  return (await new Http(url, { token: TOKEN }).json<T>('POST', path, body)).body;
}

/** Mines an entry with `later` blocks on top, and returns its height and the address at which it is edited. */
async function bury({ nodes }: ThreeNodes, text: string, later: number): Promise<{ height: number; path: string }> {
  const [one] = nodes;
  const { length: height } = await one.chain();
  const { id } = await write<{ id: string }>(one, '/blocks', { data: text });
  await write(one, '/mine', { blocks: later + 1 });
  await converged(nodes, ({ length }) => length === height + later + 1);
  return { height, path: `#/past/${height}/${id}` };
}

/** Returns the first entry of the block at this height, for each node. */
function textsAt({ nodes }: ThreeNodes, height: number): Promise<unknown[]> {
  return Promise.all(
    nodes.map(async (node) => (await node.get<StoredBlock>(`/blocks/${height}`)).transactions[1]?.data),
  );
}

const fromBoth = (verdict: RegExp): unknown[] => [expect.stringMatching(verdict), expect.stringMatching(verdict)];

describe('editing the past', () => {
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    // The target changes at heights 14 and 28.
    const all = { BLOCKCHAIN_RETARGET_INTERVAL: '14', BLOCKCHAIN_TARGET_SPACING_SECONDS: '60' };
    network = await startThreeNodes({ labs: [1, 2, 3], all });
    for (let i = 1; i <= BLOCKS; i++) {
      await network.nodes[0].submit(`entry ${i}`);
      await network.nodes[0].post('/mine', {});
      await converged(network.nodes, ({ length }) => length === i + 1);
    }
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('invalidates every later block, requires mining them again, and still convinces no node', async () => {
    const [one] = network.nodes;
    const before = await one.chain();
    const { page, faults } = await open(browser, one, { path: '#/block/2', bypassCSP: true });
    await page.getByRole('link', { name: 'Edit the past' }).click();
    await page.getByText('Every block is valid.').waitFor();
    expect(await verdicts(page)).toEqual(Array(4).fill('valid'));
    const [roots, hashes] = [await fields(page, 'root'), await fields(page, 'hash')];

    await edit(page, 'under the old header');
    expect(await send(page, /old header/)).toEqual(fromBoth(/already has this block.*No penalty for node-3/s));

    await edit(page, 'something else');
    const [newRoots, newHashes] = [await fields(page, 'root'), await fields(page, 'hash')];
    expect(newRoots.map((root, i) => root === roots[i])).toEqual([false, true, true, true]);
    expect(newHashes.filter((hash) => hashes.includes(hash))).toEqual([]);
    expect((await fields(page, 'previous')).slice(1)).toEqual(newHashes.slice(0, -1));
    expect(await page.locator('.real [data-field=hash]').allInnerTexts()).toEqual(hashes);
    expect(await seriousFaults(page)).toEqual([]);
    expect(await send(page)).toEqual(fromBoth(/refused it: work is missing.*high-hash.*node-3 is banned/s));

    await page.getByRole('button', { name: 'Mine block 2 again' }).click();
    await page.getByText(/Block \d is valid again/).waitFor();
    expect(await send(page)).toEqual(fromBoth(/stored it as a side block.*No penalty for node-3/s));
    await page.locator('.messages').getByText('new block 2').first().waitFor();
    expect(await page.getByRole('button', { name: 'Send block 2' }).isDisabled()).toBe(true);
    await page.getByRole('button', { name: /later blocks? again/ }).click();
    await page.getByText('Still, node-1, node-2 and node-3 would stay on their chain.').waitFor();
    expect(await verdicts(page)).toEqual(Array(4).fill('valid'));
    await page.getByText('in a tie a node keeps the chain that it saw first').waitFor();

    await one.submit('meanwhile');
    await one.post('/mine', {});
    await page.getByText('theirs has more').waitFor();
    const after = await one.chain();
    expect(after.blocks.slice(0, BLOCKS + 1)).toEqual(before.blocks);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('explains the 80 bytes of a header, and compares its hash with the target', async () => {
    const [one] = network.nodes;
    const { page, faults } = await open(browser, one, { path: '#/block/3' });
    await page.getByText('That is the proof of work.').waitFor();
    const { headers } = await one.get<{ headers: string[] }>('/headers?from=3&limit=1');
    const bytes = await page.locator('.field').allInnerTexts();
    expect(bytes.join('').replace(/\s/g, '')).toBe(headers[0]);
    const names: string[] = [];
    for (const field of await page.locator('.field').all()) {
      await field.focus();
      names.push((await page.locator('.about-field h3').innerText()).replace(/\s+/g, ' '));
    }
    expect(names).toEqual([
      'version bytes 0 to 3',
      'previous hash bytes 4 to 35',
      'Merkle root bytes 36 to 67',
      'time bytes 68 to 71',
      'bits bytes 72 to 75',
      'nonce bytes 76 to 79',
    ]);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('cannot rewrite a signed entry, whose author appears in the mempool, block and entry views', async () => {
    const [one] = network.nodes;
    const author = fingerprintOf(testKey('alice').publicKey);
    const { blocks, length: height } = await one.chain();
    await one.post('/blocks', { data: SIGNED, signature: armourOf(SIGNED, blocks[0]!.hash) });
    const { page, faults } = await open(browser, one);
    await page.getByText(`signed by ${author.slice(0, 18)}…`).waitFor();
    await page.getByRole('link', { name: SIGNED }).click();
    await page.getByText(author, { exact: true }).waitFor();
    await page.getByRole('link', { name: 'SSH signature' }).waitFor();

    await one.post('/mine', {});
    await page.goto(`${one.url}/#/block/${height}`);
    await page.getByText(`signed by ${author.slice(0, 18)}…`).waitFor();
    await page.getByRole('link', { name: 'Edit the past' }).click();
    await page.getByText('Every block is valid.').waitFor();
    await edit(page, 'I owe you 500');
    await page.getByRole('button', { name: `Mine block ${height} again` }).click();
    await page.getByText('no node will ever accept it. The text is signed').waitFor();
    expect(await verdicts(page)).toEqual(['bad-sig']);
    await converged(network.nodes, ({ length }) => length === height + 1);
    expect(await send(page)).toEqual(fromBoth(/refused it: signature does not match.*bad-sig.*node-3 is banned/s));
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('lets the reader win in chapter 3, and leaves the nodes in agreement with an empty mempool', async () => {
    const [one] = network.nodes;
    const { length: height } = await one.chain();
    const viewport = { width: 390, height: 844 };
    // With motion, because the page then replays the reorganisation, which must not displace the card.
    const { page, faults } = await visit(browser, one, { path: '?learn=3', locale: 'de', viewport });
    expect(await play(page)).toMatch(/Seitenblock.*Erst mehr Arbeit.*zurück in den Mempool/s);
    await page.evaluate(() => scrollTo(0, 0));
    const card = (await page.locator('.judged li').first().boundingBox())!;
    expect(card.y + card.height).toBeLessThan((await page.locator('.learn').boundingBox())!.y);
    expect(await textsAt(network, height)).toEqual(Array(3).fill('Anna schuldet Ben 500 Euro'));
    const { length } = await one.chain();
    expect(await textsAt(network, length - 1)).toEqual(Array(3).fill('Anna schuldet Ben 5 Euro'));
    for (const node of network.nodes) expect(await node.get('/lab')).toMatchObject({ banned: [] });
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('publishes a branch across a retarget, although the nodes have caught up, and the original is mined again', async () => {
    const [one] = network.nodes;
    // The first block of the interval is then further back than the headers for the median time.
    await bury(network, 'filler', 25 - (await one.chain()).length);
    const { height, path } = await bury(network, 'Party at eight', 1);
    expect(height).toBe(26);
    const { page, faults } = await open(browser, one, { path });
    const text = await edit(page, 'Party at nine');
    await repair(page);
    await page.getByRole('button', { name: 'Mine until you are ahead' }).click();
    await page.getByRole('button', { name: 'Publish your branch' }).waitFor();
    await one.post('/mine', { blocks: 2 });
    await page.getByRole('button', { name: 'Catch up and publish' }).click();

    await page.getByText('node-1, node-2 and node-3 switched to your branch').waitFor();
    expect(await textsAt(network, height)).toEqual(Array(3).fill(text));
    await page.locator('.real').getByText(text).waitFor();
    await page.getByText('returned it to the mempool, so it will be mined again').waitFor();
    const { length } = await one.chain();
    await one.post('/mine', {});
    await page.getByText(`it is now in block ${length}, after yours`).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('says why it does not race from a deep block', async () => {
    const { path } = await bury(network, 'long ago', 21);
    const { page } = await open(browser, network.nodes[0], { path });
    await edit(page, 'never');
    await repair(page);
    await page.getByText('This block is more than 20 blocks deep.').waitFor();
    expect(await page.getByRole('button', { name: /ahead|publish/i }).count()).toBe(0);
    await page.context().close();
  });

  it('shows the verdicts although the sender responds to nothing for some seconds', async () => {
    const { path } = await bury(network, 'on a busy machine', 0);
    const { page } = await open(browser, network.nodes[0], { path, prepare: (fresh) => fresh.clock.install() });
    await edit(page, 'without work');
    await page.route('**/health/live', () => undefined);
    const checked = page.waitForRequest('**/health/live');
    await page.route('**/lab/cheat', async (route) => {
      await checked;
      await page.clock.fastForward(2 * ABSENT_MS);
      await route.continue();
    });
    expect(await send(page)).toEqual(fromBoth(/high-hash.*node-3 is banned/s));
    await page.context().close();
  });
});

describe('obstacles to publishing an edited past', () => {
  const processes = useNodeProcesses();
  let browser: Browser;
  let network: ThreeNodes;
  beforeAll(async () => {
    browser = await openBrowser();
    network = await startThreeNodes({
      labs: [2, 3],
      all: { HTTP_WRITE_TOKEN: TOKEN },
      first: { BLOCKCHAIN_MAX_REORG_DEPTH: '2' },
    });
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
  });

  it('explains an invalid text, the missing lab, and the limit on reorganisations', async () => {
    const [one] = network.nodes;
    const { path } = await bury(network, 'Party at eight', 0);
    const { page, faults } = await open(browser, one, { path });
    await page.fill('#past-text', '');
    if ((await verdicts(page))[0] === 'high-hash') await page.getByRole('button', { name: 'Mine block 1' }).click();
    await page.getByText('No work can make block 1 valid: an entry is empty.').waitFor();

    await edit(page, 'Party at nine');
    await repair(page);
    await page.getByRole('button', { name: 'Mine until you are ahead' }).click();
    await page.getByText('Publishing needs the lab').waitFor();
    await write(one, '/mine', { blocks: 2 });
    await page.getByText('This node is set to undo at most 2 blocks').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('asks for a token before it publishes, and reaches a node without the lab through the others', async () => {
    const { height, path } = await bury(network, 'Lunch at one', 0);
    const { page } = await open(browser, network.nodes[1], { path });
    const text = await edit(page, 'Lunch at two');
    await repair(page);
    await page.getByRole('button', { name: 'Mine until you are ahead' }).click();
    await page.getByRole('button', { name: 'Publish your branch' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
    await page.locator('.past .error').getByText('this request needs a token').waitFor();
    expect(await textsAt(network, height)).toEqual(Array(3).fill('Lunch at one'));

    await page.getByRole('button', { name: 'Publish your branch' }).click();
    await page.getByRole('dialog').locator('input').fill(TOKEN);
    await page.keyboard.press('Enter');
    await page.getByText('You changed the past').waitFor();
    await waitFor('all nodes have the text', async () => (await textsAt(network, height)).every((at) => at === text));
    await page.context().close();
  });

  it('says that no work undoes a final block', async () => {
    const node = await processes.create('node-1', {
      NETWORK_NAME: 'ours',
      MEMBERS_LIST: writeMembers(processes.path, ['acme']),
      MEMBERS_FOLDER: memberFolder(processes.path, 'acme'),
      BLOCKCHAIN_DIFFICULTY: '2',
    });
    node.spawn([]);
    await node.ready();
    const id = await node.submit('shipped');
    const { block } = await node.get<TransactionStatus>(`/transactions/${id}?wait=final`);
    const { page } = await open(browser, node, { path: `#/past/${block?.index}/${id}` });
    await edit(page, 'lost');
    await repair(page);
    await page.getByText('is final: the members voted for it').waitFor();
    expect(await page.getByRole('button', { name: /ahead|publish/i }).count()).toBe(0);
    await page.context().close();
  });
});
