import { copyFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startChild } from '../support/child.js';
import { SOLUTION } from '../support/joined-node.js';
import { HOST_USER } from './compose-project.js';
import { UnbuiltClone } from './unbuilt-clone.js';

const POLL = { timeout: 90_000, interval: 200 };

it('./minichain follows docs/network.md under Compose, and prints URLs that work on the host', async () => {
  const clone = await UnbuiltClone.create('network-page');
  await clone.up();
  await clone.follow('docs/network.md');

  await clone.project.run('docker compose kill node1');
  const { text } = await clone.run('./minichain lab');
  const rows = [...text.matchAll(/^(node-\d) +running +(\S+)$/gm)];
  expect(
    rows.map(([, nodeId]) => nodeId),
    text,
  ).toEqual(['node-2', 'node-3', 'node-4']);
  for (const [, nodeId, url] of rows) expect(await (await fetch(`${url}/status`)).json()).toMatchObject({ nodeId });

  const down = await clone.run('./minichain status');
  expect(down).toEqual({ code: 3, text: expect.stringContaining('Reach one with `--node node-2`') });
  expect(down.text).not.toContain('node1:');
  expect(down.text).toContain('\n  docker compose start node1\n');
});

it("./minichain has the user's files, pipes and signals, and runs the course, without Node.js", async () => {
  const clone = await UnbuiltClone.create('files');
  const { directory } = clone.project;
  clone.project.variables['MINICHAIN_BLOCKCHAIN_DIFFICULTY'] = '2';
  await clone.up();

  await clone.succeed(`install -d -o ${HOST_USER} data "Week 1: forks, and more"
    echo final >data/result.txt && echo draft >"Week 1: forks, and more/result.txt"
    ln -s "$PWD/minichain" programs/minichain
    cd "Week 1: forks, and more"
    minichain submit --file ../data/result.txt --wait
    minichain stamp /etc/group --out ../data/proof.json
    echo piped | minichain submit - --wait --node node-2`);
  expect(await clone.succeed('./minichain chain --json')).toMatch(/^(?!.*draft).*"final\\n"/s);
  expect(await clone.succeed('./minichain search piped --node node-2')).toContain('piped');
  expect(statSync(join(directory, 'data/proof.json')).uid).toBe(HOST_USER);
  const dropped = await clone.run('echo "my entry" | ./minichain submit --wait confirmed');
  expect(dropped).toEqual({ code: 2, text: expect.stringContaining('stdin has data') });
  // A command that does not read standard input leaves it to the loop.
  expect(await clone.succeed('seq 2 | while read -r n; do ./minichain --version; done')).toMatch(/^(\d\S+\n){2}$/);

  await clone.succeed('./minichain assignment own-node');
  const marked = await clone.run(`cd own-node && echo 'throw Error("ran " + 6 * 7)' >my_node.mjs
    minichain assignment own-node --mark "node my_node.mjs"`);
  expect(marked).toEqual({ code: 1, text: expect.stringContaining('ran 42') });

  copyFileSync(SOLUTION, join(directory, 'own-node/solution.py'));
  const args = ['assignment', 'own-node', '--join', 'python3 solution.py', '--name', 'ben'];
  const joined = startChild('minichain', args, { cwd: join(directory, 'own-node'), env: clone.env });
  for (const n of [1, 2, 3]) await expect.poll(() => joined.output, POLL).toContain(`Connected to node-${n}.`);
  joined.process.kill('SIGINT');
  expect(await joined.code).toBe(0);
});

it('./minichain says in one line what to do if nothing runs', async () => {
  const clone = await UnbuiltClone.create('nothing');
  for (const [command, code, advice] of [
    ['MINICHAIN_IMAGE=minichain:absent ./minichain status', 1, 'run `docker compose up -d --build`'],
    [`DOCKER_HOST=unix://$PWD/absent.sock ./minichain status`, 1, 'Docker does not respond'],
    ['./minichain status', 3, '`docker compose up -d` starts the cluster'],
    ['./minichain cluster list', 3, 'the service `lab` is not running'],
  ] as const) {
    const result = await clone.run(command);
    expect(result, command).toEqual({ code, text: expect.stringContaining(advice) });
    expect(result.text).toMatch(/^minichain: .*\n$/);
  }
});
