import { Inject, Injectable } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { ADDITIONS, type AddedServer, type Addition } from './addition.js';
import type { Logger } from './base/common/logging/logger.js';
import { LOGGER } from './base/common/injection-keys.js';
import { RestServer } from './api/http/rest-server.js';
import { HealthService } from './api/ops/health.service.js';
import { OpsMetrics } from './api/ops/ops.metrics.js';
import { PeerServer } from './core/peers/grpc-server/peer-server.js';
import { RPC_SERVER } from './api/rpc/rpc.provider.js';
import type { RpcServer } from './api/rpc/rpc-server.js';

/**
 * Opens and closes the node's servers in order. Nest cannot inject its own application object, so the methods take it
 * as a parameter.
 */
@Injectable()
export class NodeServers {
  readonly #added = new Map<string, AddedServer>();

  constructor(
    private readonly rest: RestServer,
    private readonly peers: PeerServer,
    @Inject(RPC_SERVER) private readonly rpcServer: RpcServer | null,
    @Inject(ADDITIONS) private readonly additions: readonly Addition[],
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly health: HealthService,
    private readonly metrics: OpsMetrics,
  ) {}

  get rpc(): RpcServer | undefined {
    return this.rpcServer ?? undefined;
  }

  /** The servers that extensions add to the node (see Addition), by name. */
  get added(): ReadonlyMap<string, AddedServer> {
    return this.#added;
  }

  /** Completes the set-up that needs the application. Call it once, before the application is initialised. */
  attach(app: NestFastifyApplication): void {
    this.rest.serveDocs(app);
    for (const { server } of this.additions) if (server) this.#added.set(server.name, server.create(app));
    this.metrics.watchConnections({
      rest: this.rest.connections.open,
      peers: this.peers.connections.open,
      ...(this.rpc && { rpc: this.rpc.connections.open }),
      ...Object.fromEntries(Array.from(this.#added, ([name, server]) => [name, server.connections.open])),
    });
  }

  /** Starts the services, and then opens the ports. */
  async listen(app: NestFastifyApplication): Promise<void> {
    await app.init();
    await this.peers.listen(app, this.health);
    await this.rest.listen(app);
    if (this.rpc) this.logger.child({ module: 'rpc' }).info(`JSON-RPC listens on ${await this.rpc.listen()}`);
    for (const server of this.#added.values()) await server.listen();
    this.health.setReady('listening', true);
  }

  /** Closes the application and all servers. */
  async close(app: NestFastifyApplication): Promise<void> {
    this.rest.connections.refuseRequests();
    // Close the servers concurrently, because each may need its whole grace period.
    await Promise.all([app.close(), this.rpc?.close(), ...Array.from(this.#added.values(), (each) => each.close())]);
    this.peers.connections.close();
  }
}
