import type { Page, Locator } from 'playwright-core';
import type { Visit, VisitOptions } from './browser.js';
import type { ShipmentLog } from './use-shipment-log.js';
import { visitForTest } from './visit-for-test.js';

export const open = ({ browser, cluster }: ShipmentLog, options: VisitOptions = {}): Promise<Visit> =>
  visitForTest(browser, cluster.url(1), { bypassCSP: true, ...options });

export const post = ({ cluster }: ShipmentLog, ...data: string[]): Promise<Response> =>
  cluster.post(1, '/blocks', { data });

export const headline = (page: Page, name: RegExp): Promise<void> =>
  page.getByRole('heading', { level: 1, name }).waitFor();

export const row = (page: Page, hasText: string): Locator => page.locator('.log-entries > li', { hasText });

export const cellsOf = (page: Page, hasText: string): Promise<string[]> =>
  page.locator('.member-rows tr', { hasText }).locator('td').allInnerTexts();

export const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name }).click();

export async function search(page: Page, text: string): Promise<void> {
  await page.locator('main').getByRole('searchbox').fill(text);
  await page.keyboard.press('Enter');
}
