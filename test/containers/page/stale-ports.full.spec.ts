// @alone: Chromium drops its connections when another test's container starts or ends.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { describeWithEngine } from '../cluster.js';
import { browserForTest, openPage, startWithLab } from './page-project.js';

describeWithEngine('an overlay that moves node 2 to another port', () => {
  it('leaves the page working, and gives the program on the configured port no rights', async () => {
    const other = createServer((_request, response) => response.end('another program')).listen(0, '127.0.0.1');
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const project = await startWithLab('stale', port);
    const page = await openPage(await browserForTest(), project.url('node1'), '?learn=5');
    await page.locator('.learn .task').waitFor();

    const statusFor = async (origin: string): Promise<number> =>
      (await fetch(`${project.url('node3')}/lab/check`, { method: 'POST', headers: { origin } })).status;
    expect(await statusFor(project.url('node1'))).toBe(200);
    expect(await statusFor(`http://127.0.0.1:${port}`)).toBe(403);
  });
});
