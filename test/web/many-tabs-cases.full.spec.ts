import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { openBrowser, visit } from './browser.js';

describe('the page under everyday conditions', () => {
  const processes = useSharedProcesses();
  let browser: Browser;
  let node: NodeProcess;
  beforeAll(async () => {
    browser = await openBrowser();
    node = await processes.create('node-1', { BLOCKCHAIN_DIFFICULTY: '1' });
    await node.spawn().ready();
    await node.post('/mine', {});
  });
  afterAll(() => browser.close());

  it('asks for a reload when the node has a newer page, and when a translation tool has replaced its texts', async () => {
    const { page } = await visit(browser, node);
    await page.getByText(/^node-1 is on block/).waitFor();
    await page.route(`${node.url}/`, (route) =>
      route.fulfill({
        contentType: 'text/html',
        body: '<script type="module" src="./assets/index-newer.js"></script>',
      }),
    );
    await node.kill('SIGKILL');
    await page.getByRole('heading', { name: 'node-1 is not responding.' }).waitFor();
    await node.spawn().ready();
    await page.getByText('The node was upgraded and has a newer page.').waitFor();
    await page.unroute(`${node.url}/`);
    await page.getByRole('button', { name: 'Reload' }).click();
    await page.getByText(/^node-1 is on block/).waitFor();
    expect(await page.getByRole('button', { name: 'Reload' }).count()).toBe(0);

    // Replace each text node in the way that Google Translate does.
    await page.evaluate(() => {
      const texts = document.createTreeWalker(document.getElementById('page')!, NodeFilter.SHOW_TEXT);
      const all: Text[] = [];
      while (texts.nextNode() !== null) all.push(texts.currentNode as Text);
      for (const text of all) {
        const font = document.createElement('font');
        font.textContent = `«${text.data}»`;
        text.replaceWith(font);
      }
    });
    await page.getByText('Turn the translation off, then reload.').waitFor();
    await page.context().close();
  });

  it('finds ids, links and texts in the forms in which users paste them', async () => {
    const text = 'It\u2019s M\u00fcller';
    const id = await node.submit(text);
    const { hash, index } = await vi.waitFor(
      async () => {
        const { block } = await node.get<{ block: { hash: string; index: number } | null }>(`/transactions/${id}`);
        return { hash: block!.hash, index: block!.index };
      },
      { timeout: 60_000 },
    );
    const digest = 'c0ffee12'.repeat(8);
    const stamp = await node.post<{ id: string }>('/blocks', {
      data: 'a stamp',
      salt: digest,
      timestamp: new Date().toISOString(),
    });
    const { page } = await visit(browser, node);
    for (const [pasted, href] of [
      [`sha256:${digest.toUpperCase()}`, `#/entry/${stamp.id}`],
      [`"${id.toUpperCase()}"`, `#/entry/${id}`],
      [`${id.slice(0, 40)}\u200b ${id.slice(40)}`, `#/entry/${id}`],
      [`${id.slice(0, 8)}…${id.slice(-4)}`, `#/entry/${id}`],
      [`${node.url}/#/block/${hash}`, `#/block/${hash}`],
      [`block ${index}`, `#/block/${hash}`],
      [" it's  mu\u0308ller ", `#/entry/${id}`],
    ]) {
      await page.getByRole('searchbox').fill(pasted!);
      await page.getByRole('searchbox').press('Enter');
      await page.locator(`.hits a[href="${href}"]`).waitFor();
    }
    // Chat programs include the full stop after a URL in the link.
    await page.goto(`${node.url}/#/entry/${id}.`);
    await page.getByRole('heading', { name: /^Entry/ }).waitFor();
    await page.getByText(text).first().waitFor();
    await page.context().close();
  });

  it('refuses a pasted text that is too long instead of truncating it', async () => {
    const { page } = await visit(browser, node);
    await page.getByText(/^node-1 is on block/).waitFor();
    await page.locator('#entry').selectText();
    await page.keyboard.insertText('x'.repeat(16_385));
    await page.getByRole('button', { name: 'Post to node-1' }).click();
    await page.getByRole('alert').getByText('at most 16384').waitFor();
    await page.context().close();
  });

  it('works without shared workers, and accepts a file dropped outside the drop zone', async () => {
    const { page } = await visit(browser, node, {
      // Some mobile browsers have no SharedWorker.
      prepare: async (opened) => {
        await opened.addInitScript(() => void Reflect.deleteProperty(globalThis, 'SharedWorker'));
      },
    });
    await page.getByText(/^node-1 is on block/).waitFor();
    await page.evaluate(() => {
      const data = new DataTransfer();
      data.items.add(new File(['no proof'], 'notes.txt'));
      document
        .querySelector('h1')!
        .dispatchEvent(new DragEvent('drop', { dataTransfer: data, bubbles: true, cancelable: true }));
    });
    await page.getByRole('heading', { name: 'Check a proof' }).waitFor();
    await page.locator('.drop-zone .error').waitFor();
    await page.context().close();
  });
});
