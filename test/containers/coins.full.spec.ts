import { expect, it } from 'vitest';
import type { NetworkView } from '../../src/node/core/chain/rest/chain-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, NODES, manual } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 200 };

describeWithEngine('deploy/compose.coins.yml', () => {
  it("runs the manual's payment, and leaves the chain without coins in its volumes", async () => {
    const project = await ComposeProject.create('coins');
    const startNodes = `docker compose up -d --wait ${NODES.join(' ')}`;
    await project.run(`${startNodes}\ndocker compose exec node1 minichain mine`);
    const { tip } = await project.get<Status>('node1', '/status');

    await project.run(manual('compose.coins.yml'));
    await expect
      .poll(() => project.run('docker compose exec node3 minichain balance bob'), POLL)
      .toMatch(/^bob +5 +0 +0 +5 +0$/m);

    await project.run(startNodes);
    expect(await project.get<NetworkView>('node1', '/network')).not.toHaveProperty('coins');
    expect(await project.get<Status>('node1', '/status')).toMatchObject({ tip });
  });
});
