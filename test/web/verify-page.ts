import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { onTestFinished } from 'vitest';

export async function openVerifyPage(browser: Browser): Promise<Page> {
  const page = await browser.newPage({ offline: true, bypassCSP: true });
  onTestFinished(() => page.close());
  await page.goto(pathToFileURL(resolve('dist/auditor/verify.html')).href);
  return page;
}

export function addFile(page: Page, name: string, content: Uint8Array | string): Promise<void> {
  const file = { name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) };
  return page.getByLabel('Choose the files').setInputFiles(file);
}
