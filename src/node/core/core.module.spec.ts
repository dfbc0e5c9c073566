import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Registry } from 'prom-client';
import { expect, it, onTestFinished } from 'vitest';
import { silentLog } from '../../../test/support/chain-builders.js';
import { logAdditions } from '../../log/node/addition.js';
import { systemClock } from '../base/common/time/clock.js';
import { Faults } from '../base/common/faults.js';
import * as keys from '../base/common/injection-keys.js';
import { Lifecycle } from '../base/common/lifecycle.js';
import { systemRandom } from '../base/common/random.js';
import { paramsOf } from '../base/config/consensus-params.js';
import { parseConfig } from '../base/config/load-config.js';
import { NodeTls } from '../base/tls/live-tls.js';
import { createNode } from '../node.js';
import { ChainService } from './chain/chain.service.js';
import { CoreModule } from './core.module.js';
import { MempoolService } from './mempool/mempool.service.js';
import { MinerPeersBridge } from './miner-peers-bridge.js';
import { NEW_HASHER } from './miner/hashing/hasher.js';
import { usualHashers } from './miner/hashing/usual-hashers.js';
import { MinerService } from './miner/miner.service.js';
import { TRANSPORT_OPTIONS } from './peers/grpc/transport.js';
import { PeersService } from './peers/peers.service.js';

function configOf(name: string, bootstrap: string[] = []) {
  const toml = `
    [node]
    node_id = "${name}"
    data_dir = ":memory:"
    http_port = 0
    p2p_port = 0
    http_host = "127.0.0.1"
    p2p_host = "127.0.0.1"
    [network]
    bootstrap_nodes = ${JSON.stringify(bootstrap)}
    [blockchain]
    difficulty = 1`;
  return parseConfig({ toml });
}

async function startCore(peer: string) {
  const config = configOf('core', [peer]);
  const providers = [
    { provide: keys.NODE_CONFIG, useValue: config },
    { provide: keys.CONSENSUS_PARAMS, useValue: paramsOf(config) },
    { provide: keys.CLOCK, useValue: systemClock },
    { provide: keys.RANDOM, useValue: systemRandom },
    { provide: keys.LOGGER, useValue: silentLog },
    { provide: keys.REGISTRY, useValue: new Registry() },
    { provide: keys.LOADING_REPORT, useValue: () => {} },
    { provide: NEW_HASHER, useValue: usualHashers(config.blockchain.threads, silentLog, systemClock) },
    { provide: TRANSPORT_OPTIONS, useValue: { hasServer: false } },
    { provide: NodeTls, useValue: new NodeTls(config) },
    Faults,
  ];
  const app = await NestFactory.create(
    {
      module: class CoreNode {},
      imports: [{ module: class Environment {}, global: true, providers, exports: providers }, CoreModule],
      providers: [Lifecycle.of([ChainService, MempoolService, MinerPeersBridge, MinerService, PeersService])],
    },
    new FastifyAdapter(),
    { logger: false, abortOnError: false },
  );
  onTestFinished(() => app.close());
  await app.init();
  return { chain: app.get(ChainService), miner: app.get(MinerService) };
}

it('runs a node on base and core alone, which syncs with a full node and mines for it', async () => {
  const full = await createNode(configOf('full'), { logger: silentLog, additions: logAdditions });
  onTestFinished(() => full.close());
  await full.listen();
  await full.miner.mine(30);

  const core = await startCore(`127.0.0.1:${full.config.node.p2pPort}`);
  await expect.poll(() => core.chain.tip.hash, { timeout: 60_000 }).toBe(full.chain.tip.hash);

  const mined = await core.miner.mine(3);
  expect(mined.map(({ height }) => height)).toEqual([31, 32, 33]);
  await expect.poll(() => full.chain.tip.hash, { timeout: 60_000 }).toBe(mined[2]?.hash);
  expect(core.chain.finalBlock).toBeNull();
});
