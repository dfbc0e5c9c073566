import 'reflect-metadata';
import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Registry } from 'prom-client';
import { describe, expect, it } from 'vitest';
import { silentLog } from '../../../../test/support/chain-builders.js';
import { ChainService } from '../chain/chain.service.js';
import { systemClock } from '../../base/common/time/clock.js';
import { Faults } from '../../base/common/faults.js';
import { Lifecycle } from '../../base/common/lifecycle.js';
import { systemRandom } from '../../base/common/random.js';
import {
  CLOCK,
  CONSENSUS_PARAMS,
  LOADING_REPORT,
  LOGGER,
  NODE_CONFIG,
  RANDOM,
  REGISTRY,
} from '../../base/common/injection-keys.js';
import { paramsOf } from '../../base/config/consensus-params.js';
import { parseConfig } from '../../base/config/load-config.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { StorageModule } from '../../base/storage/storage.module.js';
import { HashPool } from './hashing/hash-pool.js';
import { HASHER, NEW_HASHER } from './hashing/hasher.js';
import { InlineHasher } from './hashing/inline-hasher.js';
import { usualHashers } from './hashing/usual-hashers.js';
import { MinerModule } from './miner.module.js';
import { MinerService } from './miner.service.js';
import { MinerStoppedError } from './scheduling/mine-queue.js';

@Module({})
class EnvironmentModule {}

function configWith(threads: number): NodeConfig {
  const config = parseConfig({
    toml: '[node]\nnode_id = "node-1"\ndata_dir = ":memory:"\n[blockchain]\ndifficulty = 3',
  });
  return { ...config, blockchain: { ...config.blockchain, threads } };
}

function startApp(config: NodeConfig): Promise<INestApplicationContext> {
  const providers = [
    { provide: NODE_CONFIG, useValue: config },
    { provide: CONSENSUS_PARAMS, useValue: paramsOf(config) },
    { provide: CLOCK, useValue: systemClock },
    { provide: RANDOM, useValue: systemRandom },
    { provide: LOGGER, useValue: silentLog },
    { provide: REGISTRY, useValue: new Registry() },
    { provide: LOADING_REPORT, useValue: () => {} },
    { provide: NEW_HASHER, useValue: usualHashers(config.blockchain.threads, silentLog, systemClock) },
    Faults,
  ];
  const environment = { module: EnvironmentModule, global: true, providers, exports: providers };
  return NestFactory.createApplicationContext(
    {
      module: class TestModule {},
      imports: [environment, StorageModule, MinerModule],
      providers: [Lifecycle.of([MinerService])],
    },
    { logger: false, abortOnError: false },
  );
}

describe('MinerModule', () => {
  it.each([
    [2, HashPool],
    [0, InlineHasher],
  ])('mines with %s threads, until the application is closed', async (threads, hasher) => {
    const app = await startApp(configWith(threads));
    expect(app.get(HASHER)).toBeInstanceOf(hasher);
    const miner = app.get(MinerService);
    const nodes = await miner.mine(5);
    expect(nodes.map(({ hash }) => hash.slice(0, 3))).toEqual(['000', '000', '000', '000', '000']);
    expect(app.get(ChainService).tip).toBe(nodes.at(-1));
    expect(miner.status).toMatchObject({ active: false });
    const endless = miner.mine(1_000).catch((error: unknown) => error);
    await app.close();
    expect(await endless).toBeInstanceOf(MinerStoppedError);
  });
});
