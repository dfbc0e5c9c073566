import { once } from 'node:events';
import { createServer, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { systemClock } from '../../src/node/base/common/time/clock.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { startRestApp, type RestApp } from '../support/rest-app.js';
import { openBrowser, visit, type VisitOptions } from './browser.js';

const HOUR_MS = 3_600_000;

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const urlOf = ({ port }: { readonly port: number }): string => `http://127.0.0.1:${port}`;

async function startNode(test: TestContext, ...settings: Parameters<typeof startRestApp>): Promise<RestApp> {
  const node = await startRestApp(...settings);
  test.onTestFinished(() => node.close());
  return node;
}

async function open(test: TestContext, url: string, options?: VisitOptions): Promise<Page> {
  const { page } = await visit(browser, { url }, options);
  test.onTestFinished(() => page.context().close());
  return page;
}

interface Proxy {
  /** Responds in place of the node while it is set. */
  login?: ((response: ServerResponse) => void) | undefined;
  /** The part of an event stream that the proxy never passes on. */
  holds?: 'everything' | 'the body' | undefined;
  /** Refuses event streams as a node does at its limit. */
  isFull?: boolean;
  /** Closes all connections, including event streams. It is set when the proxy starts. */
  disconnect?: () => void;
}

async function startProxy(test: TestContext, { port }: RestApp, proxy: Proxy): Promise<string> {
  const server = createServer((near, response) => {
    if (proxy.login !== undefined) return proxy.login(response);
    const { url: path, method, headers } = near;
    if (proxy.isFull === true && path?.startsWith('/events') === true) {
      response.writeHead(503, { 'content-type': 'application/problem+json' }).end('{"code":"too-many-streams"}');
      return;
    }
    const far = request({ host: '127.0.0.1', port, path, method, headers }, (answer) => {
      const holds = answer.headers['content-type'] === 'text/event-stream' ? proxy.holds : undefined;
      answer.on('error', () => response.destroy());
      if (holds !== 'everything') response.writeHead(answer.statusCode!, answer.headers).flushHeaders();
      if (holds === undefined) answer.pipe(response);
    });
    near.pipe(far.on('error', () => response.destroy()));
    response.on('close', () => far.destroy());
  });
  proxy.disconnect = () => server.closeAllConnections();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  test.onTestFinished(() => server.close().closeAllConnections());
  return urlOf(server.address() as AddressInfo);
}

// The cases mostly wait for the page's polls, so they run at the same time.
describe.concurrent('the page explains', () => {
  it.for(['everything', 'the body'] as const)(
    'a tunnel that holds back %s of the event stream, and polls instead',
    async (holds, test) => {
      const node = await startNode(test);
      const proxy: Proxy = { holds };
      const page = await open(test, await startProxy(test, node, proxy));
      if (holds === 'the body') await page.locator('h1', { hasText: 'Nothing mined yet.' }).waitFor();
      await node.post('/mine', {});
      await page.getByRole('alert').getByText('a proxy or tunnel may be holding them back').waitFor();
      await page.locator('h1', { hasText: 'rest is on block 1' }).waitFor();
      await node.post('/mine', {});
      await page.locator('h1', { hasText: 'rest is on block 2' }).waitFor();
      proxy.holds = undefined;
      proxy.disconnect?.();
      await page.getByText('Live events do not arrive').waitFor({ state: 'detached' });
    },
  );

  it('a node whose streams are all in use, until one is free', async (test) => {
    const proxy: Proxy = { isFull: true };
    const page = await open(test, await startProxy(test, await startNode(test), proxy));
    await page.getByRole('alert').getByText('event streams are in use').waitFor();
    proxy.isFull = false;
    await page.getByText('Live events do not arrive').waitFor({ state: 'detached' });
  });

  it.for([
    ['a redirect', 302],
    ['a refusal', 401],
    ['a page', 200],
  ] as const)('a proxy that asks for a login with %s', async ([, status], test) => {
    const proxy: Proxy = {};
    const page = await open(test, await startProxy(test, await startNode(test), proxy));
    await page.locator('h1', { hasText: 'Nothing mined yet.' }).waitFor();
    proxy.login = (response) => response.writeHead(status, { location: '/sign-in' }).end('<h1>Sign in</h1>');
    const banner = page.locator('#notice').getByText('your login has expired');
    await banner.waitFor();
    await page.getByRole('button', { name: 'Post to rest' }).click();
    await page.locator('.composer').getByText('your login has expired').waitFor();
    proxy.disconnect?.();
    await page.locator('h1', { hasText: 'You are signed out.' }).waitFor();
    proxy.login = undefined;
    await banner.waitFor({ state: 'detached' });
    await page.locator('h1', { hasText: 'Nothing mined yet.' }).waitFor();
  });

  it('a chain that is ahead of the clock, and starts the lesson once the clock allows a block', async (test) => {
    let aheadMs = 5 * HOUR_MS;
    const clock = { ...systemClock, nowMs: () => Date.now() + aheadMs };
    const node = await startNode(test, { MINICHAIN_LAB_ENABLED: 'true' }, { clock });
    await node.post('/mine', { blocks: 3 });
    aheadMs = 0;
    const page = await open(test, urlOf(node), { path: '?learn' });
    await page.getByText('ahead of the clock of rest, so no block can be mined for 3 h').waitFor();
    const hint = page.locator('.learn').getByText('Correct the clock, or start a new chain.');
    await hint.waitFor();
    aheadMs = 5 * HOUR_MS;
    await hint.waitFor({ state: 'detached' });
    expect(await page.locator('#notice').innerText()).toBe('');
  });

  it("that a browser is too old, at once and in the reader's language", async (test) => {
    const node = await startNode(test, {
      MINICHAIN_LAB_ENABLED: 'true',
      MINICHAIN_CLASS_PORT: '0',
      MINICHAIN_CLASS_HOST: '127.0.0.1',
    });
    const phones = ((await node.get('/class')).json as ClassView).url;
    for (const [url, api, firefox] of [
      [urlOf(node), 'Intl.Segmenter', 125],
      [phones, 'globalThis.Worker', 114],
      [pathToFileURL(resolve('dist/auditor/verify.html')).href, 'Array.prototype.toSorted', 125],
    ] as const) {
      const page = await browser.newPage({ locale: 'de' });
      await page.addInitScript(`delete ${api}`);
      await page.goto(url);
      expect(await page.locator('body').innerText(), url).toMatch(new RegExp(`ist zu alt.*Firefox ${firefox}`));
      await page.close();
    }
  });
});
