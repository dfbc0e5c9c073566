import type { FastifyInstance, FastifyRequest } from 'fastify';
import { callerLeft } from '../../base/common/http/caller-signal.js';
import { isWrite, operationOf } from '../../base/common/http/operation.js';
import { clientOf } from '../../base/config/client-address.js';
import type { RequestQueue } from './request-queue.js';

/**
 * Maximum number of requests that the node works on concurrently. One thread serves them all, so a higher limit would
 * not be faster. Each request retains a block of up to 1 MiB and the data derived from it.
 */
const MAX_RUNNING = 32;
/**
 * Maximum number of concurrent requests per remote client. It equals the number of connections that a browser opens to
 * one host, however many tabs it has.
 */
const MAX_PER_CLIENT = 6;
/** Limit for the local machine, where a proxy may represent many clients. */
const MAX_LOCAL = 24;

declare module 'fastify' {
  interface FastifyRequest {
    /** Frees the request's slot early. Call it when the node's work is done but the response has not been sent yet. */
    endWork?: () => void;
  }
}

export interface Work {
  /** The client as returned by clientOf(). */
  readonly client: string | undefined;
  readonly begin: () => void;
}

interface Client {
  readonly waiting: Set<Work>;
  readonly running: Set<Work>;
}

/**
 * Limits concurrent work, in total and per client. Work above the limits is queued and costs only its connection. The
 * client with the least running work is served next.
 */
export class WorkLimiter {
  /** Clients with queued or running work. The client whose work started most recently is last. */
  readonly #clients = new Map<string | undefined, Client>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(work: Work): void {
    const client = this.#clients.get(work.client) ?? { waiting: new Set(), running: new Set() };
    this.#clients.set(work.client, client);
    client.waiting.add(work);
    this.#beginNext();
  }

  /** Removes work that has finished or was cancelled. A second call does nothing. */
  end(work: Work): void {
    const client = this.#clients.get(work.client);
    if (client === undefined) return;
    client.waiting.delete(work);
    if (client.running.delete(work)) this.#size -= 1;
    if (client.waiting.size + client.running.size === 0) this.#clients.delete(work.client);
    this.#beginNext();
  }

  #beginNext(): void {
    while (this.#size < MAX_RUNNING) {
      const client = this.#nextClient();
      if (client === undefined) return;
      const work = client.waiting.values().next().value!;
      client.waiting.delete(work);
      client.running.add(work);
      this.#size += 1;
      this.#clients.delete(work.client);
      this.#clients.set(work.client, client);
      work.begin();
    }
  }

  #nextClient(): Client | undefined {
    let next: Client | undefined;
    for (const [name, client] of this.#clients) {
      const { waiting, running } = client;
      if (waiting.size === 0 || running.size >= (name === undefined ? MAX_LOCAL : MAX_PER_CLIENT)) continue;
      if (next === undefined || running.size < next.running.size) next = client;
    }
    return next;
  }
}

/**
 * Limits concurrent work for the requests that `isBounded` selects. A request's slot is freed when the response ends,
 * the connection closes or `endWork` is called. A request never starts if its caller disconnects while it is queued.
 */
export function boundWork(
  instance: FastifyInstance,
  queue: RequestQueue,
  isBounded: (request: FastifyRequest) => boolean,
): void {
  const limiter = new WorkLimiter();
  instance.addHook('preHandler', (request, reply, done) => {
    if (!isBounded(request)) return done();
    if (reply.raw.destroyed) return done(callerLeft());
    // When the request gets its slot, send it through the request queue again. Many slots may be freed at the same
    // moment, and the waiting requests should not all run at once.
    const work: Work = { client: clientOf(request.ip), begin: () => queue.begin(request, done) };
    request.endWork = () => limiter.end(work);
    reply.raw.once('close', request.endWork);
    limiter.add(work);
  });
}

/**
 * Reports whether the request needs a work slot. Writes do not, because they have their own limits at the points where
 * they wait for the miner, a commit or other nodes. Urgent requests and event streams do not, because they need very
 * little work.
 */
export function isBoundedRead(request: FastifyRequest): boolean {
  const operation = operationOf(request);
  if (operation === undefined || isWrite(operation)) return false;
  return !operation.isUrgent && !operation.isStream && !mustGetThrough(request);
}

/**
 * Reports whether the request is exempt from the limits on work and on long responses. Health checks and metrics must
 * always be answered. Files of /docs are read from disk in small pieces, so they cost little.
 */
export function mustGetThrough(request: FastifyRequest): boolean {
  return operationOf(request)?.isRateLimited === false || request.routeOptions.url?.startsWith('/docs/') === true;
}
