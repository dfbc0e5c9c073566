import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/client.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, manual } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 500 };

interface Targets {
  readonly data: { readonly activeTargets: readonly { readonly health: string }[] };
}

describeWithEngine('deploy/compose.https.yml', () => {
  it('has healthy nodes that Prometheus scrapes, adds a token and renews the certificate', async () => {
    const project = await ComposeProject.create('https');
    project.variables['MINICHAIN_HTTP_WRITE_TOKEN'] = 'the-token-for-administrators';
    // `up --wait` fails unless all health checks pass.
    await project.run(manual('compose.https.yml'));
    const scrapes = async (): Promise<string[]> =>
      (await project.get<Targets>('prometheus', '/api/v1/targets')).data.activeTargets.map(({ health }) => health);
    await expect.poll(scrapes, POLL).toEqual(['up', 'up', 'up']);

    const [ca, token] = ['ca.crt', 'alice.token'].map((name) => readFileSync(join(project.directory, name), 'utf8'));
    const url = project.url('node2').replace('http', 'https');
    const alice = new MinichainClient(url, { ca, token });
    await expect(new MinichainClient(url, { ca }).status()).rejects.toMatchObject({ status: 401 });
    await expect.poll(() => alice.status(), POLL).toMatchObject({ nodeId: 'node-2' });

    const certificate = (): Promise<string> => project.run('docker compose exec node2 cat /https/minichain.crt');
    const first = await certificate();
    await project.run(manual('up https-files'));
    expect(await certificate()).not.toBe(first);
    // In the container, the command accepts only the certificate that is now in the file.
    await expect.poll(() => project.run('docker compose exec node2 minichain status'), POLL).toContain('node-2');
    await expect(alice.status()).resolves.toMatchObject({ nodeId: 'node-2' });
  });
});
