import { readdirSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildReleased } from '../compat/released-program.js';
import { converged, entriesOf, type NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

/** Each folder in test/compat is named after a release. */
const RELEASES = readdirSync('test/compat', { withFileTypes: true }).filter((entry) => entry.isDirectory());
/** An entry large enough that its block is sent in compact form to peers that already have the entries. */
const BIG = 'x'.repeat(16_000);

const git = needOf('git');

describe.skipIf(git.isMissing).each(RELEASES.map(({ name }) => name))(
  `a minichain %s node and a current node${git.note}`,
  (release) => {
    const processes = useSharedProcesses({
      BLOCKCHAIN_DIFFICULTY: '2',
      BLOCKCHAIN_AUTO_MINE: 'false',
      NETWORK_HEARTBEAT_SECONDS: '1',
    });
    let released: NodeProcess;
    let current: NodeProcess;
    beforeAll(async () => {
      released = await processes.create('released', {}, [], buildReleased(release, processes.path));
      current = await processes.create('today');
      await released.spawn([current]).ready();
    });

    const agree = (length: number) => converged([released, current], (chain) => chain.length === length);
    const waiting = async (node: NodeProcess): Promise<number> =>
      (await node.get<{ transactions: number }>('/mempool')).transactions;

    it('complete the handshake, and the current node syncs the chain', async () => {
      await released.submit('of the released node');
      await released.post('/mine', { blocks: 300 });
      await current.spawn([released]).ready();
      await Promise.all([current.connectedTo(released), released.connectedTo(current)]);
      expect(entriesOf(await agree(301))).toEqual(['of the released node']);
    });

    it('sync in the other direction after the released node was down', async () => {
      await released.kill('SIGTERM');
      await current.submit('of today');
      await current.post('/mine', { blocks: 300 });
      await released.spawn([current]).ready();
      expect(entriesOf(await agree(601))).toContain('of today');
    });

    it('relay entries and mined blocks in both directions', async () => {
      let length = 601;
      for (const [from, to] of [
        [released, current],
        [current, released],
      ] as const) {
        for (const text of ['small', `${BIG} 1`, `${BIG} 2`]) await from.submit(`${from.nodeId} ${text}`);
        await waitFor(`${to.nodeId} has the entries`, async () => (await waiting(to)) === 3);
        await to.post('/mine', { blocks: 1 });
        await agree(++length);
        expect([await waiting(released), await waiting(current)]).toEqual([0, 0]);
      }
    });

    it('agree on the chain with the most work after each has mined alone', async () => {
      let length = 603;
      for (const [winner, loser] of [
        [released, current],
        [current, released],
      ] as const) {
        await current.post('/peers/released/disconnect', {});
        await loser.submit(`mined alone by ${loser.nodeId}`);
        await loser.post('/mine', { blocks: 1 });
        await winner.post('/mine', { blocks: 3 });
        await current.post('/peers/released/connect', {});
        await agree((length += 3));
        await waitFor(
          'the entry is pending again on both nodes',
          async () => (await waiting(winner)) + (await waiting(loser)) === 2,
        );
        await winner.post('/mine', { blocks: 1 });
        await agree(++length);
      }
    });

    it('never penalise each other', async () => {
      for (const node of [released, current]) {
        const { peers } = await node.get<{ peers: { connected: boolean; score: number }[] }>('/peers');
        expect(peers).toMatchObject([{ connected: true, score: 0 }]);
        expect(await node.get('/peers/bans')).toEqual({ bans: [] });
        expect(node.output).not.toMatch(/misbehaved|ERROR/);
      }
    });
  },
);
