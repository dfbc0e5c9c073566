import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DockerComposeEnvironment } from 'testcontainers';
import { expect, it } from 'vitest';
import { waitFor } from '../support/wait.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, NODES, TEST_OVERLAY, logManual, manual, type NodeName } from './compose-project.js';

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
    await project.run(logManual('cli stamp'));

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

    await project.run(logManual('-r /data/member'));
    await post('node2', 'while node 3 has no key');
    await project.run(logManual('member add'));
    await expect.poll(() => project.listVersions(), POLL).toEqual([2]);
    for (const node of NODES) for (const id of acknowledged) await becomesFinal(node, id);

    // Without node 2, a proof needs the signature of the new key.
    await project.run('docker compose kill node2');
    writeFileSync(join(project.directory, 'later.pdf'), 'signed with the new key');
    await becomesFinal('node1', await post('node1', 'with the vote of the new key'));
    await project.run(logManual('cli stamp').replace('contract.pdf', 'later.pdf'));
    await project.run(logManual('auditor-files'));
    const verify = logManual('cli stamp').replace('stamp', 'verify --members auditor.txt');
    await project.run(verify.replace('contract.pdf', 'contract.pdf later.pdf'));
    writeFileSync(join(project.directory, 'contract.pdf'), 'forged');
    await expect(project.run(verify)).rejects.toMatchObject({ code: 1 });
  });
});
