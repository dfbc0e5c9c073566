import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';

let rest: RestApp;

afterEach(() => rest.close());

describe('GET /status', () => {
  it('returns a summary of the node', async () => {
    rest = await startRestApp({ MINICHAIN_NODE_NODE_ID: 'node-7', MINICHAIN_NETWORK_NAME: 'lab' });
    await rest.post('/mine', { blocks: 2 });
    await rest.post('/blocks', { data: 'waits' });
    const { status, json } = await rest.get('/status');
    expect(status).toBe(200);
    expect(json).toEqual({
      nodeId: 'node-7',
      key: rest.node.peers.key,
      network: 'lab',
      genesis: rest.node.chain.genesis.hash,
      height: 2,
      length: 3,
      tip: rest.node.chain.tip.hash,
      final: null,
      chainWork: rest.node.chain.tip.chainWork.toString(16).padStart(64, '0'),
      difficulty: 0,
      peers: { connected: 0, known: 0, problem: null },
      mempool: { transactions: 1, bytes: rest.node.mempool.bytes, backlog: 0, oldestAgeSeconds: expect.any(Number) },
      mining: {
        auto: false,
        active: false,
        hashRate: expect.any(Number),
        maxHashRate: 0,
        emptyBlocks: 'on_tie',
        settles: false,
      },
      sync: {
        state: 'idle',
        progress: 1,
        height: 2,
        targetHeight: 2,
        blocksPerSecond: 0,
        etaSeconds: null,
        peer: null,
        isBehind: false,
        mayBeBehind: false,
      },
      class: false,
      version: expect.stringMatching(/^\d+\.\d+\.\d+/),
      problems: [],
      uptimeSeconds: expect.any(Number),
    });
  });

  it('reads no files, and reports a lost data directory within a second', async () => {
    const clock = new VirtualClock();
    const directory = temporaryDirectory();
    rest = await startRestApp({ MINICHAIN_NODE_DATA_DIR: join(directory, 'data') }, { clock });
    const problems = async (): Promise<unknown> => (await rest.get('/status')).json.problems;
    expect(await problems()).toEqual([]);
    renameSync(join(directory, 'data'), join(directory, 'moved'));
    expect(await problems()).toEqual([]);
    await clock.advance(1_000);
    expect(await problems()).toEqual([expect.stringMatching(/^data_dir: /)]);
  });
});
