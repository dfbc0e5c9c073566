import * as grpc from '@grpc/grpc-js';
import { Inject, Injectable, type INestApplication } from '@nestjs/common';
import { ServerGrpc } from '@nestjs/microservices';
import type { Clock } from '../../common/clock.js';
import type { Logger } from '../../common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../common/tokens.js';
import { formatAddress } from '../../config/address.js';
import type { NodeConfig, TlsSection } from '../../config/node-config.js';
import { GrpcConnections, MAX_STREAMS_PER_CONNECTION } from './grpc-connections.js';
import { PEER_SERVICE, PEER_SERVICE_DEFINITION } from './grpc-definition.js';
import { GRPC_OPTIONS } from './grpc-dialer.js';
import { addGrpcHealth, type Readiness } from './grpc-health.js';
import { serverCredentials, watchHandshakes } from './grpc-tls.js';
import { TlsRefusals } from './tls-refusals.js';
import { PEER_TLS, TRANSPORT_OPTIONS, type TransportOptions } from './transport.js';

/** The gRPC server that other nodes dial. */
@Injectable()
export class PeerServer {
  readonly connections: GrpcConnections;
  readonly #refusals: TlsRefusals;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(TRANSPORT_OPTIONS) private readonly transport: TransportOptions,
    @Inject(PEER_TLS) private readonly tls: TlsSection | null,
    @Inject(CLOCK) clock: Clock,
    @Inject(LOGGER) logger: Logger,
  ) {
    this.connections = new GrpcConnections(config.network.maxPeers, clock);
    this.#refusals = new TlsRefusals(logger.child({ module: 'peers' }), clock);
  }

  /** Opens the port, unless the node has no gRPC server. The server stops when the application closes. */
  async listen(app: INestApplication, readiness: Readiness): Promise<void> {
    if (!this.transport.hasServer) return;
    const { node, network } = this.config;
    const reflection = network.grpcReflection ? await import('./grpc-reflection.js') : undefined;
    const strategy = new GrpcStrategy({
      url: formatAddress({ host: node.p2pHost, port: node.p2pPort }),
      package: 'minichain.v1',
      packageDefinition: { [PEER_SERVICE]: PEER_SERVICE_DEFINITION },
      onLoadPackageDefinition: (_definition: unknown, server: grpc.Server) => {
        addGrpcHealth(server, readiness, [PEER_SERVICE]);
        reflection?.addGrpcReflection(server);
        this.connections.watch(server);
        if (this.tls !== null) watchHandshakes(server, this.#refusals);
      },
      channelOptions: { ...GRPC_OPTIONS, 'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION },
      ...(this.tls === null ? {} : { credentials: serverCredentials(this.tls) }),
    });
    app.connectMicroservice({ strategy }, { inheritAppConfig: false });
    await app.startAllMicroservices();
  }
}

class GrpcStrategy extends ServerGrpc {
  /** Stops Nest from loading a second copy of grpc-js, and proto-loader, which a predefined service does not need. */
  protected override loadPackageSynchronously(name: string): never {
    return (name === '@grpc/grpc-js' ? grpc : {}) as never;
  }
}
