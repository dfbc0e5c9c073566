import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { Inject, Injectable } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { readEvents } from '../../../client/follow/events.js';
import type { Fetch, Http } from '../../../client/http/http.js';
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
import { httpFor, LabNodes } from './lab-nodes.js';
import type { CombinedEvent } from './lab-schemas.js';

interface Source {
  /** The node's address in `LabNodes.listed`. */
  readonly url: string;
  readonly http: Http;
}

/**
 * Combines the events of all lab nodes in one stream, because a browser allows only six connections to an origin. It
 * reads each node's GET /events, including its own. The nodes' limits on streams and on slow readers therefore apply.
 */
@Injectable()
export class LabEvents implements Service {
  /** Each open stream, with the function that includes an added node in it. The limits on connections bound them. */
  readonly #open = new Map<Writable, (url: string) => void>();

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
    const fetch = fetchWith(this.streams.admit(urls, host, reply.raw));
    const sink = takeOver(reply, 200, STREAM_HEADERS);
    if (request.method === 'HEAD') return void sink.end();
    const closed = this.#keepOpen(sink, (url) => {
      // A lab that has returned uses the addresses of its earlier added nodes again.
      if (urls.includes(url)) return;
      urls.push(url);
      try {
        copy(url, fetchWith(this.streams.admit([url], host, reply.raw)));
      } catch {
        // The added node has no stream left for this host. The caller learns that when it reconnects.
        sink.destroy();
      }
    });
    const copy = (url: string, through: Fetch): void => {
      const http = httpFor(request, url, async (address, init) => {
        this.nodes.checkNotVacated(url);
        return through(address, init);
      });
      void copyEvents({ url, http }, sink, closed).catch(() => sink.destroy());
    };
    for (const url of urls) copy(url, fetch);
  }

  /** Returns a signal that aborts when `sink` closes. */
  #keepOpen(sink: Writable, onAdded: (url: string) => void): AbortSignal {
    const closed = new AbortController();
    const keepAlive = every(this.clock, KEEP_ALIVE_MS, () => void sink.write(KEEP_ALIVE));
    this.#open.set(sink, onAdded);
    sink.once('close', () => {
      this.#open.delete(sink);
      keepAlive.cancel();
      closed.abort();
    });
    sink.write(KEEP_ALIVE);
    return closed.signal;
  }
}

/** Returns a `fetch` that adds `headers`. Like a browser, it fails if the node does not share its response with a page. */
function fetchWith(headers: Record<string, string>): Fetch {
  return async (address, init) => {
    const answer = await nodeFetch(address, { ...init, headers: { ...init.headers, ...headers } });
    if (!('origin' in init.headers) || answer.headers.get(ALLOW_ORIGIN_HEADER) !== null) return answer;
    await answer.body?.cancel();
    throw new Error("the node does not allow the page's origin");
  };
}

async function copyEvents({ url, http }: Source, sink: Writable, signal: AbortSignal): Promise<void> {
  const write = (message: CombinedEvent): boolean => sink.write(`data: ${JSON.stringify(message)}\n\n`);
  let isLost = false;
  const events = readEvents(http, {
    signal,
    isPatient: true,
    onOpen: () => {
      isLost = false;
      write({ url, kind: 'joined' });
    },
    onBreak: () => {
      if (!isLost) write({ url, kind: 'lost' });
      isLost = true;
    },
  });
  for await (const { id, event } of events) {
    if (!write({ url, kind: 'event', id, event })) await once(sink, 'drain', { signal });
  }
}
