// @alone: Chromium drops its connections when another test's container starts or ends.
import { expect, it } from 'vitest';
import { firstStep } from '../../web/chapters.js';
import { killAllPeers } from '../../web/split-network.js';
import { describeWithEngine } from '../cluster.js';
import { browserForTest, openPage, startWithLab } from './page-project.js';

const START_LAB = 'docker compose up -d lab';

describeWithEngine('the page under Compose', () => {
  it('shows the commands that only Compose can carry out, and follows the lab as it dies and returns', async () => {
    const project = await startWithLab('commands');
    const page = await openPage(await browserForTest(), project.url('node1'));
    const shown = (command: string): Promise<void> => page.locator('.instead code', { hasText: command }).waitFor();
    await page.getByRole('button', { name: 'Play with coins' }).click();
    await page.locator('.sandbox').getByText('alice and bob have mined coins').waitFor();
    await project.run('docker compose exec -T node1 minichain lab add');
    await page.getByText(/^All 4 nodes agree on block \d+\.$/).waitFor();

    await project.run('docker compose kill lab');
    await page.getByText(/^All 3 nodes agree on block \d+\.$/).waitFor();
    const genesisOf = async (node: 'node1' | 'node3'): Promise<string> =>
      (await project.get<{ genesis: string }>(node, '/status')).genesis;
    const sandbox = await genesisOf('node1');
    await project.run('docker compose restart node3');
    await expect.poll(() => genesisOf('node3')).toBe(sandbox);
    await page.getByText(/^All 3 nodes agree on block \d+\.$/).waitFor();
    await page.getByRole('button', { name: 'Back to my chain' }).click();
    await shown(START_LAB);
    await project.run(START_LAB);
    await page.getByRole('button', { name: 'Play with coins' }).waitFor();
    await expect.poll(() => genesisOf('node3')).not.toBe(sandbox);
    await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();

    await project.run('docker compose kill lab node2');
    await page.goto(`${project.url('node1')}/?learn=money`);
    await page.locator('.learn .instead code', { hasText: START_LAB }).waitFor();
    await project.run(START_LAB);
    await page.locator('.learn .loss-question .primary').click();
    await shown('docker compose up -d node2');
    await project.run('docker compose up -d node2');
    await page.locator('.learn .task').waitFor();
  });

  it('credits the split that "Kill all peers" makes, in 20 of 20 runs', { timeout: 1_800_000 }, async () => {
    const project = await startWithLab('split');
    const page = await openPage(await browserForTest(), project.url('node1'), '?learn=20');
    page.setDefaultTimeout(120_000);
    const button = (name: string) => page.locator('.learn .task').getByRole('button', { name, exact: true });
    for (let run = 1; run <= 20; run += 1) {
      await firstStep(page);
      await button('Build a star').click();
      for (const name of ['Kill node-1', 'Let the nodes choose', 'Kill the node with the most links']) {
        await button(name).waitFor();
        if (name.startsWith('Kill')) await page.locator('input[name=guess]').first().check();
        await button(name).click();
      }
      await button('I am done').waitFor();
      await killAllPeers(page);
      await page.getByText(/^You split it with \d+ kills/).waitFor({ timeout: 15_000 });
      for (const name of ['I am done', 'Start all nodes again']) await button(name).click();
      await page.locator('fieldset:enabled input[name=guess]').first().waitFor();
      await page.reload();
    }
  });
});
