import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/client.js';
import { startChild, type Child } from '../support/child.js';
import { run } from '../support/cli-rig.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { LAUNCHER } from '../support/launcher.js';
import { entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { makeKey, ssh } from '../support/ssh.js';
import { waitFor } from '../support/wait.js';

const openssh = needOf('ssh-keygen');
const nodes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '0' });

const startNode = async (): Promise<NodeProcess> => (await nodes.create('pipe')).spawn().ready();
const startPipe = ({ url }: NodeProcess, ...options: string[]): Child =>
  startChild(process.execPath, [LAUNCHER, 'submit', '--lines', '--url', url, ...options]);
const mined = (node: NodeProcess, entries: number): Promise<string[]> =>
  waitFor(`${entries} entries`, async () => {
    const found = entriesOf(await node.chain());
    return found.length >= entries && found;
  });

it('loses and repeats nothing when the node is killed', async () => {
  const node = await startNode();
  const lines = Array.from({ length: 5_000 }, (_, index) => `event ${index % 7}`);
  const pipe = startPipe(node, '--wait');
  pipe.process.stdin.write(`${lines.slice(0, 4_000).join('\n')}\n`);
  await mined(node, 1);
  await node.kill('SIGKILL');
  pipe.process.stdin.end(lines.slice(4_000).join('\n'));
  await waitFor('the report', () => /trying again|still waiting/.test(pipe.output));
  await node.spawn().ready();
  expect(await pipe.code).toBe(0);
  expect(entriesOf(await node.chain())).toEqual(lines);
});

it('reports after a signal which lines were not posted', async () => {
  const node = await startNode();
  const [idle, partial, stuck] = [startPipe(node), startPipe(node), startPipe(node)];
  idle.process.stdin.write('a\n');
  partial.process.stdin.write('b\nhalf a li');
  stuck.process.stdin.write('c\n');
  await mined(node, 3);
  await node.kill();
  stuck.process.stdin.write('d\n');
  await waitFor('the report', () => stuck.output.includes('trying again'));
  idle.process.kill('SIGINT');
  partial.process.kill('SIGTERM');
  stuck.process.kill('SIGTERM');
  expect(await Promise.all([idle.code, partial.code, stuck.code])).toEqual([0, 1, 1]);
  expect(idle.output).toBe('1 line posted\n');
  expect(partial.output).toContain('in the middle of a line. Posted up to line 1; nothing from line 2 on was posted');
  expect(stuck.output).toContain('Posted up to line 1; nothing from line 2 on was posted');
});

it('fails if its input is a folder', async () => {
  const { url } = await startNode();
  const command = [process.execPath, LAUNCHER, 'submit', '--lines', '--url', url];
  const pipe = startChild('sh', ['-c', '"$@" < "$0"', nodes.path, ...command]);
  expect([await pipe.code, pipe.output]).toEqual([1, expect.stringContaining('not a folder')]);
});

it('waits until members have made the lines final', async () => {
  const cluster = await ClusterProcess.start(join(nodes.path, 'cluster'), { options: ['--members'] });
  try {
    const { code, out } = await run(['submit', '--url', cluster.url(1), '--lines', '--wait', 'final'], {
      stdin: 'a\nb',
    });
    expect([code, out]).toEqual([0, '2 lines final\n']);
    const { blocks, final } = await new MinichainClient(cluster.url(1)).chain();
    const block = blocks.find(({ transactions }) => transactions.some(({ data }) => data === 'b'));
    expect(final?.height).toBeGreaterThanOrEqual(block!.index);
  } finally {
    await cluster.stop();
  }
});

describe.skipIf(openssh.isMissing)(`signed lines${openssh.note}`, () => {
  it('signs with a key file and with the agent', async () => {
    const node = await startNode();
    const key = makeKey(nodes.path);
    const env = { SSH_AUTH_SOCK: join(nodes.path, 'agent') };
    startChild('ssh-agent', ['-D', '-a', env.SSH_AUTH_SOCK]);
    await waitFor('the agent', () => existsSync(env.SSH_AUTH_SOCK));
    const submit = (path: string): ReturnType<typeof run> =>
      run(['submit', '--url', node.url, '--lines', '--wait', '--key', path], { env, stdin: 'same\nsame\n' });
    expect((await submit(`${key}.pub`)).err).toContain('add the key with ssh-add');
    expect((await submit(makeKey(nodes.path, 'ed25519', 'a passphrase'))).err).toContain('name its .pub file');
    expect(ssh('ssh-add', [key], '', { ...process.env, ...env }).code).toBe(0);
    expect(await submit(`${key}.pub`)).toMatchObject({ code: 0, err: '' });
    expect(await submit(key)).toMatchObject({ code: 0, err: '' });
    const author = ssh('ssh-keygen', ['-l', '-f', key]).out.split(' ')[1]!;
    expect((await new MinichainClient(node.url).entriesBy({ author })).entries).toHaveLength(4);
  });
});
