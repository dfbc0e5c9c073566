import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, Download, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { JsonProof } from '../../src/consensus/proofs/work/json-proof.js';
import { ProofError } from '../../src/consensus/proofs/proof-error.js';
import { verifyJsonProof } from '../../src/consensus/proofs/work/verify-proof.js';
import { converged } from '../support/node-process.js';
import { ProofChain } from '../support/proof-rig.js';
import { removableDirectory } from '../support/removable-directory.js';
import { armourOf, testKey } from '../support/signing.js';
import { fingerprintOf } from '../../src/consensus/ssh-signature.js';
import { TimeServers } from '../support/time-servers.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { chooseFromMenu } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const NETWORK = 'proof-page';
const TEXT = 'measured <b>4.2</b> bar';
const HEIGHT = 3;
/** Chain length, long enough for the page to fold some headers. */
const LENGTH = 16;

/** Returns the name of the check that rejects this proof when the same verifier runs in Node.js. */
function checkOf(proof: JsonProof): string {
  try {
    verifyJsonProof(JSON.stringify(proof));
    return 'valid';
  } catch (error) {
    return (error as ProofError).check;
  }
}

/** Increments the hex digit at index `at` as a click does, wrapping from f to 0. */
function incrementDigit(hex: string, at: number): string {
  return hex.slice(0, at) + ((Number.parseInt(hex[at]!, 16) + 1) % 16).toString(16) + hex.slice(at + 1);
}

const verdict = (page: Page): Promise<string> => page.locator('.verdict-card h3').innerText();
const focused = (page: Page): Promise<string> => page.evaluate(() => document.activeElement?.textContent?.trim() ?? '');
const field = (page: Page, name: string): Locator => page.getByRole('group', { name, exact: true });

async function downloaded(page: Page, name: string): Promise<Download> {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('link', { name, exact: true }).click(),
  ]);
  return download;
}

