import type { Socket, Server as TcpServer } from 'node:net';
import type { ConnectionInjector, Server } from '@grpc/grpc-js';
import { Inject, Injectable, type INestApplication } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { GrpcConnections, MAX_STREAMS_PER_CONNECTION } from './grpc-connections.js';
import { PEER_SERVICE, PEER_SERVICE_DEFINITION } from '../grpc/grpc-definition.js';
import { GRPC_OPTIONS } from '../grpc/grpc-dialer.js';
import { addLazyReflection } from './lazy-reflection.js';
import { addGrpcHealth, type Readiness } from './grpc-health.js';
import { GrpcStrategy } from './grpc-strategy.js';
import { createTlsAcceptor } from '../grpc/grpc-tls.js';
import { PeerTrust } from '../grpc/peer-trust.js';
import { PrivateApis } from '../grpc/private-apis.js';
import { listenOnHost } from './tcp-listeners.js';
import { TlsRefusals } from '../grpc/tls-refusals.js';
import { TRANSPORT_OPTIONS, type TransportOptions } from '../grpc/transport.js';
import { LIMIT_REPORTS, type LimitReports } from '../protocol/peer-limits.js';

/** The gRPC server that other nodes dial. */
@Injectable()
export class PeerServer {
  readonly connections: GrpcConnections;
  readonly #log: Logger;
  readonly #refusals: TlsRefusals;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(TRANSPORT_OPTIONS) private readonly transport: TransportOptions,
    @Inject(PeerTrust) private readonly trust: PeerTrust | null,
    private readonly privateApis: PrivateApis,
    @Inject(LIMIT_REPORTS) limits: LimitReports,
    @Inject(CLOCK) clock: Clock,
    @Inject(LOGGER) logger: Logger,
  ) {
    this.connections = new GrpcConnections(config.network.maxPeers, clock, (host) =>
      limits.report('connections', host),
    );
    this.#log = logger.child({ module: 'peers' });
    this.#refusals = new TlsRefusals(this.#log, clock);
  }

  /** Opens the port, unless the node has no gRPC server. The server stops when the application closes. */
  async listen(app: INestApplication, readiness: Readiness): Promise<void> {
    if (!this.transport.hasServer) return;
    const options = {
      package: 'minichain.v1',
      packageDefinition: { [PEER_SERVICE]: PEER_SERVICE_DEFINITION },
      onLoadPackageDefinition: (_definition: unknown, server: Server) => {
        addGrpcHealth(server, readiness, [PEER_SERVICE]);
        if (this.config.network.grpcReflection) addLazyReflection(server);
      },
      channelOptions: { ...GRPC_OPTIONS, 'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION },
    };
    const strategy = new GrpcStrategy(options, (injector) => this.#openListeners(injector));
    app.connectMicroservice({ strategy }, { inheritAppConfig: false });
    await app.startAllMicroservices();
  }

  /** Each connection passes the connection limits, then the TLS handshake if mTLS is on, and then reaches gRPC. */
  #openListeners(injector: ConnectionInjector): Promise<TcpServer[]> {
    const { p2pHost, p2pPort } = this.config.node;
    const inject = (socket: Socket): void => injector.injectConnection(socket);
    const deps = { refusals: this.#refusals, privateApis: this.privateApis };
    const accept = this.trust === null ? inject : createTlsAcceptor(this.trust, deps, inject);
    this.connections.start();
    const admit = (socket: Socket): void => {
      if (this.connections.admit(socket)) accept(socket);
    };
    return listenOnHost(p2pHost, p2pPort, admit, ({ message }) => this.#log.warn(`Cannot accept a peer: ${message}`));
  }
}
