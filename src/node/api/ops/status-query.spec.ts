import { expect, it, onTestFinished } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../../test/support/chain-builders.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { StatusQuery, type StatusDeps } from './status-query.js';
import { statusSchema } from './status-schemas.js';

const idle: StatusDeps['miner'] = {
  status: { auto: true, active: false, hashRate: 0, maxHashRate: 0, emptyBlocks: 'on_tie', settles: false },
};
const alone: StatusDeps['peers'] = {
  key: 'ab'.repeat(32),
  clockProblem: 'clock: ahead',
  tips: [],
  views: {
    summary: () => ({ connected: 1, known: 4, problem: null }),
    describeBans: () => [],
    describeLimits: () => [],
  },
  syncStatus: () => ({
    state: 'idle',
    progress: 1,
    height: 2,
    targetHeight: 2,
    blocksPerSecond: 0,
    etaSeconds: null,
    peer: null,
    isBehind: false,
    mayBeBehind: false,
  }),
};

it("combines the state of the node's services, and reports uptime in whole seconds", async () => {
  const clock = new VirtualClock();
  const node = openChain({ clock });
  onTestFinished(() => node.close());
  const { chain, mempool } = node;
  acceptBatch(chain, mineChain(chain.genesis, 2).blocks);
  const config = { node: { nodeId: 'node-7' }, network: { name: 'lab' }, class: { port: 0 } };
  const query = new StatusQuery({
    config,
    clock,
    chain,
    mempool,
    miner: idle,
    members: {
      health: undefined,
      listSummary: undefined,
      summary: undefined,
      memberNames: [],
      warnings: [],
      isTipHeldUp: false,
      proposerRule: undefined,
      members: () => [],
    },
    peers: alone,
    health: { problems: () => ['clock: ahead'] },
  });
  expect(query.status().mempool).toEqual({ transactions: 0, bytes: 0, backlog: 0, oldestAgeSeconds: 0 });
  mempool.order.useWindow(() => 1);
  const posted = mempool.post(['shared', 'second', 'third'].map((data) => mempool.maker.make(data)));
  await clock.advance(61_999);
  await posted;
  const status = query.status();
  expect(statusSchema.parse(status)).toEqual(status);
  expect(status).toMatchObject({
    nodeId: 'node-7',
    key: alone.key,
    network: 'lab',
    height: 2,
    length: 3,
    tip: chain.tip.hash,
    genesis: chain.genesis.hash,
    peers: { connected: 1, known: 4 },
    mempool: { transactions: 3, backlog: 2, oldestAgeSeconds: 61 },
    mining: idle.status,
    sync: alone.syncStatus(),
    problems: ['clock: ahead'],
    concerns: ['clock-differs'],
    class: true,
    uptimeSeconds: 61,
  });
});
