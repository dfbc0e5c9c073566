import { expect, it, onTestFinished } from 'vitest';
import { silentLog } from '../../../../test/support/chain-builders.js';
import { writeMembers } from '../../../../test/support/members.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { logAdditions } from '../../../log/node/addition.js';
import { parseConfig } from '../../base/config/load-config.js';
import { createNode, type Node, type NodeOverrides } from '../../node.js';

async function start(settings: Record<string, string>, additions?: NodeOverrides['additions']): Promise<Node> {
  const config = parseConfig({
    env: {
      MINICHAIN_NODE_NODE_ID: 'a',
      MINICHAIN_NODE_DATA_DIR: ':memory:',
      MINICHAIN_NETWORK_NAME: 'members',
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0',
      MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
      ...settings,
    },
  });
  const inline = { ...config, blockchain: { ...config.blockchain, threads: 0 } };
  const node = await createNode(inline, { logger: silentLog, grpcServer: false, additions });
  onTestFinished(() => node.close());
  await node.start();
  return node;
}

it('a node without the log mines and serves proofs, but has none of the routes of the log', async () => {
  const { app, mempool, miner } = await start({});
  const { id } = await mempool.submit('Hello');
  await miner.mine(1);
  const statusOf = async (url: string): Promise<number> => (await app.inject({ url })).statusCode;
  expect(await statusOf('/status')).toBe(200);
  expect(await statusOf(`/transactions/${id}/proof`)).toBe(200);
  expect(await statusOf(`/transactions/${id}/proof?format=tlog`)).toBe(409);
  expect(await statusOf('/members')).toBe(404);
});

it('a node with a member list can be created only with the log', async () => {
  const settings = { MINICHAIN_MEMBERS_LIST: writeMembers(temporaryDirectory(), ['alice', 'bob']) };
  await expect(start(settings)).rejects.toThrow('created without the shared log');
  const { chain } = await start(settings, logAdditions);
  expect(chain.finalBlock).toBe(chain.genesis);
});
