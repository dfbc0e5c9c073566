import type { FactoryProvider } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { ChainService } from '../../core/chain/chain.service.js';
import type { Clock } from '../../base/common/time/clock.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logging/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG, REGISTRY } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import type { RpcServer } from './rpc-server.js';

export const RPC_SERVER = Symbol('RpcServer');

/** Provides the JSON-RPC server, or null unless `rpc.port` is set. The server's code is loaded only if it is needed. */
export const rpcServerProvider: FactoryProvider<RpcServer | null> = {
  provide: RPC_SERVER,
  async useFactory(
    config: NodeConfig,
    logger: Logger,
    clock: Clock,
    faults: Faults,
    chain: ChainService,
    registry: Registry,
  ) {
    if (config.rpc.port === undefined) return null;
    const { createRpc } = await import('./rpc-server.js');
    return createRpc({ config, logger, clock, faults, chain, registry });
  },
  inject: [NODE_CONFIG, LOGGER, CLOCK, Faults, ChainService, REGISTRY],
};
