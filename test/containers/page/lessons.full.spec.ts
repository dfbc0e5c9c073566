// @alone: Chromium drops its connections when another test's container starts or ends.
import { expect, it } from 'vitest';
import { play } from '../../web/chapters.js';
import { describeWithEngine } from '../cluster.js';
import { browserForTest, openPage, startWithLab } from './page-project.js';

describeWithEngine('the page under Compose', () => {
  it('plays a chapter of each lesson, and survives node 1', async () => {
    const project = await startWithLab('lessons');
    const url = project.url('node1').replace('127.0.0.1', 'localhost');
    const page = await openPage(await browserForTest(), url);
    for (const lesson of ['1', 'money', 'rules', 'network']) {
      await page.goto(`${url}/?learn=${lesson}`);
      expect(await play(page), lesson).toContain('What just happened');
    }

    await project.run('docker compose kill node1');
    await page.getByRole('link', { name: /node-2/ }).waitFor();
    // The added nodes accept the page through node-2 too.
    const added = `${project.url('node2').replace('127.0.0.1', 'localhost')}/lab/via/node-4/mine`;
    expect(await page.evaluate(async (to) => (await fetch(to, { method: 'POST' })).ok, added)).toBe(true);
    await expect.poll(() => page.locator('h1').textContent()).toMatch(/^11 of 12 nodes are on block 4\. node-1/);
  });
});
