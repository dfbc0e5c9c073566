import { createServer, request as httpRequest, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { openBrowser, visit } from './browser.js';
import { chooseFromMenu } from './lab-controls.js';

/** More than the six connections that a browser opens to one host. */
const TABS = 8;
const PATH = '/chain-a';

/** Starts a reverse proxy that behaves like nginx with `location /chain-a/ { proxy_pass http://127.0.0.1:8091/; }`. */
async function proxyUnderPath(port: number): Promise<{ url: string; missed: string[]; server: Server }> {
  const missed: string[] = [];
  const server = createServer((request, response) => {
    if (!request.url!.startsWith(`${PATH}/`)) {
      missed.push(request.url!);
      response.writeHead(404).end();
      return;
    }
    const { method, headers } = request;
    const upstream = httpRequest(
      { host: '127.0.0.1', port, path: request.url!.slice(PATH.length), method, headers },
      (reply) => {
        response.writeHead(reply.statusCode!, reply.headers);
        reply.pipe(response);
      },
    );
    upstream.on('error', () => response.destroy());
    response.on('close', () => upstream.destroy());
    request.pipe(upstream);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${PATH}`, missed, server };
}

describe('the page under everyday conditions', () => {
  const processes = useSharedProcesses();
  let browser: Browser;
  let node: NodeProcess;
  beforeAll(async () => {
    browser = await openBrowser();
    node = await processes.create('node-1', { BLOCKCHAIN_DIFFICULTY: '1' });
    await node.spawn().ready();
  });
  afterAll(() => browser.close());

  it(`opens in ${TABS} tabs, posts from them, and updates all of them`, async () => {
    const { page: first } = await visit(browser, node, { reducedMotion: 'reduce' });
    const context = first.context();
    const pages = [first];
    for (let tab = 1; tab < TABS; tab++) {
      const page = await context.newPage();
      await page.goto(node.url);
      await page.getByRole('button', { name: 'Post to node-1' }).waitFor();
      pages.push(page);
    }
    for (const page of [first, pages.at(-1)!]) await page.getByRole('button', { name: 'Post to node-1' }).click();
    for (const page of pages) await page.getByText(/^node-1 is on block [12],/).waitFor();
    await context.close();
  });

  it("works under a proxy's path prefix, including the API pages", async () => {
    const { url, missed, server } = await proxyUnderPath(node.httpPort);
    const { page } = await visit(browser, { url }, { reducedMotion: 'reduce' });
    await page.getByText(/^node-1 is on block \d+,/).waitFor();
    await page.getByRole('button', { name: 'Post to node-1' }).click();
    await page.locator('.news').getByText('hello').waitFor();
    await chooseFromMenu(page, 'API');
    await page.locator('.opblock', { hasText: '/status' }).first().locator('button').first().click();
    await page.getByRole('button', { name: 'Try it out' }).click();
    await page.getByRole('button', { name: 'Execute' }).click();
    await page.getByText('"nodeId": "node-1"').first().waitFor();
    expect(missed.filter((path) => path !== '/favicon.ico')).toEqual([]);
    await page.context().close();
    server.closeAllConnections();
    server.close();
  });

  it('loads a missing part again, and reports an upgrade only if the node serves another page', async () => {
    const { page } = await visit(browser, node);
    await page.getByRole('button', { name: 'Post to node-1' }).waitFor();
    const openWithoutAssets = async (place: string): Promise<void> => {
      await page.route('**/assets/**', (route) => route.fulfill({ status: 404 }));
      await page.goto(`${node.url}/${place}`);
      await page.getByText('This part of the page could not be loaded. Reload the page.').waitFor();
    };
    await openWithoutAssets('#/block/0');
    await page.unroute('**/assets/**');
    await page.locator('.block-page').waitFor();
    await page.waitForFunction(() =>
      [...document.styleSheets].some(({ href, cssRules }) => href?.includes('block-page') && cssRules.length > 0),
    );
    expect(await page.locator('#notice').innerText()).toBe('');

    const body = '<script type="module" src="./assets/index-newer.js"></script>';
    await page.route(`${node.url}/`, (route) => route.fulfill({ contentType: 'text/html', body }));
    await openWithoutAssets('#/proof/file');
    await page.getByText('The node was upgraded and has a newer page.').waitFor();
    await page.context().close();
  });
});
