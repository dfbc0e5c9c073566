import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { Counter, type Registry } from 'prom-client';
import { callerSignal } from '../../base/common/http/caller-signal.js';
import type { Clock } from '../../base/common/time/clock.js';
import type { Faults } from '../../base/common/faults.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { LogLimiter } from '../../base/common/logging/log-limiter.js';
import type { Logger } from '../../base/common/logging/logger.js';
import { longAnswerTurns } from '../../base/common/http/long-answer-turns.js';
import { clientOf } from '../../base/config/client-address.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { formatAddress } from '../../base/config/address.js';
import { chainCalls, type RpcChain } from './chain-calls.js';
import { RpcCredentials } from './credentials.js';
import { FAULT_MESSAGE, RpcDispatcher, refusal, type RpcAnswer, type RpcMeter } from './rpc-dispatcher.js';
import { RPC_CODES } from './rpc-error.js';
import { parseJson } from '../http/body-parser.js';
import { RPC_CONNECTIONS } from '../http/descriptors.js';
import { HttpConnections } from '../http/http-connections.js';
import { RequestQueue, queueRequests } from '../http/request-queue.js';
import { boundWork } from '../http/work-limiter.js';

const RPC_CONNECTIONS_PER_ADDRESS = 25;
/** Large enough for a 1 MiB block in hex plus the surrounding JSON. */
const BODY_LIMIT_BYTES = 3 * 1024 * 1024;
/** Delay before rejecting wrong credentials, to slow down password guessing. Bitcoin Core uses the same delay. */
const REFUSAL_DELAY_MS = 250;
/** The Content-Type of responses. It has no charset parameter, because some clients reject one. */
const JSON_TYPE = 'application/json';

interface RpcServerDeps {
  readonly config: NodeConfig;
  readonly dispatcher: RpcDispatcher;
  readonly log: LogLimiter;
  /** Receives the error of a response that failed through a fault of this node. */
  readonly onFault: (error: Error) => void;
}

export class RpcServer {
  readonly connections: HttpConnections;
  readonly #server: FastifyInstance;
  #credentials: RpcCredentials | undefined;

  constructor(private readonly deps: RpcServerDeps) {
    const limits = { total: RPC_CONNECTIONS, perAddress: RPC_CONNECTIONS_PER_ADDRESS };
    this.connections = new HttpConnections(deps.config.rpc.host, limits);
    this.#server = fastify({
      bodyLimit: BODY_LIMIT_BYTES,
      serverFactory: this.connections.serverFactory,
      return503OnClosing: false,
    });
    this.connections.watch(this.#server);
    const queue = new RequestQueue();
    queueRequests(this.#server, queue);
    this.#server.addHook('onRequest', async (request, reply) => {
      // Parse the body as JSON regardless of its declared type.
      delete request.raw.headers['content-type'];
      if (this.#credentials?.matches(request.headers.authorization) === true) return;
      await sleep(REFUSAL_DELAY_MS);
      const host = clientOf(request.ip);
      const line = { level: 'warn', kind: 'wrong credentials for JSON-RPC', host } as const;
      deps.log.write(line, {}, `Wrong credentials for JSON-RPC from ${host ?? 'this machine'}`);
      await reply.status(401).header('WWW-Authenticate', 'Basic realm="jsonrpc"').send();
    });
    this.#server.removeAllContentTypeParsers();
    this.#server.addContentTypeParser('*', { parseAs: 'buffer' }, (request, body, done) => {
      queue.begin(request, (left) => done(left ?? null, body));
    });
    boundWork(this.#server, queue, () => true);
    this.#server.post('/', async (request, reply) => this.#answer(request, reply));
    this.#server.setNotFoundHandler(async (request, reply) => {
      const isRoot = request.url === '/';
      if (isRoot) void reply.header('Allow', 'POST');
      await reply
        .status(isRoot ? 405 : 404)
        .type('text/plain')
        .send('JSON-RPC is answered at POST /\n');
    });
    this.#server.setErrorHandler(async (error: Error & { statusCode?: number }, _request, reply) => {
      // Rejections by Fastify and by this server have a status. An error without one is a fault of this node.
      if (error.statusCode === undefined && !(error instanceof HttpProblem)) {
        deps.onFault(error);
        return send(reply, refusal(RPC_CODES.internal, FAULT_MESSAGE));
      }
      const isStopping = error instanceof HttpProblem && error.code === 'shutting-down';
      const { status, body } = refusal(isStopping ? RPC_CODES.shuttingDown : RPC_CODES.parse, error.message);
      await send(reply, { status: isStopping ? 503 : (error.statusCode ?? status), body });
    });
  }

  /**
   * Opens the port, and writes the cookie file if one is needed.
   * @returns the listening address as host:port.
   */
  async listen(): Promise<string> {
    const { host, port = 0 } = this.deps.config.rpc;
    await this.#server.listen({ host, port });
    this.#credentials = new RpcCredentials(this.deps.config);
    return formatAddress({ host, port: (this.#server.server.address() as AddressInfo).port });
  }

  /** Rejects new calls, gives calls in progress a short time to finish, and closes all connections. */
  async close(): Promise<void> {
    this.deps.dispatcher.stop();
    this.#credentials?.close();
    await this.#server.close();
  }

  async #answer({ body, endWork }: FastifyRequest, reply: FastifyReply): Promise<void> {
    let request: unknown;
    try {
      request = parseJson((body as Buffer | undefined) ?? Buffer.alloc(0));
    } catch (error) {
      if (!(error instanceof HttpProblem)) throw error;
      return send(reply, refusal(RPC_CODES.parse, error.status === 413 ? error.detail : 'Parse error'));
    }
    if (request === undefined) return send(reply, refusal(RPC_CODES.parse, 'Parse error'));
    const answer = await this.deps.dispatcher.answer(request, callerSignal(reply));
    endWork?.();
    await send(reply, answer);
  }
}

async function send(reply: FastifyReply, { status, body }: RpcAnswer): Promise<void> {
  void reply.status(status);
  if (body === undefined) await reply.send();
  // Send a Buffer, because Fastify would add a charset for a string.
  else await reply.header('Content-Type', JSON_TYPE).send(Buffer.from(body));
}

interface RpcDeps {
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly faults: Faults;
  readonly chain: RpcChain;
  readonly registry: Registry;
}

export function createRpc({ config, logger, clock, faults, chain, registry }: RpcDeps): RpcServer {
  const log = new LogLimiter(logger.child({ module: 'rpc' }), clock);
  const onFault = (error: Error): void => faults.report(error);
  const calls = chainCalls(chain);
  const meter = countCalls(
    registry,
    calls.map(({ method }) => method),
  );
  const dispatcher = new RpcDispatcher({ calls, turns: longAnswerTurns, meter, onFault });
  return new RpcServer({ config, dispatcher, log, onFault });
}

/** Registers the call counter, with each method's series starting at 0. */
function countCalls(registry: Registry, methods: readonly string[]): RpcMeter {
  const calls = new Counter({
    name: 'minichain_rpc_calls_total',
    help: 'JSON-RPC calls by method (unknown for unsupported methods) and outcome: answered, refused, failed.',
    labelNames: ['method', 'outcome'],
    registers: [registry],
  });
  for (const method of methods) calls.inc({ method, outcome: 'answered' }, 0);
  return (method, outcome) => calls.inc({ method, outcome });
}