describe('the proof of an entry in the page', () => {
  let browser: Browser;
  let network: ThreeNodes;
  let time: TimeServers;
  let id: string;
  let proof: JsonProof;
  const files = removableDirectory();
  const open = (route: string, options: Parameters<typeof visit>[2] = {}): ReturnType<typeof visit> =>
    visit(browser, network.nodes[0], { path: route, reducedMotion: 'reduce', ...options });
  const checked = async (page: Page): Promise<void> => {
    await page.getByRole('button', { name: 'Check it here' }).click();
    await page.getByText('✓ The proof is valid.').waitFor();
  };

  beforeAll(async () => {
    browser = await openBrowser();
    time = await TimeServers.start();
    const first = { ANCHOR_CALENDARS: time.calendars.join() };
    network = await startThreeNodes({ all: { NETWORK_NAME: NETWORK }, first });
    const [one] = network.nodes;
    await one.post('/mine', { blocks: HEIGHT - 1 });
    for (const text of ['one', 'two', TEXT, 'four']) {
      const posted = await one.submit(text);
      if (text === TEXT) id = posted;
    }
    await one.post('/mine', { blocks: LENGTH - HEIGHT });
    await converged(network.nodes, ({ length }) => length === LENGTH);
    proof = await one.get<JsonProof>(`/transactions/${id}/proof`);
  });
  afterAll(async () => {
    await browser.close();
    await network.stop();
    time.close();
    files.remove();
  });

  it('downloads in three formats, identical to the REST responses, with the network in the file names', async () => {
    const [one] = network.nodes;
    const { page, faults } = await open(`#/entry/${id}`);
    for (const [name, format, ending] of [
      ['JSON', 'json', 'proof.json'],
      ['OpenTimestamps', 'ots', 'ots'],
      ['merkleblock', 'merkleblock', 'merkleblock'],
    ] as const) {
      const download = await downloaded(page, name);
      expect(download.suggestedFilename()).toBe(`${id}.${NETWORK}.${ending}`);
      const response = await fetch(`${one.url}/transactions/${id}/proof?format=${format}`);
      expect(readFileSync(await download.path()).equals(Buffer.from(await response.arrayBuffer())), format).toBe(true);
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('offers a Bitcoin proof once the node has an anchor, and says what only `ots verify` can check', async () => {
    const [one] = network.nodes;
    const { page, faults } = await open(`#/entry/${id}`);
    await page.getByRole('link', { name: 'merkleblock', exact: true }).waitFor();
    expect(await page.getByRole('link', { name: 'Bitcoin', exact: true }).count()).toBe(0);
    await one.post('/anchors', {});
    const height = time.confirm();
    await one.post('/anchors', {});
    await page.reload();
    const download = await downloaded(page, 'Bitcoin');
    expect(download.suggestedFilename()).toBe(`${id}.bitcoin.ots`);
    await page.locator('#proof-file').setInputFiles(await download.path());
    const words = `It is in Bitcoin block ${height.toLocaleString('en-US')}, according to the calendar: check it with`;
    await page.getByText(words).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('is checked in the browser, which states what it proves and what it does not', async () => {
    const { page, faults, requests } = await open(`#/block/${HEIGHT}`);
    await page.getByText(TEXT).waitFor();
    await page.locator('.entries li', { hasText: TEXT }).getByRole('link', { name: 'Proof…' }).click();
    await checked(page);
    const words = await page.locator('.verdict-card').innerText();
    expect(words).toContain(`The text "${TEXT}" is in block ${HEIGHT} of network ${NETWORK}`);
    expect(words).toContain(`with ${LENGTH - 1 - HEIGHT} blocks of work on it.`);
    expect(words).toContain('that no other chain has more work');
    await page.getByText(`node-1 confirms that block ${LENGTH - 1} is on its chain.`).waitFor();
    expect(await page.locator('.proof img, .proof b b').count()).toBe(0);
    expect(new Set(requests.map((url) => new URL(url).origin))).toEqual(new Set([network.nodes[0].url]));
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('names the check that detects a changed byte in the text, a sibling or a header, and Undo restores it', async () => {
    const { page, faults } = await open(`#/entry/${id}`);
    await checked(page);
    const cases = [
      { name: 'The bytes of the entry', at: proof.transaction.length - 1, part: 'transaction', breaks: 1 },
      // A changed id is not the hash of the entry, and also leads to a different root.
      { name: 'The id', at: 9, part: 'id', breaks: 2 },
      { name: 'Sibling 1', at: 20, part: 0, breaks: 1 },
      { name: 'Sibling 3', at: 63, part: 2, breaks: 1 },
      { name: `The 80 bytes of header ${HEIGHT}`, at: 159, part: 'header', breaks: 0 },
      { name: `The 80 bytes of header ${HEIGHT}`, at: 30, part: 'header', breaks: 0 },
    ] as const;
    for (const { name, at, part, breaks } of cases) {
      const changed: JsonProof =
        part === 'header'
          ? { ...proof, headers: proof.headers.with(HEIGHT - 1, incrementDigit(proof.headers[HEIGHT - 1]!, at)) }
          : typeof part === 'number'
            ? { ...proof, merkle: proof.merkle.with(part, incrementDigit(proof.merkle[part]!, at)) }
            : { ...proof, [part]: incrementDigit(proof[part], at) };
      const check = checkOf(changed);
      await field(page, name).locator(`[data-at="${at}"]`).click();
      await page.getByText(`(check ${check})`).waitFor();
      expect(await page.locator('.same-mark.bad').count(), name).toBe(breaks);
      await page.getByRole('button', { name: 'Undo', exact: true }).click();
      await page.getByText('✓ The proof is valid.').waitFor();
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('leads a forger through each check that still fails, up to the proof of work', async () => {
    const { page, faults } = await open(`#/entry/${id}`);
    await checked(page);
    await field(page, 'The bytes of the entry')
      .locator(`[data-at="${proof.transaction.length - 1}"]`)
      .click();
    await page.getByText('(check transaction)').waitFor();
    await page.getByRole('button', { name: 'Write the new id into the proof' }).click();
    await page.getByText('(check merkle)').waitFor();
    await page.getByRole('button', { name: 'Write the new Merkle root into the header' }).click();
    await page.getByText('but the work is still missing').waitFor();
    expect(await verdict(page)).toMatch(/\(check (work|link)\)$/);
    await page.getByRole('button', { name: 'Undo all' }).click();
    await page.getByText('✓ The proof is valid.').waitFor();
    await page.getByRole('button', { name: 'Change a byte at random' }).click();
    await page.getByText(/^You changed byte \d+ of /).waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('can be edited with the keyboard alone, and announces changes to screen readers', async () => {
    const { page, faults } = await open(`#/entry/${id}`);
    await page.getByRole('button', { name: 'Check it here' }).focus();
    await page.keyboard.press('Enter');
    await page.getByText('✓ The proof is valid.').waitFor();
    expect(await focused(page)).toBe('Check it here');
    const digit = field(page, 'Sibling 1').locator('[data-at="0"]');
    await digit.focus();
    const other = proof.merkle[0]![1] === '0' ? '1' : '0';
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press(other);
    await page.getByText('(check merkle)').waitFor();
    expect(await page.locator('[role=status]', { hasText: 'You changed byte 0 of sibling 1.' }).count()).toBe(1);
    expect(await page.evaluate(() => document.activeElement?.getAttribute('aria-label'))).toMatch(
      /^byte 1, first digit: /,
    );
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('ArrowDown');
    expect(await page.evaluate(() => document.activeElement?.getAttribute('aria-label'))).toMatch(
      new RegExp(`^byte 0, first digit: ${proof.merkle[0]![0]}, changed$`),
    );
    expect(await page.getByRole('img', { name: /is not the Merkle root in the header of block/ }).count()).toBe(1);
    // When a button disappears or is disabled, the focus must move to a place from which the keyboard can continue.
    await page.getByRole('button', { name: 'Write the new Merkle root into the header' }).focus();
    await page.keyboard.press('Enter');
    await page.getByText('but the work is still missing').waitFor();
    expect(await focused(page)).toBe('Undo');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.getByText('✓ The proof is valid.').waitFor();
    expect(await focused(page)).toBe('Undo all');
    await page.getByRole('button', { name: 'show some' }).focus();
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'header 14' }).waitFor();
    expect(await focused(page)).toBe('header 5');
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('is checked from a file in any format, whether the file is valid, tampered with or not a proof', async () => {
    const [one] = network.nodes;
    const fetched = async (format: string): Promise<Buffer> =>
      Buffer.from(await (await fetch(`${one.url}/transactions/${id}/proof?format=${format}`)).arrayBuffer());
    const { page, faults } = await open('');
    await chooseFromMenu(page, 'Check a proof');
    const elsewhere = ProofChain.mine(3, () => ['elsewhere']);
    const [ots, block] = [await fetched('ots'), (await fetched('merkleblock')).toString()];
    const brokenOts = Buffer.from(ots);
    brokenOts[70]! ^= 1;
    for (const [name, content, outcome] of [
      ['a.json', JSON.stringify(proof), '✓ The proof is valid.'],
      ['b.json', JSON.stringify({ ...proof, pos: 0 }), '(check merkle)'],
      ['c.json', JSON.stringify(proof).slice(0, -9), '(check format)'],
      ['d.ots', ots, '✓ The proof is valid.'],
      ['e.ots', brokenOts, '(check merkle)'],
      ['f.merkleblock', block, '✓ The proof is valid.'],
      ['g.merkleblock', incrementDigit(block, block.length - 60), '(check merkle)'],
      ['h.txt', 'no proof', 'the file contains no proof'],
      ['i.json', JSON.stringify(elsewhere.json(1, 1)), '✓ The proof is valid, but for another network.'],
      [
        'j.json',
        JSON.stringify(elsewhere.signedJson(1, [testKey('alice')])),
        fingerprintOf(testKey('alice').publicKey),
      ],
    ] as const) {
      const path = join(files.path, name);
      await writeFile(path, content);
      await page.locator('#proof-file').setInputFiles(path);
      await page.getByText(name).waitFor();
      await page.getByText(outcome).waitFor();
    }
    // Drop a file instead of choosing it.
    const dropped = await page.evaluateHandle((text) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], 'dropped.json'));
      return transfer;
    }, JSON.stringify(proof));
    await page.dispatchEvent('.drop-zone', 'drop', { dataTransfer: dropped });
    await page.getByText('dropped.json').waitFor();
    await page.getByText('✓ The proof is valid.').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it.each(['light', 'dark'] as const)('has no serious axe-core violations in %s mode', async (colorScheme) => {
    const { page } = await open(`#/entry/${id}`, { colorScheme, bypassCSP: true });
    await checked(page);
    expect(await seriousFaults(page)).toEqual([]);
    await field(page, 'Sibling 1').locator('[data-at="0"]').click();
    await page.getByText('(check merkle)').waitFor();
    expect(await seriousFaults(page)).toEqual([]);
    await page.context().close();
  });

  it.each([390, 320])('fits a phone that is %i pixels wide', async (width) => {
    const { page, faults } = await open(`#/entry/${id}`, { viewport: { width, height: 800 } });
    await checked(page);
    const scrolled = (): Promise<number> => page.evaluate(() => document.documentElement.scrollWidth);
    expect(await scrolled()).toBeLessThanOrEqual(width);
    await field(page, 'Sibling 1').locator('[data-at="0"]').click();
    await page.getByRole('button', { name: 'Write the new Merkle root into the header' }).waitFor();
    expect(await scrolled()).toBeLessThanOrEqual(width);
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('loads its code only on demand', async () => {
    const { page, requests } = await open('');
    await page.getByText('All 3 nodes agree').waitFor();
    const scripts = (): string[] => requests.filter((url) => /\/assets\/.*[.](js|css)$/.test(url));
    const first = scripts().length;
    expect(scripts().filter((url) => /proof/.test(url))).toEqual([]);
    await page.goto(`${network.nodes[0].url}/#/proof/file`);
    await page.locator('#proof-file').waitFor();
    expect(scripts().length).toBeGreaterThan(first);
    await page.context().close();
  });

  // The remaining tests change the chain, so they must run last.
  it('explains what a pending entry lacks, appears once the entry is mined, and names the signer', async () => {
    const [one] = network.nodes;
    const genesis = (await one.chain()).blocks[0]!.hash;
    const { id: signed } = await one.post<{ id: string }>('/blocks', {
      data: 'I owe you 5',
      signature: armourOf('I owe you 5', genesis),
    });
    const { page, faults } = await open(`#/entry/${signed}`);
    await page.getByText('Not in a block yet.').waitFor();
    expect(await page.getByRole('button', { name: 'Check it here' }).count()).toBe(0);
    await page.getByRole('button', { name: 'Mine a block at node-1' }).click();
    await checked(page);
    const key = fingerprintOf(testKey('alice').publicKey);
    expect(await page.locator('.verdict-card').innerText()).toContain(
      `The owner of the key ${key} signed it for this network.`,
    );
    // Change one digit of the signature, then one digit of the text.
    for (const at of [100, 201]) {
      await field(page, 'The bytes of the entry').locator(`[data-at="${at}"]`).click();
      await page.getByText('(check signature)').waitFor();
      await page.getByRole('button', { name: 'Write the new id into the proof' }).click();
      await page.getByRole('button', { name: 'Write the new Merkle root into the header' }).click();
      await page.getByText('Only the owner of the key can make a new signature').waitFor();
      expect(await verdict(page)).toContain('(check signature)');
      await page.getByRole('button', { name: 'Undo all' }).click();
      await page.getByText('✓ The proof is valid.').waitFor();
    }
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it('reports that a reorganisation undid the block, and links to where the entry is now', async () => {
    const [one, two, three] = network.nodes;
    await converged(network.nodes, ({ tip }) => tip !== '');
    for (const other of ['node-1', 'node-2']) await three.post(`/peers/${other}/disconnect`, {});
    const undone = await three.submit('undone');
    await three.post('/mine', {});
    const { tip: lost } = await three.chain();
    const lostProof = await three.get<JsonProof>(`/transactions/${undone}/proof`);
    await one.post('/mine', { blocks: 3 });
    for (const other of ['node-1', 'node-2']) await three.post(`/peers/${other}/connect`, {});
    await waitFor(
      'node-3 is on the longer chain',
      async () => (await three.chain()).tip === (await two.chain()).tip,
      90_000,
    );
    const { page, faults } = await visit(browser, three, { path: `#/proof/${lost}/${undone}` });
    await page.getByText('This block was undone.').waitFor();
    expect(await page.getByRole('button', { name: 'Check it here' }).count()).toBe(0);
    await page.getByRole('link', { name: 'Where the entry is now' }).click();
    // The previous view shows the id and takes files too.
    await page.getByText('This block was undone.').waitFor({ state: 'detached' });
    await page.getByText(undone).first().waitFor();
    // The earlier proof is valid by itself, but its block is no longer on this node's chain.
    const path = join(files.path, 'lost.json');
    await writeFile(path, JSON.stringify(lostProof));
    await page.locator('#proof-file').setInputFiles(path);
    await page.getByText('✓ The proof is valid, but node-3 is on a different chain.').waitFor();
    expect(faults).toEqual([]);
    await page.context().close();
  });
});
