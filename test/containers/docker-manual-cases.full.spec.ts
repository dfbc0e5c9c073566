import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, inject, it, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.js';
import { fencesOf } from '../support/manual.js';
import { removableDirectory } from '../support/removable-directory.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, logManual, manual, runShell } from './compose-project.js';

const GUIDE = 'docs/log/members.md';
const POLL = { timeout: 90_000, interval: 500 };

// members.full.spec.ts and members-cases.full.spec.ts run the commands for members.
describeWithEngine('docs/docker.md and docs/log/docker.md', () => {
  it('starts plain nodes, adds TLS, renews certificates, upgrades, restores and reindexes', async () => {
    const project = await ComposeProject.create('plain');
    expect(await project.run('docker compose version')).toMatch(/^Docker Compose version/);
    await project.run(manual('--scale node=3'));

    project.variables['MINICHAIN_HTTP_WRITE_TOKEN'] = 'until-the-manual-sets-one';
    await project.run(`${manual('compose.tls.yml')}docker compose up -d --wait node1`);
    const certificate = (): Promise<string> => project.run('docker compose exec node1 cat /tls/node.crt');
    const first = await certificate();
    await project.run(manual('rm /authority'));
    expect(await certificate()).not.toBe(first);
    await expect.poll(() => project.run('docker compose logs node1'), POLL).toContain('Reloaded');

    await project.run(manual('--no-build'));
    await project.run('docker compose exec node1 minichain submit "in the backup" --wait');
    // Without peers, the entry can only come from the backup.
    await project.run('docker compose kill node2 node3');
    const restore = manual('restore /data/backup.db');
    await project.run(`${restore}docker compose up -d --no-deps --wait node1`);
    await project.run(restore + manual('node1 reindex'));
    // The second restore must not overwrite the database that the first one has moved aside.
    const kept = await project.run('docker compose exec -T node1 find /data -path "*/old*" -name node.db');
    expect(kept.trim().split('\n')).toHaveLength(2);
    await expect
      .poll(() => project.run('docker compose exec node1 minichain search "the backup"'), POLL)
      .toContain('in the backup');
  });

  it("refuses an overlay's data under the default file, until its mark is removed", async () => {
    const project = await ComposeProject.create('marked');
    const overlay = 'MINICHAIN_HTTP_WRITE_TOKEN=only-for-the-overlay COMPOSE_FILE=$COMPOSE_FILE:deploy/compose.tls.yml';
    await project.run(
      `export ${overlay}; docker compose up -d --wait node1 && docker compose exec -T node1 minichain submit protected --wait`,
    );
    await project.run('docker compose up -d node1');
    const logs = (): Promise<string> => project.run('docker compose logs --no-log-prefix node1');
    await expect.poll(logs, POLL).toContain('Set COMPOSE_FILE');
    await expect(fetch(`${project.url('node1')}/chain`)).rejects.toThrow('fetch failed');

    await project.run(/^ +(docker compose run .*)$/m.exec(await logs())![1]!);
    await expect.poll(async () => (await fetch(`${project.url('node1')}/chain`)).text(), POLL).toContain('protected');
  });

  it('backs up a node with its private records', async () => {
    const project = await ComposeProject.create('private');
    const node1 = { environment: { MINICHAIN_NODE_PRIVATE_DIR: '/private' }, volumes: ['private:/private'] };
    const overlay = { services: { node1 }, volumes: { private: {} } };
    writeFileSync(join(project.directory, 'private.yml'), JSON.stringify(overlay));
    project.variables['COMPOSE_FILE'] += ':private.yml';
    await project.run('docker compose up -d --wait node1');
    await project.run(logManual('--private-copy'));
    const saved = await project.run('ls node1-backup node1-backup/private');
    expect(saved).toContain('node.db');
    expect(saved).toContain(await project.run('docker compose exec -T node1 ls /private'));
  });

  it("runs a company's node with the files and commands of the members guide", async () => {
    const directory = removableDirectory();
    const container = `${inject('run')}-acme`;
    const [httpPort, peerPort] = [await freePort(), await freePort()];
    for (const name of ['etc', 'lib', 'bin']) mkdirSync(join(directory.path, name));
    const adapt = (text: string): string =>
      text
        .replaceAll('/etc/minichain', join(directory.path, 'etc'))
        .replaceAll('/var/lib/minichain', join(directory.path, 'lib'))
        .replaceAll('/usr/local/bin', join(directory.path, 'bin'))
        .replaceAll(/\$\(id -[ug] minichain\)/g, '4321')
        .replace('--name minichain', `--name ${container}`);
    const run = (commands: string): Promise<string> =>
      runShell(adapt(commands), directory.path, {
        PATH: `${join(directory.path, 'bin')}:${process.env['PATH']}`,
      });
    /**
     * Runs commands as root in a container, to reach files that containers own even if the tests do not run as root.
     */
    const asRoot = (commands: string): Promise<string> =>
      run(`docker run --rm --user 0 -v "$PWD:$PWD" -w "$PWD" --entrypoint sh ${inject('image')} -ec '${commands}'`);
    onTestFinished(async () => {
      await run(`docker rm --force --volumes ${container} || true`);
      await asRoot('rm -rf ./*');
      directory.remove();
    }, 60_000);

    // Acme is the only member here, and stays on loopback.
    const configuration = fencesOf(GUIDE)
      .find(({ language }) => language === 'toml')!
      .text.replace(/^p2p_host.*/m, `http_port = ${httpPort}\np2p_port = ${peerPort}`)
      .replaceAll(/^(bootstrap_nodes|http_host).*/gm, '');
    writeFileSync(join(directory.path, 'etc/node.toml'), adapt(configuration));
    await run(logManual('cat > /usr/local/bin/minichain'));
    await run(`minichain certs --out certs --nodes acme --https 10.0.0.1\n${manual('member key acme', GUIDE)}`);
    await asRoot(
      'cp certs/acme.* certs/https.* certs/ca.crt etc; cp certs/ca.crt acme-ca.crt; cp acme.txt etc/members.txt',
    );
    await run(manual('token add operator', GUIDE).split('\n')[0]!);
    await asRoot('chown -R 4321 etc lib');
    await run('minichain check-config --config /etc/minichain/node.toml');
    await run(logManual('start --config /etc/minichain/node.toml'));

    const variables = manual('export MINICHAIN_URL', GUIDE).replace('8091', String(httpPort));
    await run(manual('token add billing', GUIDE));
    await expect.poll(() => run(variables + manual('submit "it works"', GUIDE)), POLL).toContain('final');
    await run(variables + manual('acme-audit.txt', GUIDE));
    expect(readFileSync(join(directory.path, 'acme-audit.txt'), 'utf8')).toContain('acme');
    // node.toml must override the image's defaults, which are to listen on all addresses and keep the data in /data.
    await asRoot('test -e lib/data/node.db');
    await expect(fetch(`https://127.0.0.2:${httpPort}/status`)).rejects.toMatchObject({
      cause: { code: 'ECONNREFUSED' },
    });
  });
});
