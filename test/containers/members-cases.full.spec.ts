import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, HOST_USER, NODES, logManual } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 200 };

describeWithEngine('deploy/compose.members.yml', () => {
  it('founds one network, keeps it when volumes are lost, and does not touch the volumes of plain nodes', async () => {
    const project = await ComposeProject.create('volumes');
    const [selectOverlay] = logManual('compose.members.yml').split('\n');
    const genesisOfNodes = (): Promise<string[]> =>
      Promise.all(NODES.map(async (node) => (await project.get<{ genesis: string }>(node, '/network')).genesis));
    await project.run('docker compose create node1');

    // The first start is interrupted while node 1 waits for the others.
    await project.run(`${selectOverlay}\ndocker compose up -d node1`);
    await expect.poll(() => project.run('docker compose logs node1'), POLL).toContain('Waiting for the member list');
    await project.run('docker compose kill node1');

    // The manual's commands follow each other without a pause.
    writeFileSync(join(project.directory, 'contract.pdf'), 'a contract');
    await project.run(['compose.members.yml', 'cli stamp', 'auditor-files'].map((text) => logManual(text)).join(''));
    for (const file of ['contract.pdf.tlog-proof', 'auditor.txt', 'verify.html']) {
      expect([file, statSync(join(project.directory, file)).uid]).toEqual([file, HOST_USER]);
    }
    expect(readFileSync(join(project.directory, 'verify.html'), 'utf8')).toContain('<script');
    const shared = await project.run('docker compose exec node1 grep -r "" /founding');
    expect(shared).toContain('node-3 ssh-ed25519');
    expect(shared).not.toContain('PRIVATE KEY');
    const genesis = await genesisOfNodes();
    const { memberList } = await project.get<Status>('node1', '/status');

    await project.run(`docker compose down && docker volume rm ${project.name}_founding ${project.name}_member3`);
    await project.run('docker compose up -d --wait node1 node2 node3');
    expect(await genesisOfNodes()).toEqual(genesis);
    expect((await project.get<Status>('node1', '/status')).memberList?.fingerprint).toBe(memberList?.fingerprint);
    expect(await project.run('docker compose logs node3')).toContain('Its line is: node-3 ssh-ed25519');
    await project.run(logManual('member add'));
    await expect.poll(() => project.listVersions(), POLL).toEqual([2]);
    // Commands that read the configuration need the generated network name.
    await project.run('docker compose exec node1 minichain backup /data/backup.db');

    await project.run('docker compose down -v --timeout 0');
    const volumes = await project.run(`docker volume ls -q --filter name=${project.name}_`);
    expect(volumes.split('\n')).toEqual(expect.arrayContaining([`${project.name}_node1`, `${project.name}_lab`]));
    expect(volumes).not.toContain('_member');
  });
});
