import { createServer } from 'node:net';
import { Module, type DynamicModule, type Provider } from '@nestjs/common';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { Registry } from 'prom-client';
import { ADDITIONS, type Addition } from './addition.js';
import { loadingLog, type LoadingReport } from './core/chain/loading/load-incrementally.js';
import { systemClock, type Clock } from './base/common/time/clock.js';
import { Faults } from './base/common/faults.js';
import { createLogger, type LogOutput, type Logger } from './base/common/logging/logger.js';
import { NodeClock } from './node-clock.js';
import { systemRandom, type Random } from './base/common/random.js';
import {
  CLOCK,
  CONSENSUS_PARAMS,
  GIVEN_DATABASE,
  LOADING_REPORT,
  LOGGER,
  LOG_OUTPUT,
  NODE_CONFIG,
  RANDOM,
  REGISTRY,
  TREE_SIZES_KEY,
} from './base/common/injection-keys.js';
import { WaitingRequests } from './base/common/limits/waiting-requests.js';
import { Warnings } from './base/common/logging/warnings.js';
import { paramsOf } from './base/config/consensus-params.js';
import type { NodeConfig } from './base/config/node-config.js';
import type { Database } from './base/storage/database.js';
import { NodeTls } from './base/tls/live-tls.js';
import { waitingRequestsOf } from './api/http/descriptors.js';
import { HTTP_SERVER, createHttpServer } from './api/http/http.js';
import { TREE_SIZES, type TreeSizes } from './core/chain/tree/tree-sizes.js';
import { NEW_HASHER, type NewHasher } from './core/miner/hashing/hasher.js';
import { usualHashers } from './core/miner/hashing/usual-hashers.js';
import { GIVEN_KEY, type NodeKey } from './core/peers/protocol/node-key.js';
import type { Dialer } from './core/peers/sessions/channel.js';
import { TRANSPORT_OPTIONS, type TransportOptions } from './core/peers/grpc/transport.js';

/** Dependencies that the caller, such as a simulation, may replace. */
export interface NodeOverrides {
  readonly clock?: Clock;
  readonly random?: Random;
  readonly logger?: Logger;
  /** The destination of `logger`. Without it, dropped log lines are not counted. */
  readonly logOutput?: LogOutput;
  /** Receives progress reports while a long chain loads. By default they are logged. */
  readonly loading?: LoadingReport | undefined;
  readonly treeSizes?: TreeSizes | undefined;
  /** The node's identity. By default it is read from the data directory. */
  readonly key?: NodeKey;
  /** An open database in memory, either empty or from an earlier run. The node migrates it, and closes it at the end. */
  readonly database?: Database;
  /** By default the node hashes in `blockchain.threads` threads. */
  readonly newHasher?: NewHasher;
  readonly dialer?: Dialer;
  /**
   * Whether other nodes can dial this one over gRPC (default true). If false, inbound channels arrive only through
   * `peers.acceptInbound`.
   */
  readonly grpcServer?: boolean;
  /** Returns the extensions to add for this configuration. By default there are none. */
  readonly additions?: ((config: NodeConfig) => Promise<readonly Addition[]>) | undefined;
}

/** Everything that must exist before the Nest application is created. */
interface Environment {
  /** The configuration. If the node runs a gRPC server, a peer port of 0 has been replaced by a free port. */
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly adapter: FastifyAdapter;
  /** Provides the environment to all other modules. */
  readonly module: DynamicModule;
  readonly additions: readonly Addition[];
}

@Module({})
class EnvironmentModule {}

/** Combines the caller's overrides with the defaults, and makes the result injectable in every module. */
export async function createEnvironment(settings: NodeConfig, overrides: NodeOverrides): Promise<Environment> {
  const { clock = systemClock, random = systemRandom, dialer, grpcServer: hasServer = true } = overrides;
  const config = hasServer ? await withFreeP2pPort(settings) : settings;
  const log = overrides.logger
    ? { logger: overrides.logger, output: overrides.logOutput ?? { linesDropped: 0 } }
    : createLogger(config.node);
  const logger = log.logger.child({ node: config.node.nodeId });
  const tls = new NodeTls(config);
  const additions = (await overrides.additions?.(config)) ?? [];
  const http = createHttpServer(config, clock, tls, additions.find((one) => one.rewriteUrl)?.rewriteUrl);
  const registry = createRegistry(config);
  const nodeClock = new NodeClock(clock);
  const providers: Provider[] = [
    { provide: NODE_CONFIG, useValue: config },
    { provide: CONSENSUS_PARAMS, useValue: paramsOf(config) },
    { provide: CLOCK, useValue: nodeClock },
    { provide: RANDOM, useValue: random },
    { provide: LOGGER, useValue: logger },
    { provide: LOG_OUTPUT, useValue: log.output },
    { provide: REGISTRY, useValue: registry },
    { provide: LOADING_REPORT, useValue: overrides.loading ?? loadingLog(logger.child({ module: 'chain' })) },
    { provide: TREE_SIZES_KEY, useValue: overrides.treeSizes ?? TREE_SIZES },
    { provide: GIVEN_KEY, useValue: overrides.key },
    { provide: GIVEN_DATABASE, useValue: overrides.database },
    {
      provide: NEW_HASHER,
      useValue: overrides.newHasher ?? usualHashers(config.blockchain.threads, logger, nodeClock),
    },
    { provide: WaitingRequests, useValue: new WaitingRequests(waitingRequestsOf(config), registry) },
    { provide: TRANSPORT_OPTIONS, useValue: { dialer, hasServer } satisfies TransportOptions },
    { provide: NodeTls, useValue: tls },
    { provide: HTTP_SERVER, useValue: http },
    { provide: ADDITIONS, useValue: additions },
    Faults,
    Warnings,
  ];
  const module = { module: EnvironmentModule, global: true, providers, exports: providers };
  return { config, logger, adapter: http.adapter, module, additions };
}

/**
 * Creates the metrics registry. It labels every series with the node id, so that dashboards and alerts do not depend on
 * the scraper's labels.
 */
function createRegistry(config: NodeConfig): Registry {
  const registry = new Registry();
  registry.setDefaultLabels({ node: config.node.nodeId });
  return registry;
}

/** Replaces port 0 with a free port before anything starts, because the node must advertise its port. */
async function withFreeP2pPort(config: NodeConfig): Promise<NodeConfig> {
  if (config.node.p2pPort !== 0) return config;
  const p2pPort = await new Promise<number>((resolve, reject) => {
    const probe = createServer().once('error', reject);
    probe.listen(0, config.node.p2pHost, () => {
      const address = probe.address();
      probe.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });
  return Object.freeze({ ...config, node: Object.freeze({ ...config.node, p2pPort }) });
}
