import { spawn } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Bans, LabView, Peers } from '../../src/client/answers.js';
import { joinWith } from '../support/joined-node.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, NODES } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 200 };
const LAB = 'docker compose exec node1 minichain lab';
const BY_KEY = expect.stringMatching(/^node:/);

describeWithEngine("a learner's node beside docker-compose.yml", () => {
  it('is named by lab commands, and is banned alone until `lab heal`, like an added node; `--join` finds the nodes', async () => {
    const project = await ComposeProject.create('own');
    project.variables['MINICHAIN_BLOCKCHAIN_DIFFICULTY'] = '2';
    await project.run(`docker compose up -d --wait ${NODES.join(' ')} lab`);
    const bans = async (): Promise<Bans['bans']> => (await project.get<Bans>('node1', '/peers/bans')).bans;
    const peers = async (): Promise<(string | null)[]> =>
      (await project.get<Peers>('node1', '/peers')).peers.flatMap(({ id, connected }) => (connected ? id : []));

    const mineBadBlock = startTinyNode(project, 'mallory');
    await expect.poll(peers, POLL).toContain('mallory');
    await expect.poll(() => project.get<LabView>('node1', '/lab'), POLL).toHaveProperty('cluster.canAdd', true);
    await project.run(`${LAB} add 2`);
    await expect.poll(peers, POLL).toEqual(expect.arrayContaining(['node-4', 'node-5']));
    expect(await project.run(`${LAB} mining off 2>&1`)).toContain('the lab does not control mallory. ');

    mineBadBlock();
    await expect.poll(bans, POLL).toMatchObject([{ id: 'mallory', subject: BY_KEY }]);
    startTinyNode(project, 'ada');
    await expect.poll(peers, POLL).toContain('ada');

    await project.run(`${LAB} cheat changed-entry --node node-4`);
    expect(await bans()).toMatchObject([{ id: 'mallory' }, { id: 'node-4', subject: BY_KEY }]);
    expect(await peers()).toContain('node-5');

    expect(await project.run(`${LAB} heal`)).toMatch(/^Ended: .*mallory/m);
    expect(await bans()).toEqual([]);

    const joined = joinWith(['--name', 'ben', '--url', `http://127.0.0.1:${project.variables['NODE2_PORT']}`]);
    await joined.says('Connected to node-1.', 'Connected to node-2.', 'Connected to node-3.');
    joined.type('/mine');
    await joined.says('node-3 accepted your block');
    expect(joined.child.output).not.toContain('Cannot connect');
    expect(await joined.stop()).toBe(0);
  });
});

/** Starts the tiny node on this machine, changed as its README suggests. @returns a function that mines a bad block. */
function startTinyNode({ directory, variables }: ComposeProject, name: string): () => void {
  const folder = join(directory, name);
  const program = join(folder, 'examples/tiny-node/tiny-node.ts');
  cpSync('examples/tiny-node', join(folder, 'examples/tiny-node'), { recursive: true });
  for (const path of ['node_modules', 'proto', 'package.json']) symlinkSync(resolve(path), join(folder, path));
  const cheating = readFileSync(program, 'utf8')
    .replace("demand(coinbase.height === block.height, 'bad-cb-height');", '')
    .replace('makeCoinbase(tip.height + 1,', 'makeCoinbase(tip.height + 2,');
  writeFileSync(program, cheating);
  const peer = `127.0.0.1:${variables['NODE1_PEER_PORT']}`;
  const child = spawn(process.execPath, [program, '--name', name, '--peer', peer, '--difficulty', '2'], {
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  onTestFinished(() => void child.kill());
  return () => void child.stdin.write('/mine\n');
}
