import type { Socket } from 'node:net';
import os from 'node:os';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../common/clock.js';
import { LogLimiter } from '../common/log-limiter.js';
import type { Logger } from '../common/logger.js';
import { isLoopback, withoutBrackets } from '../config/address.js';
import type { NodeConfig } from '../config/node-config.js';
import { operationOf } from '../common/operation.js';
import { needsToken } from '../config/token-file.js';
import { EventFeed } from '../events/event-feed.js';
import { QuotasService } from '../tokens/quotas.service.js';
import type { WriteTokens } from '../tokens/write-tokens.js';
import { useJsonBodies } from './body-parser.js';
import { connectionsOf } from './descriptors.js';
import { guardAgainstPages, limitRate, refuseForeignHosts, refuseOtherOrigins } from './guards.js';
import { HttpConnections, answerAndClose } from './http-connections.js';
import { LAST_EVENT_HEADER, showLastEvent } from './last-event.js';
import { HealthService } from '../ops/health.service.js';
import { boundLongAnswers, logBrokenAnswers, createLongAnswerSlots } from './long-answers.js';
import { serveOpenApi } from './openapi.js';
import { servePage } from './page.js';
import { OpsMetrics, type SlotReadings } from '../ops/ops.metrics.js';
import { PROBLEM_MEDIA_TYPE, createProblem } from './problem.js';
import { ProblemFilter } from './problem-filter.js';
import { RequestQueue, queueRequests } from './request-queue.js';
import { RouteTable } from './registered-routes.js';
import { ValidationPipe, refuseUnknownParameters } from './validation.js';
import { boundWork, isBoundedRead } from './work-in-hand.js';
import { chargeOtherWrites, requireWriteToken } from './write-access.js';

/** Long enough for any id, so that a wrong one is reported as a wrong id and not as a bad route. */
const MAX_PARAMETER_CHARS = 1_024;
/** Browsers treat these names as three origins, although they refer to the same machine. */
const LOOPBACK_NAMES = ['127.0.0.1', 'localhost', '[::1]'];

/** The HTTP server of a node, for NestFactory.create, and the routes that it will have. */
export interface HttpServer {
  readonly adapter: FastifyAdapter;
  readonly routes: RouteTable;
  readonly connections: HttpConnections;
  readonly answers: SlotReadings;
}

export function createHttpServer(config: NodeConfig, clock: Clock, tokens: WriteTokens): HttpServer {
  const { bodyLimitBytes, rateLimitPerSecond, corsOrigins, maxConnectionsPerAddress } = config.http;
  doWithoutInterfaces();
  const limits = { total: connectionsOf(config), perAddress: maxConnectionsPerAddress };
  const connections = new HttpConnections(config.node.httpHost, limits);
  const adapter = new FastifyAdapter({
    bodyLimit: bodyLimitBytes,
    serverFactory: connections.serverFactory,
    routerOptions: { maxParamLength: MAX_PARAMETER_CHARS },
    // HttpConnections sends the 503 itself, in our problem format.
    return503OnClosing: false,
    frameworkErrors: answerUnroutable,
    clientErrorHandler: answerUnreadable,
  });
  const instance = adapter.getInstance();
  connections.watch(instance);
  const queue = new RequestQueue();
  queueRequests(instance, queue);
  const answers = createLongAnswerSlots(clock);
  boundLongAnswers(instance, answers, clock);
  const routes = new RouteTable(instance);
  // Cheap, uninformative rejections come first. Only authorised callers learn what is wrong with their request.
  if (rateLimitPerSecond > 0) limitRate(instance, rateLimitPerSecond, clock);
  const labPageOrigins = labOrigins(config);
  if (!corsOrigins.includes('*')) refuseOtherOrigins(instance, [...corsOrigins, ...labPageOrigins]);
  guardAgainstPages(instance, labPageOrigins);
  refuseForeignHosts(instance, config);
  useJsonBodies(adapter, bodyLimitBytes, queue);
  if (needsToken(config.http)) requireWriteToken(instance, tokens);
  refuseUnknownParameters(instance);
  boundWork(instance, queue, isBoundedRead);
  return { adapter, routes, connections, answers };
}

