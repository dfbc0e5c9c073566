// backup, restore, check-data and reindex in a clone, whose config/nodeN.toml can mean a folder or Compose's node.
import { cpSync, statSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { startChild } from '../support/child.js';
import { describeWithEngine } from './cluster.js';
import { HOST_USER, manual } from './compose-project.js';
import { UnbuiltClone } from './unbuilt-clone.js';

describeWithEngine("a command for a node's data", () => {
  it("reaches Compose's volumes from a clone that is not built", async () => {
    const clone = await UnbuiltClone.create('volumes');
    await clone.up();
    const backup = manual('./minichain backup', 'docs/backup.md');
    expect(await clone.succeed(backup)).toContain("Backed up Compose's node2 to node-2.backup");
    const { uid, mode } = statSync(join(clone.project.directory, 'node-2.backup'));
    expect([uid, mode & 0o777]).toEqual([HOST_USER, 0o600]);
    expect(await clone.run(backup)).toEqual({ code: 1, text: expect.stringContaining('--force') });

    const restore = manual('./minichain restore', 'docs/backup.md');
    expect(await clone.succeed(restore)).toContain('Restored /data from node-2.backup');
    expect(await clone.succeed('./minichain check-data --config config/node2.toml')).toContain('are valid');

    await clone.succeed('./minichain lab new-chain');
    const { code, text } = await clone.run(`${backup.trim()} --force`);
    expect([code, text]).toEqual([2, expect.stringContaining('add --chain minichain')]);
    const [option] = /--chain lab-\S+/.exec(text)!;
    expect(await clone.succeed(`./minichain check-data --config config/node2.toml ${option}`)).toContain('/lab/data/');

    const { port } = new URL(clone.project.url('node3'));
    const ended = new RegExp(`ended.* http://localhost:${port}$`, 'm');
    expect(await clone.succeed('./minichain cluster kill node-3')).toMatch(ended);
  });

  it('takes the node that runs, and refuses if both could be meant, in a built clone', async () => {
    const clone = await UnbuiltClone.create('choice');
    const { directory } = clone.project;
    for (const path of ['scripts', 'package.json']) cpSync(path, join(directory, path), { recursive: true });
    for (const path of ['dist', 'node_modules']) symlinkSync(resolve(path), join(directory, path));
    const backUp = (options = '', config = 'config/node1.toml'): string =>
      `./minichain backup saved --force --config ${config} ${options}`;
    const [ofCompose, ofFolder] = ["Backed up Compose's node1", `Backed up ${directory}/data/node1`];

    const alone = {
      MINICHAIN_NODE_HTTP_PORT: '0',
      MINICHAIN_NODE_P2P_PORT: '0',
      MINICHAIN_NETWORK_BOOTSTRAP_NODES: '127.0.0.1:1',
    };
    const env = { ...clone.env, ...alone };
    const local = startChild('./minichain', ['start', '--config', 'config/node1.toml'], { cwd: directory, env });
    await expect.poll(() => local.output, { timeout: 60_000 }).toContain('http://127.0.0.1:');
    expect(await clone.succeed(backUp())).toContain(ofFolder);

    await clone.succeed('docker compose up -d --wait node1');
    expect(await clone.run(backUp())).toEqual({ code: 2, text: expect.stringContaining('both are running') });
    expect(await clone.succeed(backUp('--compose'))).toContain(ofCompose);
    expect(await clone.succeed(backUp('--data-dir data/node1'))).toContain(ofFolder);

    local.process.kill('SIGINT');
    await local.code;
    expect(await clone.succeed(backUp())).toContain(ofCompose);
    await clone.succeed('mkdir -p other/config && cp config/node1.toml other/config');
    expect(await clone.succeed(backUp('', 'other/config/node1.toml'))).toContain(ofFolder);

    const withoutEngine = await clone.run(`DOCKER_HOST=unix://$PWD/none.sock ${backUp()}`);
    expect(withoutEngine).toEqual({ code: 1, text: expect.stringContaining('--data-dir') });

    await clone.succeed('docker compose down');
    expect(await clone.run(backUp())).toEqual({ code: 2, text: expect.stringContaining('both have data') });
    await clone.succeed('docker compose down --volumes');
    expect(await clone.succeed(backUp())).toContain(ofFolder);
  });
});
