import type { FrameLocator, Frame, Page } from 'playwright-core';

/** Opens a lesson's first chapter through the menu "Lessons". */
export async function openLesson(page: Page | Frame | FrameLocator, name: string): Promise<void> {
  const offers = page.locator('.offers');
  await offers.getByRole('button', { name: 'Lessons', exact: true }).click();
  await offers.getByRole('link', { name: new RegExp(String.raw`^\d\. ${name} `) }).click();
}
