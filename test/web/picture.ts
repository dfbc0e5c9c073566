import type { Page } from 'playwright-core';

const IMAGES = 'docs/images';
const MARGIN_PX = 8;
/** Less than the gap between neighbouring elements. */
const FRAME_PX = 5;

/** Waits until all finite animations have ended and the text of the page has stopped changing. */
export async function waitUntilStill(page: Page): Promise<void> {
  let before = '';
  for (;;) {
    await page.waitForTimeout(1_500);
    const now = await page.locator('main').innerText();
    const isStill = await page.evaluate(() =>
      document.getAnimations().every((animation) => animation.effect?.getTiming().iterations === Infinity),
    );
    if (now.replace(/\d+ ms|[\d.]+ [kM]?H\/s/g, '') === before && isStill) return;
    before = now.replace(/\d+ ms|[\d.]+ [kM]?H\/s/g, '');
  }
}

export async function save(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: `${IMAGES}/${name}.png` });
}

/** Saves an element with a margin around it. */
export async function saveElement(page: Page, name: string, selector: string): Promise<void> {
  await page.locator(selector).scrollIntoViewIfNeeded();
  const { x, y, width, height } = (await page.locator(selector).boundingBox())!;
  const clip = { x: x - FRAME_PX, y: y - FRAME_PX, width: width + 2 * FRAME_PX, height: height + 2 * FRAME_PX };
  await page.screenshot({ path: `${IMAGES}/${name}.png`, clip });
}

/** Saves the viewport in its full width, from the top of one element to the bottom of another. */
export async function saveRegion(page: Page, name: string, first: string, last: string): Promise<void> {
  const top = await page.locator(first).evaluate((element) => element.getBoundingClientRect().top);
  const bottom = await page.locator(last).evaluate((element) => element.getBoundingClientRect().bottom);
  const y = Math.max(0, top - MARGIN_PX);
  const clip = { x: 0, y, width: await page.evaluate(() => innerWidth), height: bottom - y };
  await page.screenshot({ path: `${IMAGES}/${name}.png`, clip });
}
