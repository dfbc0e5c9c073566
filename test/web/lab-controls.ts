import type { Locator, Page } from 'playwright-core';

export const FORK = 'Fork: cut node-1 off and mine on both sides';

export const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });

/** A node in the lab's picture. */
export const station = (page: Page, n: number): Locator =>
  page.locator('.lab').getByRole('button', { name: new RegExp(`^node-${n}: `) });

/** A link in the lab's picture. */
export const wire = (page: Page, from: number, to: number, state = ''): Locator =>
  page.getByRole('button', { name: new RegExp(`^Link between node-${from} and node-${to}: ${state}`) });

export async function selectNode(page: Page, n: number): Promise<void> {
  await station(page, n).click();
  await page.getByRole('group', { name: `Actions for node-${n}` }).waitFor();
}

/** The node's limit is loaded lazily and moves the buttons beside it, so the pointer has to wait for it. */
export async function hoverOverKill(page: Page, n: number): Promise<void> {
  await page.getByLabel(`Limit of node-${n}`).waitFor();
  await button(page, `Kill node-${n}`).hover();
}

/** Chooses a link or button in the top bar's menu. */
export async function chooseFromMenu(page: Page, name: string): Promise<void> {
  await button(page, 'More').click();
  await page.locator('.top-bar').getByText(name, { exact: true }).click();
}

/** Returns the curl commands that the lab shows for the hovered button. */
export const curlCommands = (page: Page): Promise<string> => page.locator('.calls code').innerText();

export async function waitForLastNode(page: Page): Promise<void> {
  await selectNode(page, 3);
  await button(page, 'Pause mining: node-3').waitFor();
}

/** Waits until the page follows these nodes itself. The headline does not show that, because it also counts peers. */
export async function waitUntilFollowed(page: Page, ...nodes: readonly number[]): Promise<void> {
  for (const n of nodes)
    await page.locator('.composer option', { hasText: `node-${n}` }).waitFor({ state: 'attached' });
}
