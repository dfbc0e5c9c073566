import { describe, expect, it } from 'vitest';
import { run } from '../support/cli-rig.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

interface PeersBody {
  readonly peers: readonly { readonly id: string; readonly connected: boolean; readonly refused: boolean }[];
}

describe('minichain peers', () => {
  const { create } = useNodeProcesses({ BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '0' });

  const minichain = async (node: NodeProcess, ...args: string[]): Promise<string> => {
    const { code, out, err } = await run(['peers', ...args, '--url', node.url]);
    expect(code, err).toBe(0);
    return out;
  };
  const linkOf = async (node: NodeProcess, other: NodeProcess): Promise<PeersBody['peers'][number] | undefined> =>
    (await node.get<PeersBody>('/peers')).peers.find(({ id }) => id === other.nodeId);

  it('disconnect keeps two nodes apart whichever one dials, and connect rejoins them immediately', async () => {
    const [one, two] = [await create('node-1'), await create('node-2')];
    await one.spawn([two]).ready();
    await two.spawn([one]).ready();
    await one.connectedTo(two);
    expect(await minichain(one, 'disconnect', 'node-2')).toBe('Disconnected from node-2; links with it are refused\n');
    expect(await linkOf(one, two)).toMatchObject({ connected: false, refused: true });
    expect(await minichain(one)).toMatch(/^node-2 .* refused /m);
    await waitFor('node-2 logs the reason', () => two.output.includes('refused us: the link is cut'));
    await two.submit('does not arrive yet');
    await two.post('/mine', { blocks: 1 });
    expect(await linkOf(two, one)).toMatchObject({ connected: false, refused: false });
    expect(await minichain(one, 'connect', 'node-2')).toBe('Links with node-2 are allowed; dialling it\n');
    await one.connectedTo(two);
    await waitFor('node-1 has the block', async () => (await one.get<{ height: number }>('/status')).height === 1);
    expect(await minichain(one, 'connect', 'node-2')).toBe('Already connected to node-2\n');
    expect(await run(['peers', 'disconnect', 'node-3', '--url', one.url])).toMatchObject({
      code: 1,
      err: expect.stringContaining('node "node-3" is unknown'),
    });
  });
});
