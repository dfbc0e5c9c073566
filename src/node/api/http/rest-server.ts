import { Inject, Injectable } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyInstance } from 'fastify';
import type { ConsensusParams } from '../../../consensus/params.js';
import type { Clock } from '../../base/common/time/clock.js';
import { LogLimiter } from '../../base/common/logging/log-limiter.js';
import type { Logger } from '../../base/common/logging/logger.js';
import { operationOf } from '../../base/common/http/operation.js';
import { CLOCK, CONSENSUS_PARAMS, LOGGER, NODE_CONFIG } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { needsToken } from '../../base/config/token-file.js';
import { EventFeed } from '../events/event-feed.js';
import { OpsMetrics } from '../ops/ops.metrics.js';
import { QuotasService } from '../tokens/quotas.service.js';
import { Tokens } from '../tokens/tokens.js';
import { AccessGuard, chargeOtherWrites } from './access.js';
import { useJsonBodies } from './body-parser.js';
import { guardAgainstPages, limitRate, refuseForeignHosts, refuseOtherOrigins } from './guards.js';
import type { HttpConnections } from './http-connections.js';
import { HTTP_SERVER, type HttpServer } from './http.js';
import { showLastEvent } from './last-event.js';
import { logBrokenAnswers } from './long-answers.js';
import { serveOpenApi } from './openapi.js';
import { labOrigins, shareWithOrigins, type OriginTest } from './origins.js';
import { refuseOtherChains } from './other-chain.js';
import { servePage } from './page.js';
import { PublicOrigins } from './public-origins.js';
import { refuseUnknownParameters } from './validation.js';
import { boundWork, isBoundedRead } from './work-limiter.js';

/**
 * Maximum number of connections waiting to be accepted. When this queue is full, a new client gets no error; its
 * system retries the connection after 1, 3 and 7 s. To avoid those delays, the queue must be large enough for a
 * burst. The operating system may impose a lower limit (4,096 on Linux).
 */
const MAX_WAITING_CONNECTIONS = 4_096;

/** Installs the guards, CORS, metrics and static routes of the REST server, and opens its port. */
@Injectable()
export class RestServer {
  readonly #log: Logger;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(HTTP_SERVER) private readonly http: HttpServer,
    @Inject(CLOCK) clock: Clock,
    @Inject(LOGGER) logger: Logger,
    @Inject(CONSENSUS_PARAMS) params: ConsensusParams,
    tokens: Tokens,
    quotas: QuotasService,
    feed: EventFeed,
    metrics: OpsMetrics,
  ) {
    this.#log = logger.child({ module: 'http' });
    const instance = http.adapter.getInstance();
    const publicOrigins = new PublicOrigins(config);
    const listedOrigins = labOrigins(config);
    const isLabPage: OriginTest = (origin) => listedOrigins.includes(origin) || publicOrigins.isConfirmed(origin);
    // Fastify runs hooks in the order in which they are added.
    instance.addHook('onRequest', ({ headers }, _reply, done) => {
      publicOrigins.notice(headers);
      done();
    });
    this.#addGuards(clock, tokens, isLabPage);
    refuseOtherChains(instance, params.genesis.hash);
    logBrokenAnswers(instance, new LogLimiter(this.#log, clock));
    shareWithOrigins(http.adapter, [...config.http.corsOrigins, ...listedOrigins], isLabPage);
    if (needsToken(config.http)) chargeOtherWrites(instance, quotas);
    showLastEvent(instance, feed);
    measureRequests(instance, metrics);
    metrics.watchLongAnswers(http.answers);
    servePage(instance, [...listedOrigins, ...publicOrigins.candidates]);
  }

  get connections(): HttpConnections {
    return this.http.connections;
  }

  serveDocs(app: NestFastifyApplication): void {
    serveOpenApi(app, this.http.routes, this.config.http);
  }

  async listen(app: NestFastifyApplication): Promise<void> {
    const { httpPort: port, httpHost: host } = this.config.node;
    await app.listen({ port, host, backlog: MAX_WAITING_CONNECTIONS });
    const { total } = this.connections.open.limits;
    const { maxConnections } = this.config.http;
    if (total >= maxConnections) return;
    const text = `REST accepts at most ${total} connections instead of ${maxConnections}, because this process may not open more files (ulimit -n)`;
    this.#log.warn({ total, maxConnections }, text);
  }

  /** The guards are Fastify hooks and not Nest guards, so that they reject a request before its body is read. */
  #addGuards(clock: Clock, tokens: Tokens, isLabPage: OriginTest): void {
    const { config } = this;
    const { adapter, queue } = this.http;
    const { bodyLimitBytes, rateLimitPerSecond, corsOrigins } = config.http;
    const instance = adapter.getInstance();
    // The checks that are cheap and reveal little come first, so that only authorised callers learn what else is wrong
    // with their request.
    if (rateLimitPerSecond > 0) limitRate(instance, rateLimitPerSecond, clock);
    if (!corsOrigins.includes('*'))
      refuseOtherOrigins(instance, (origin) => corsOrigins.includes(origin) || isLabPage(origin));
    guardAgainstPages(instance, isLabPage);
    if (needsToken(config.http)) new AccessGuard(tokens, config.http, clock).protect(instance);
    refuseForeignHosts(instance, config);
    useJsonBodies(adapter, bodyLimitBytes, queue);
    refuseUnknownParameters(instance);
    boundWork(instance, queue, isBoundedRead);
  }
}

function measureRequests(instance: FastifyInstance, metrics: OpsMetrics): void {
  instance.addHook('onResponse', (request, reply, done) => {
    const isStream = operationOf(request)?.isStream === true && reply.statusCode === 200;
    if (!isStream) {
      metrics.observeRequest(
        request.method,
        request.routeOptions.url ?? 'none',
        reply.statusCode,
        reply.elapsedTime / 1000,
      );
    }
    done();
  });
}
