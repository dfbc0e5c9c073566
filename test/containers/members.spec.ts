import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DockerComposeEnvironment } from 'testcontainers';
import { expect, it } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, HOST_USER, NODES, TEST_OVERLAY, manual, type NodeName } from './compose-project.js';

const TOKEN = 'correct-horse';
const POLL = { timeout: 90_000, interval: 200 };

describeWithEngine('deploy/compose.members.yml', () => {
  it('with TLS: loses no acknowledged entry when a member is killed, partitioned, or gets a new key', async () => {
    const project = await ComposeProject.create('faults');
    const files = ['docker-compose.yml', 'deploy/compose.tls.yml', 'deploy/compose.members.yml', TEST_OVERLAY];
    Object.assign(project.variables, { COMPOSE_FILE: files.join(':'), MINICHAIN_HTTP_WRITE_TOKEN: TOKEN });
    await new DockerComposeEnvironment(project.directory, files)
      .withProjectName(project.name)
      .withEnvironment(project.variables)
      .withStartupTimeout(POLL.timeout)
      .up([...NODES]);
    await expect.poll(() => project.listVersions(), POLL).toEqual([1]);
    writeFileSync(join(project.directory, 'contract.pdf'), 'signed with the first keys');
    await project.run(manual('cli stamp'));

    const acknowledged: string[] = [];
    const post = async (node: NodeName, data: string): Promise<string> => {
      const headers = { authorization: `Bearer ${TOKEN}` };
      const body = JSON.stringify({ data });
      const response = await fetch(`${project.url(node)}/blocks`, { method: 'POST', headers, body });
      expect(response.status).toBe(202);
      const { id } = (await response.json()) as { id: string };
      acknowledged.push(id);
      return id;
    };
    const isFinal = async (node: NodeName, id: string): Promise<boolean> =>
      (await project.get<{ final: unknown }>(node, `/transactions/${id}`)).final === true;
    const becomesFinal = (node: NodeName, id: string): Promise<unknown> =>
      waitFor(`${id} is final on ${node}`, () => isFinal(node, id), POLL.timeout);

    await post('node1', 'just before the kill');
    await project.run('docker compose kill node1');
    await becomesFinal('node2', await post('node2', 'while node 1 is down'));
    await project.run('docker compose up -d --no-deps --wait node1');

    const [disconnect, connect] = manual('network disconnect').split('\n');
    await project.run(disconnect!);
    const isolated = await post('node3', 'on the minority side');
    await becomesFinal('node1', await post('node1', 'on the majority side'));
    expect(await isFinal('node3', isolated)).toBe(false);
    await project.run(connect!);
    await becomesFinal('node1', isolated);

    await project.run(manual('-r /data/member'));
    await post('node2', 'while node 3 has no key');
    await project.run(manual('member add'));
    await expect.poll(() => project.listVersions(), POLL).toEqual([2]);
    for (const node of NODES) for (const id of acknowledged) await becomesFinal(node, id);

    // Without node 2, a proof needs the signature of the new key.
    await project.run('docker compose kill node2');
    writeFileSync(join(project.directory, 'later.pdf'), 'signed with the new key');
    await becomesFinal('node1', await post('node1', 'with the vote of the new key'));
    await project.run(manual('cli stamp').replace('contract.pdf', 'later.pdf'));
    await project.run(manual('auditor-files'));
    const verify = manual('cli stamp').replace('stamp', 'verify --members auditor.txt');
    await project.run(verify.replace('contract.pdf', 'contract.pdf later.pdf'));
    writeFileSync(join(project.directory, 'contract.pdf'), 'forged');
    await expect(project.run(verify)).rejects.toMatchObject({ code: 1 });
  });

  it('founds one network, keeps it when volumes are lost, and does not touch the volumes of plain nodes', async () => {
    const project = await ComposeProject.create('volumes');
    const [selectOverlay] = manual('compose.members.yml').split('\n');
    const genesisOfNodes = (): Promise<string[]> =>
      Promise.all(NODES.map(async (node) => (await project.get<{ genesis: string }>(node, '/network')).genesis));
    await project.run('docker compose create node1');

    // The first start is interrupted while node 1 waits for the others.
    await project.run(`${selectOverlay}\ndocker compose up -d node1`);
    await expect.poll(() => project.run('docker compose logs node1'), POLL).toContain('Waiting for the member list');
    await project.run('docker compose kill node1');

    // The manual's commands follow each other without a pause.
    writeFileSync(join(project.directory, 'contract.pdf'), 'a contract');
    await project.run(['compose.members.yml', 'cli stamp', 'auditor-files'].map((text) => manual(text)).join(''));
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
    await project.run(manual('member add'));
    await expect.poll(() => project.listVersions(), POLL).toEqual([2]);
    // Commands that read the configuration need the generated network name.
    await project.run('docker compose exec node1 minichain backup /data/backup.db');

    await project.run('docker compose down -v --timeout 0');
    const volumes = await project.run(`docker volume ls -q --filter name=${project.name}_`);
    expect(volumes.split('\n')).toContain(`${project.name}_node1`);
    expect(volumes).not.toContain('_member');
  });
});
