import { expect, it } from 'vitest';
import { UnbuiltClone } from './unbuilt-clone.js';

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
});

const WITH_NOTHING_RUNNING = [
  ['MINICHAIN_IMAGE=minichain:absent ./minichain status', 1, 'run `docker compose up -d --build`'],
  ['./minichain status', 3, '`docker compose up -d` starts the cluster'],
  ['./minichain cluster list', 3, 'the service `lab` is not running'],
  ['./minichain start', 2, 'install Node.js'],
  ['./minichain assignment', 2, 'the marking image'],
  ['./minichain backup node.db', 2, '--config config/node1.toml'],
] as const;

it('./minichain says in one line what to do if nothing runs', async () => {
  const clone = await UnbuiltClone.create('nothing');
  for (const [command, code, advice] of WITH_NOTHING_RUNNING) {
    const result = await clone.run(command);
    expect(result, command).toEqual({ code, text: expect.stringContaining(advice) });
    // Compose adds an empty line after a failure.
    expect(result.text).toMatch(/^minichain: .*\n+$/);
  }
});
