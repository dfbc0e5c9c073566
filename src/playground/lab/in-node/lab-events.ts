import type { Writable } from 'node:stream';
import { Inject, Injectable } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Fetch } from '../../../client/http/http.js';
import { nodeFetch } from '../../../client/http/node-fetch.js';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import { KEEP_ALIVE, KEEP_ALIVE_MS } from '../../../node/api/events/event-streams.js';
import { streamHostOf } from '../../../node/api/events/stream-slots.js';
import { ALLOW_ORIGIN_HEADER } from '../../../node/api/http/origins.js';
import { every, type Clock } from '../../../node/base/common/time/clock.js';
import { CLOCK } from '../../../node/base/common/injection-keys.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import { STREAM_HEADERS, takeOver } from '../../../node/base/common/http/raw-response.js';
import { ForwardedStreams } from './forwarded-streams.js';
import { headersFor, httpFor, LabNodes, type Caller } from './lab-nodes.js';
import { SharedStream } from './shared-stream.js';

/**
 * Combines the events of all lab nodes in one stream, because a browser allows only six connections to an origin. It
 * reads each node's GET /events, including its own, with the caller's rights. Callers without a token share one stream of
 * a node if their requests would be equal, as those of a class behind one port are.
 */
@Injectable()
export class LabEvents implements Service {
  /** Each open stream, with the function that includes an added node in it. The limits on connections bound them. */
  readonly #open = new Map<Writable, (url: string) => void>();
  /** The nodes' streams, by address and request headers. Each has at least one reader in `#open`. */
  readonly #shared = new Map<string | symbol, SharedStream>();

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly nodes: LabNodes,
    private readonly feed: EventFeed,
    private readonly streams: ForwardedStreams,
  ) {
    nodes.events.on('added', (url) => this.#open.forEach((include) => include(url)));
  }

  stop(): void {
    for (const sink of this.#open.keys()) sink.destroy();
  }

  /**
   * Responds with events until the caller leaves.
   * @throws HttpProblem 503 if no stream is available to the caller's host.
   */
  serve(request: FastifyRequest, reply: FastifyReply): void {
    const host = streamHostOf(request);
    const urls = this.nodes.listed.map(({ url }) => url);
    this.feed.checkCapacity(host);
    const headers = this.streams.admit(urls, host, reply.raw);
    const sink = takeOver(reply, 200, STREAM_HEADERS);
    if (request.method === 'HEAD' || sink.destroyed) return void sink.end();
    const include = (url: string): void => this.#streamOf(url, { headers: request.headers }, headers).add(sink);
    this.#keepOpen(sink, (url) => {
      // A lab that has returned uses the addresses of its earlier added nodes again.
      if (urls.includes(url)) return;
      urls.push(url);
      try {
        this.streams.admit([url], host, sink);
        include(url);
      } catch {
        // The added node has no stream left for this host. The caller learns that when it reconnects.
        sink.destroy();
      }
    });
    urls.forEach(include);
  }

  #streamOf(url: string, caller: Caller, headers: Record<string, string>): SharedStream {
    // The node must see each token, because it limits guessing.
    const key = 'authorization' in caller.headers ? Symbol() : JSON.stringify([url, headersFor(caller), headers]);
    let stream = this.#shared.get(key);
    if (stream === undefined) {
      const http = httpFor(caller, url, async (address, init) => {
        this.nodes.checkNotVacated(url);
        return fetchAsPage(address, { ...init, headers: { ...init.headers, ...headers } });
      });
      stream = new SharedStream(url, http, () => this.#shared.delete(key));
      this.#shared.set(key, stream);
    }
    return stream;
  }

  #keepOpen(sink: Writable, onAdded: (url: string) => void): void {
    const keepAlive = every(this.clock, KEEP_ALIVE_MS, () => void sink.write(KEEP_ALIVE));
    this.#open.set(sink, onAdded);
    sink.once('close', () => {
      this.#open.delete(sink);
      keepAlive.cancel();
      for (const stream of this.#shared.values()) stream.remove(sink);
    });
    sink.write(KEEP_ALIVE);
  }
}

/** Like a browser, fails if the node does not share its response with the caller's page. */
const fetchAsPage: Fetch = async (address, init) => {
  const answer = await nodeFetch(address, init);
  if (!('origin' in init.headers) || answer.headers.get(ALLOW_ORIGIN_HEADER) !== null) return answer;
  await answer.body?.cancel();
  throw new Error("the node does not allow the page's origin");
};
