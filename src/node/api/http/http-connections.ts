import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer, isIPv6, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { tryAgainLater } from '../../base/common/http/http-problem.js';
import { OpenConnections, type ConnectionLimits } from '../../base/common/limits/open-connections.js';
import { TcpSockets } from '../../base/common/limits/tcp-sockets.js';
import { clientOf } from '../../base/config/client-address.js';
import type { TlsIdentity } from '../../base/config/node-config.js';
import { pemOfKey } from '../../base/config/x509.js';
import type { LiveTls } from '../../base/tls/live-tls.js';
import { PROBLEM_MEDIA_TYPE, createProblem, type Problem } from './problem.js';

/** The guards and the streams of one response add more `close` listeners than the 10 at which Node.js suspects a leak. */
const MAX_RESPONSE_LISTENERS = 20;

const SERVER_OPTIONS = {
  /** Time limit for receiving a whole request, so that a slow sender cannot occupy a connection forever. */
  requestTimeout: 30_000,
  /** Time limit for receiving the headers, measured from the first byte or from the start of the connection. */
  headersTimeout: 10_000,
  connectionsCheckingInterval: 2_000,
  /**
   * Longer than the one-minute idle timeout of load balancers, so that the load balancer closes the connection first.
   */
  keepAliveTimeout: 65_000,
} as const;
const HANDSHAKE_MS = 10_000;
/** A client that neither continues its request nor reads the response for this long is disconnected. */
const STALLED_MS = 30_000;
/** Maximum number of requests that a client may send on one connection before it receives the first response. */
const MAX_PIPELINED = 16;
/** Time that requests in progress get to finish when the node stops. */
const GRACE_MS = 2_000;
const GRACE_POLL_MS = 20;
const RETRY_AFTER_SECONDS = 5;
/** Time that a client gets to read the final response before its connection is destroyed. */
const LINGER_MS = 1_000;

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The socket that carries HTTP. With HTTPS, this is the TLS socket and not the TCP socket. */
  readonly stream: Socket;
}

/** Limits the connections of an HTTP or HTTPS server. It counts TCP sockets, so unfinished TLS handshakes count too. */
export class HttpConnections {
  readonly open: OpenConnections;
  readonly #host: string;
  readonly #tls: LiveTls<TlsIdentity> | undefined;
  readonly #tcpSockets = new TcpSockets();
  /** The latest exchange on each TCP socket. */
  readonly #exchanges = new WeakMap<Socket, Exchange>();
  #isStopping = false;

  /**
   * @param host the host on which the server will listen.
   * @param tls the certificate for HTTPS, or undefined for plain HTTP.
   */
  constructor(host: string, limits: ConnectionLimits, tls?: LiveTls<TlsIdentity>) {
    this.#host = host;
    this.#tls = tls;
    this.open = new OpenConnections({
      limits,
      clientOf,
      isStalled: (socket) => this.#isStalled(socket),
      // Over TLS, a 503 would need a handshake on a connection that no limit covers, so the connection is just closed.
      ...(tls === undefined && { refuse }),
    });
  }

