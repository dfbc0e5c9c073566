import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeWithEngine, imageUnderTest } from './cluster.js';
import { ComposeProject, TEST_OVERLAY } from './compose-project.js';

describeWithEngine("Compose's service grafana", () => {
  it('starts without a password or with a long enough one, and `up -d` explains a short one', async () => {
    const project = await ComposeProject.create('grafana');
    // Grafana's image is not available everywhere, so an idle container takes its place.
    const grafana = {
      image: imageUnderTest(),
      command: ['exec sleep infinity'],
      tmpfs: ['/data'],
      healthcheck: { test: ['CMD', 'true'], interval: '1s' },
    };
    writeFileSync(join(project.directory, TEST_OVERLAY), JSON.stringify({ services: { grafana } }));
    const up = (password: string): Promise<string> =>
      project.run(`GRAFANA_PORT=0 GRAFANA_PASSWORD='${password}' docker compose up -d --wait grafana`);

    await up('');
    await expect(up('abc')).rejects.toThrow(`"grafana-password-needs-4-characters" didn't complete successfully`);
    await up('a $"');
    await up('');
  });
});
