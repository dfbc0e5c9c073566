import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, FrameLocator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { listLanguages, readLanguage } from '../../src/page/language/language-folder.js';
import { openBrowser, visit } from './browser.js';
import { openLesson } from './lesson-menu.js';
import { TAB_FILE } from './tab.js';

interface Host {
  readonly sandbox?: string;
  readonly policy?: string;
}

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

/** Shows the file in a frame, as a learning platform does. */
async function openAt({ sandbox, policy }: Host, locale: string): Promise<FrameLocator> {
  const attribute = sandbox === undefined ? '' : `sandbox="${sandbox}"`;
  const framing = `<iframe src="/minichain.html" width="1240" height="760" ${attribute}></iframe>`;
  const server = createServer(({ url }, response) => {
    const isFile = url !== '/';
    if (isFile && policy !== undefined) response.setHeader('content-security-policy', policy);
    response.setHeader('content-type', 'text/html').end(isFile ? readFileSync(TAB_FILE) : framing);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { page } = await visit(browser, { url }, { locale, reducedMotion: 'reduce' });
  onTestFinished(() => page.context().close());
  return page.frameLocator('iframe');
}

const adviceIn = (code: string): string => readLanguage(code)['tab.blocked'] ?? '';

describe('minichain.html in a preview or on a strict host', () => {
  it.each<Host>([{ sandbox: 'allow-same-origin' }, { policy: "script-src 'self'" }, { policy: "default-src 'none'" }])(
    'names the remedy in every language if no script runs: %o',
    async (host) => {
      const frame = await openAt(host, 'de');
      await frame.getByText(/Download the file.*iPad.*link/).waitFor();
      const text = await frame.locator('body').innerText();
      for (const code of listLanguages().codes) expect(text).toContain(adviceIn(code));
    },
  );

  it.each<Host>([
    { sandbox: 'allow-scripts allow-same-origin' },
    { policy: "script-src 'unsafe-inline' blob:" },
    { policy: "script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:" },
    { policy: "worker-src 'self'" },
    { policy: "style-src 'self'" },
  ])("names the remedy in the reader's language, and says nothing else: %o", async (host) => {
    const frame = await openAt(host, 'de');
    await frame.getByRole('alert').waitFor();
    expect((await frame.locator('body').innerText()).trim()).toBe(adviceIn('de'));
  });

  it('works with only the permissions that the manual names', async () => {
    const policy =
      "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; style-src 'unsafe-inline'; worker-src blob:";
    const frame = await openAt({ sandbox: 'allow-scripts allow-forms', policy }, 'en');
    await frame.getByRole('button', { name: 'Post to node-1' }).click();
    await frame.getByText(/^All 3 nodes agree on block [1-9]/).waitFor();
    await openLesson(frame, 'Blocks');
    await frame.getByRole('heading', { name: '1 A block' }).waitFor();
  });
});