/**
 * Fastify lists the network interfaces as soon as it listens on all of them. Some systems refuse the list: a sandbox without
 * AF_NETLINK, or Android. The error would then end the process, because it is thrown in an event handler of Fastify's.
 */
function doWithoutInterfaces(): void {
  try {
    os.networkInterfaces();
  } catch {
    os.networkInterfaces = () => ({});
  }
}

/** Configures all that REST needs before `app.init()` or `app.listen()`: errors, validation, CORS, metrics and /docs. */
export function configureHttp(
  app: NestFastifyApplication,
  config: NodeConfig,
  routes: RouteTable,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): void {
  const log = new LogLimiter(logger.child({ module: 'http' }), clock);
  logBrokenAnswers(app.getHttpAdapter().getInstance(), log);
  const health = app.get(HealthService);
  app.useGlobalFilters(
    new ProblemFilter({
      bodyLimitBytes: config.http.bodyLimitBytes,
      methodsOf: (path) => routes.methodsOf(path),
      log,
      onFault: (error) => {
        if (isStorageFault(error)) health.reportFault(error);
      },
    }),
  );
  app.useGlobalPipes(new ValidationPipe());
  shareWithOrigins(app, [...config.http.corsOrigins, ...labOrigins(config)]);
  const instance = app.getHttpAdapter().getInstance();
  const quotas = app.get(QuotasService);
  health.warnOf(() => quotas.fileWarning);
  if (needsToken(config.http)) chargeOtherWrites(instance, quotas);
  showLastEvent(instance, app.get(EventFeed));
  const metrics = app.get(OpsMetrics);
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
  servePage(instance, labOrigins(config));
  serveOpenApi(app, routes, config.http);
}

/** Returns the origins of the pages of the lab's nodes, or none if the lab is disabled. */
function labOrigins({ lab }: NodeConfig): readonly string[] {
  if (!lab.enabled) return [];
  return lab.nodes.flatMap((origin) => {
    const url = new URL(origin);
    if (!isLoopback(withoutBrackets(url.hostname))) return [origin];
    return [...new Set([url.hostname, ...LOOPBACK_NAMES])].map((name) => {
      url.hostname = name;
      return url.origin;
    });
  });
}

/** Lets pages of these origins read responses and send the headers that writes need. */
function shareWithOrigins(app: NestFastifyApplication, origins: readonly string[]): void {
  if (origins.length === 0) return;
  app.enableCors({
    origin: origins.includes('*') ? '*' : [...origins],
    methods: ['GET', 'HEAD', 'POST', 'DELETE'],
    allowedHeaders: ['Content-Type', 'Authorization', 'Last-Event-ID'],
    exposedHeaders: ['Retry-After', LAST_EVENT_HEADER],
    maxAge: 600,
    // Otherwise an OPTIONS that is not a preflight is answered with a 400 in plain text.
    strictPreflight: false,
  });
}

function isStorageFault(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('SQLITE_');
}

/**
 * Responds to a malformed path. The router rejects it before matching a route, so the exception filter never sees it.
 */
function answerUnroutable(error: FastifyError, request: FastifyRequest, reply: FastifyReply): void {
  const instance = request.url.split('?', 1)[0]!;
  const problem = createProblem({ status: error.statusCode ?? 400, code: 'bad-url', detail: error.message, instance });
  void reply.status(problem.status).type(PROBLEM_MEDIA_TYPE).send(JSON.stringify(problem));
}

/** Responds to errors that occur before a request exists: malformed HTTP, request timeouts and oversized headers. */
function answerUnreadable(error: Error & { code?: string }, socket: Socket): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const status = { HPE_HEADER_OVERFLOW: 431, ERR_HTTP_REQUEST_TIMEOUT: 408 }[error.code ?? ''] ?? 400;
  const problem = createProblem({ status, code: 'bad-http', detail: `not a request: ${error.message}`, instance: '' });
  answerAndClose(socket, problem);
}
