import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished } from 'vitest';
import { shellWord } from '../../src/common/text/shell-quote.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess, runCommand } from '../support/cluster-process.js';
import { LAUNCHER } from '../support/launcher.js';
import { removableDirectory } from '../support/removable-directory.js';

/** Returns a folder, and a function that starts a cluster there after it has stopped the previous one. */
function restartable(settings = ''): { path: string; start: (...options: string[]) => Promise<ClusterProcess> } {
  const directory = removableDirectory();
  let cluster: ClusterProcess | undefined;
  onTestFinished(async () => {
    await cluster?.stop();
    directory.remove();
  });
  const start = async (...options: string[]): Promise<ClusterProcess> => {
    await cluster?.stop();
    cluster = await ClusterProcess.start(directory.path, { settings, options });
    return cluster;
  };
  return { path: directory.path, start };
}

it('a cluster whose data has other rules says so once, with the way forward and the way back', async () => {
  const { path, start } = restartable();
  await (await start()).stop();
  for (const file of [1, 2, 3].map((n) => join(path, `node${n}.toml`))) {
    writeFileSync(file, readFileSync(file, 'utf8').replace('difficulty = 2', 'difficulty = 3\nretarget_interval = 8'));
  }
  const env = { npm_package_name: 'minichain', npm_lifecycle_event: 'start' };
  const run = promisify(execFile)(process.execPath, [LAUNCHER, 'cluster', '--no-lab', '--config-dir', path], { env });
  const { code, stdout, stderr } = (await run.catch((error: unknown) => error)) as Record<string, unknown>;
  const command = `npm start -- --config-dir ${shellWord(path)}`;
  expect([code, stdout]).toEqual([1, '']);
  expect(String(stderr).split('\n').slice(-7)).toEqual([
    '  blockchain.difficulty was 2, and is now 3',
    '  blockchain.retarget_interval was 0, and is now 8',
    'To start a new chain and keep the old one, run:',
    `  ${command} --data-dir ${shellWord(join(path, 'chain-2'))} --no-lab`,
    'To return to the old chain, undo the change, or run:',
    `  MINICHAIN_BLOCKCHAIN_DIFFICULTY=2 MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL=0 ${command} --no-lab`,
    '',
  ]);
});

it.each(['--members', '--tls'])(
  'a cluster whose files have different rules creates nothing, even with %s',
  async (option) => {
    const { path } = restartable();
    for (const n of [1, 2]) {
      writeFileSync(
        join(path, `node${n}.toml`),
        `[node]\nnode_id = "node-${n}"\nhttp_port = 809${n}\np2p_port = 909${n}\n[blockchain]\nmax_block_bytes = ${n * 65_536}\n`,
      );
    }
    const args = [LAUNCHER, 'cluster', '--config-dir', path, '--data-dir', join(path, 'data'), option];
    await expect(promisify(execFile)(process.execPath, args)).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining('blockchain.max_block_bytes differs'),
    });
    expect(readdirSync(path)).toEqual(['node1.toml', 'node2.toml']);
  },
);

// A node stores such a ban when it syncs a block that breaks an edited rule.
it.each([
  { options: [], advice: 'lab heal' },
  { options: ['--no-lab'], advice: 'bans remove' },
])('a cluster that waits because of a ban names it, and `$advice` connects the nodes', async ({ options, advice }) => {
  const { path, start } = restartable();
  const before = await start();
  const { key } = await before.get<Status>(3, '/status');
  await before.stop();
  const database = new Database(join(path, 'data1', 'node.db'));
  const insert = database.prepare('INSERT INTO bans (subject, until_ms, code) VALUES (?, ?, ?)');
  insert.run(`node:${key}`, Date.now() + 3_600_000, 'bad-cb-height');
  database.prepare('INSERT INTO meta (key, value) VALUES (?, ?)').run(`ban_name:node:${key}`, 'node-3');
  database.close();

  const cluster = await ClusterProcess.start(path, { options, until: /another terminal:\n.*\n/ });
  onTestFinished(async () => void (await cluster.stop()));
  expect(cluster.output).toContain('\n  node-1 has banned node-3 for bad-cb-height\n');
  const [, command] = /another terminal:\n {2}minichain (.*)/.exec(cluster.output)!;
  expect(command).toContain(advice);
  expect(await runCommand(cluster.url(2), ...command!.split(' '))).toMatchObject({ code: 0 });
  await expect.poll(() => cluster.output, { timeout: 90_000 }).toContain('three nodes connected');
});

it('a data folder that is named coins finds its own chains, and not those of its neighbour', async () => {
  const { path, start } = restartable();
  const newChain = async (dataDir: string, ...options: string[]): Promise<string> => {
    const cluster = await start('--data-dir', dataDir, ...options);
    return /lab-\d+-\d+/.exec((await cluster.command(1, 'lab', 'new-chain')).text)![0];
  };
  const ofNeighbour = await newChain(path);
  const own = await newChain(join(path, 'coins'), '--coins');
  const { text } = await (await start('--data-dir', join(path, 'coins'))).command(1, 'lab', 'chains');
  expect(text).toContain(own);
  expect(text).not.toContain(ofNeighbour);
});

it('after a restart with or without --coins, the advice leads to the coins that were mined', async () => {
  const { start } = restartable();
  let cluster = await start();
  const [name] = /lab-\d+-\d+/.exec((await cluster.command(1, 'lab', 'new-chain', '--coins')).text)!;
  await cluster.command(1, 'mine', '1', '--to', 'alice');

  cluster = await start();
  const advice = (await cluster.command(1, 'balance', 'alice')).text;
  expect(advice).toContain(`\n  minichain lab chain ${name}\n`);
  expect(advice + cluster.output).not.toMatch(/new-chain|cluster .*--coins\n/);

  cluster = await start('--coins');
  expect(cluster.output).toContain(`\n  minichain lab chain ${name} --url`);
  await cluster.mine(1, 1);
  await cluster.command(1, 'lab', 'chain', name);
  expect((await cluster.command(1, 'balance', 'alice')).text).toMatch(/^alice .* 50 +0$/m);

  cluster = await start();
  expect(cluster.output).toMatch(/and then: minichain cluster .*--coins\n/);
});

it('cluster --coins uses the [coins] settings, and ends its start with where to go next', async () => {
  const { path, start } = restartable('[coins]\nreward = 100');
  const cluster = await start('--coins');
  expect(await cluster.get(1, '/network')).toMatchObject({ coins: { rewardCents: 10_000 } });
  const welcome = cluster.output.slice(cluster.output.indexOf('three nodes connected'));
  expect(welcome).toContain(`\nOpen ${cluster.url(1)} in a browser.\nTry in another terminal:\n  minichain mine`);
  expect(welcome.split('\n').filter((line) => line.length > 80 && !line.startsWith('node-'))).toEqual([]);
  expect(await cluster.command(1, 'cluster', 'list', '--config-dir', path)).toMatchObject({ code: 0 });
});
