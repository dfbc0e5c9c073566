import type { Socket } from 'node:net';
import os from 'node:os';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../../base/common/time/clock.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import type { NodeTls } from '../../base/tls/live-tls.js';
import type { SlotReadings } from '../ops/ops.metrics.js';
import { connectionsOf } from './descriptors.js';
import { HttpConnections, answerAndClose } from './http-connections.js';
import { boundLongAnswers, createLongAnswerSlots } from './long-answers.js';
import { PROBLEM_MEDIA_TYPE, createProblem } from './problem.js';
import { RouteTable } from './registered-routes.js';
import { RequestQueue, queueRequests } from './request-queue.js';

/**
 * Maximum length of a path parameter. It is long enough for any id, so that a wrong id reaches its route and is
 * reported as a wrong id, not as a bad route.
 */
const MAX_PARAMETER_CHARS = 1_024;

export interface HttpServer {
  readonly adapter: FastifyAdapter;
  readonly routes: RouteTable;
  readonly connections: HttpConnections;
  readonly queue: RequestQueue;
  readonly answers: SlotReadings;
}

export const HTTP_SERVER = Symbol('HttpServer');

/** Creates the HTTP server with the hooks that must run before all others. RestServer adds the remaining hooks. */
export function createHttpServer(
  config: NodeConfig,
  clock: Clock,
  tls: NodeTls,
  rewriteUrl?: (url: string) => string,
): HttpServer {
  const { bodyLimitBytes, maxConnectionsPerAddress } = config.http;
  tolerateUnlistableInterfaces();
  const limits = { total: connectionsOf(config), perAddress: maxConnectionsPerAddress };
  const connections = new HttpConnections(config.node.httpHost, limits, tls.rest);
  const adapter = new FastifyAdapter({
    bodyLimit: bodyLimitBytes,
    serverFactory: connections.serverFactory,
    routerOptions: { maxParamLength: MAX_PARAMETER_CHARS },
    // During shutdown, HttpConnections sends the 503 instead of Fastify, so that the body is in our problem+json
    // format.
    return503OnClosing: false,
    frameworkErrors: answerUnroutable,
    clientErrorHandler: answerUnreadable,
    ...(rewriteUrl && { rewriteUrl: ({ url = '/' }) => rewriteUrl(url) }),
  });
  const instance = adapter.getInstance();
  connections.watch(instance);
  const queue = new RequestQueue();
  queueRequests(instance, queue);
  const answers = createLongAnswerSlots(clock);
  boundLongAnswers(instance, answers, clock);
  return { adapter, routes: new RouteTable(instance), connections, queue, answers };
}

/**
 * Replaces os.networkInterfaces if the system does not permit it, as on Android or in a sandbox without AF_NETLINK.
 * Fastify calls that function whenever it listens on 0.0.0.0 and has no option to skip the call. The error is thrown
 * inside one of Fastify's event handlers, so it would crash the process.
 */
function tolerateUnlistableInterfaces(): void {
  try {
    os.networkInterfaces();
  } catch {
    os.networkInterfaces = () => ({});
  }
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
