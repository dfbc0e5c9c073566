import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply } from 'fastify';
import type { Clock } from '../../base/common/time/clock.js';
import { tryAgainLater } from '../../base/common/http/http-problem.js';
import type { LogLimiter } from '../../base/common/logging/log-limiter.js';
import { Slots } from '../../base/common/limits/client-slots.js';
import { clientOf } from '../../base/config/client-address.js';
import { mustGetThrough } from './work-limiter.js';

/**
 * A response up to this size does not count towards the limit on concurrent long responses. It fits in the operating
 * system's socket buffer, and the connection limit already bounds the number of such responses.
 */
const SHORT_BYTES = 65_536;
/** Size of the chunks in which a response is written to the socket. */
const CHUNK_BYTES = 65_536;
/**
 * Limits on concurrent long responses. Each retains a block of up to 1 MiB and some unsent text, so together they use
 * less than 128 MiB. Higher limits would not serve clients faster, because the node generates one chunk at a time.
 */
const LIMITS = { total: 64, perClient: 16, local: 48, remote: 64 };
/** If a client has read nothing for this long, its response may be aborted to make room for another long response. */
const EVICTABLE_AFTER_MS = 2_000;
/**
 * A client that reads nothing of a long response for this long is disconnected. Other connections use less memory, so
 * HttpConnections gives them more time.
 */
const SILENT_MS = 20_000;
const RETRY_AFTER_SECONDS = 5;

type Chunks = AsyncIterable<Buffer> | Iterable<Buffer>;

export interface LongAnswer {
  readonly socket: Pick<Socket, 'destroy'>;
  /** When the response began waiting for the client to read, or undefined while the node is generating it. */
  waitsSinceMs?: number | undefined;
}

export function createLongAnswerSlots(clock: Clock): Slots<LongAnswer> {
  const waitedMs = ({ waitsSinceMs = Infinity }: LongAnswer): number => clock.monotonicMs() - waitsSinceMs;
  return new Slots(
    LIMITS,
    (answer) => (waitedMs(answer) < EVICTABLE_AFTER_MS ? 0 : waitedMs(answer)),
    ({ socket }) => void socket.destroy(),
  );
}

/**
 * Sends each response at the pace at which the client reads it. A response longer than 64 KiB needs one of the `slots`,
 * and becomes a 503 if none is available. Evicting a response closes its connection.
 */
export function boundLongAnswers(instance: FastifyInstance, slots: Slots<LongAnswer>, clock: Clock): void {
  instance.addHook('onSend', (request, reply, payload, done) => {
    // Fast path for most responses. A UTF-16 code unit takes at most 3 bytes in UTF-8.
    if (typeof payload === 'string' && payload.length <= SHORT_BYTES / 3) return done(null, payload);
    if (request.method === 'HEAD' || mustGetThrough(request)) return done(null, payload);
    if (payload instanceof Readable) return done(null, Readable.from(sent(payload, reply)));
    const bytes = typeof payload === 'string' ? Buffer.from(payload) : payload;
    if (!Buffer.isBuffer(bytes) || bytes.length <= SHORT_BYTES) return done(null, payload);
    void reply.header('Content-Length', bytes.length);
    done(null, Readable.from(sent(inPieces(bytes), reply)));
  });

  /**
   * Buffers the first chunks until it is clear whether the response is long, because a long response may have to be
   * refused with 503, which is impossible once data has been sent.
   */
  async function* sent(chunks: Chunks, reply: FastifyReply): AsyncGenerator<Buffer> {
    const answer: LongAnswer = { socket: reply.request.raw.socket };
    const beginning: Buffer[] = [];
    let heldBytes = 0;
    try {
      for await (const chunk of chunks) {
        beginning.push(chunk);
        if (heldBytes <= SHORT_BYTES) {
          heldBytes += chunk.length;
          if (heldBytes <= SHORT_BYTES) continue;
          begin(answer, reply);
        }
        for (const ready of beginning.splice(0)) {
          answer.waitsSinceMs = clock.monotonicMs();
          yield ready;
          answer.waitsSinceMs = undefined;
        }
      }
      yield* beginning;
    } finally {
      slots.leave(answer);
    }
  }

  function begin(answer: LongAnswer, reply: FastifyReply): void {
    const { request, raw } = reply;
    if (!slots.take(clientOf(request.ip), answer)) {
      // The route has set these headers for its own body. They do not apply to the refusal.
      void reply.removeHeader('Content-Encoding').removeHeader('Cache-Control');
      const reason = 'this node is already sending as many long responses as it can';
      throw tryAgainLater(503, 'too-many-long-answers', reason, RETRY_AFTER_SECONDS);
    }
    raw.setTimeout(SILENT_MS, () => {
      if (answer.waitsSinceMs !== undefined) slots.end(answer);
    });
    // The client sets the pace from here on, so the request stops counting as work in progress.
    request.endWork?.();
  }
}

function* inPieces(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) yield bytes.subarray(start, start + CHUNK_BYTES);
}

/** Logs responses that were aborted because generating the rest of the body failed. */
export function logBrokenAnswers(instance: FastifyInstance, log: LogLimiter): void {
  instance.addHook('onSend', (request, reply, payload, done) => {
    if (!(payload instanceof Readable)) return done(null, payload);
    payload.on('error', (error) => {
      // Log only if the response was cut off. An error that occurs before the headers are sent becomes an ordinary
      // error response instead.
      if (!reply.raw.headersSent || request.raw.socket.destroyed) return;
      const route = `${request.method} ${request.routeOptions.url}`;
      log.write(
        { level: 'error', kind: 'answers broken off', host: clientOf(request.ip) },
        { err: error },
        `${route} broken off`,
      );
    });
    done(null, payload);
  });
}