  /** Creates the server. Pass it as Fastify's `serverFactory` option. */
  readonly serverFactory = (answer: RequestListener): Server => {
    const server = this.#tls === undefined ? createServer(SERVER_OPTIONS) : this.#createHttpsServer(this.#tls);
    server.setTimeout(STALLED_MS);
    server.on('request', (request, response) => this.#dispatch({ request, response, stream: request.socket }, answer));
    server.on('connection', (socket) => this.open.add(socket));
    if (this.#host === 'localhost') server.once('listening', () => listenOnOtherLoopback(server));
    return server;
  };

  /** Drains the connections when the Fastify instance closes. Must be called before any other hooks are added. */
  watch(instance: FastifyInstance): void {
    instance.addHook('onRequest', (_request, reply, done) => {
      if (!this.#isStopping) return done();
      void reply.header('Connection', 'close');
      done(tryAgainLater(503, 'shutting-down', 'the node is shutting down', RETRY_AFTER_SECONDS));
    });
    instance.addHook('preClose', () => this.#drain());
  }

  /** Responds to all further requests with 503 and closes their connections. */
  refuseRequests(): void {
    this.#isStopping = true;
    this.open.closeIdle();
  }

  #createHttpsServer(tls: LiveTls<TlsIdentity>): Server {
    const server = createHttpsServer({ ...SERVER_OPTIONS, handshakeTimeout: HANDSHAKE_MS, ...contextOf(tls.current) });
    tls.onChange(() => server.setSecureContext(contextOf(tls.current)));
    server.on('connection', (socket: Socket) => this.#tcpSockets.add(socket));
    // Node passes a failed handshake on to the handler of malformed requests, which would try to send a response.
    server.prependListener('tlsClientError', (_error, socket) => socket.destroy());
    return server;
  }

  /** Gives requests in progress a short time to finish, then closes all connections. */
  async #drain(): Promise<void> {
    this.refuseRequests();
    const endMs = performance.now() + GRACE_MS;
    while (this.open.isBusy && performance.now() < endMs) await sleep(GRACE_POLL_MS);
    this.open.closeAll();
  }

  /**
   * Starts the requests of a connection one after another, and closes a connection that pipelines too many. The limit
   * is needed because Node.js parses everything it has read in one go, which can be 2,000 requests and take 20 ms. It
   * is checked before Fastify sees the requests, because rejecting them there would cost more.
   */
  #dispatch(exchange: Exchange, answer: RequestListener): void {
    const { request, response, stream } = exchange;
    const socket = this.#tls === undefined ? stream : this.#tcpSockets.beneath(stream);
    if (socket === undefined) {
      stream.destroy();
      return;
    }
    const isClosed = (): boolean => socket.destroyed || stream.destroyed;
    const inProgress = this.open.busyOn(socket);
    if (inProgress >= MAX_PIPELINED) stream.destroy();
    if (isClosed()) {
      this.open.dropped(socket);
      return;
    }
    const previous = this.#exchanges.get(socket);
    this.#exchanges.set(socket, exchange);
    this.open.begin(socket);
    response.setMaxListeners(MAX_RESPONSE_LISTENERS);
    response.once('close', () => this.open.end(socket));
    // On a timeout, close the connection only if the client has stalled. Without this listener, Node.js would also
    // close a connection that is silent because this node is still working on the response.
    response.on('timeout', () => {
      if (this.#isStalled(socket)) socket.destroy();
    });
    if (inProgress === 0) answer(request, response);
    else {
      previous!.response.once('close', () => {
        if (!isClosed()) answer(request, response);
      });
    }
  }

  #isStalled(socket: Socket): boolean {
    const exchange = this.#exchanges.get(socket);
    return exchange !== undefined && (!exchange.request.complete || exchange.stream.writableLength > 0);
  }
}

function contextOf({ cert, key }: TlsIdentity): SecureContextOptions {
  return { cert, key: pemOfKey(key) };
}

/**
 * Also listens on the second loopback address. Clients resolve "localhost" to 127.0.0.1 or ::1, but a server binds only
 * one.
 */
function listenOnOtherLoopback(server: Server): void {
  const { address, port } = server.address() as AddressInfo;
  const options = { allowHalfOpen: true, noDelay: true };
  const other = createTcpServer(options, (socket) => void server.emit('connection', socket));
  // Ignore errors, because some machines have only one of the addresses.
  other.on('error', () => {}).listen(port, isIPv6(address) ? '127.0.0.1' : '::1');
  server.once('close', () => other.close());
}

function refuse(socket: Socket): void {
  const reason = 'this node cannot accept another connection';
  const { headers, ...facts } = tryAgainLater(503, 'too-many-connections', reason, RETRY_AFTER_SECONDS);
  answerAndClose(socket, createProblem({ ...facts, instance: '' }), headers);
}

/** Writes a problem response directly to the socket, then closes the socket whether or not the client reads it. */
export function answerAndClose(socket: Socket, problem: Problem, headers: Readonly<Record<string, string>> = {}): void {
  const body = JSON.stringify(problem);
  const all = {
    Connection: 'close',
    ...headers,
    'Content-Type': PROBLEM_MEDIA_TYPE,
    'Content-Length': String(Buffer.byteLength(body)),
  };
  const head = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.end(`HTTP/1.1 ${problem.status} ${problem.title}\r\n${head.join('')}\r\n${body}`);
  // Closing immediately while input is unread may cause the client's system to discard the response.
  setTimeout(() => socket.destroy(), LINGER_MS).unref();
}
