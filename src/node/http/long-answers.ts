import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply } from 'fastify';
import type { Clock } from '../common/clock.js';
import { tryAgainLater } from '../common/http-problem.js';
import type { LogLimiter } from '../common/log-limiter.js';
import { Places } from '../common/client-places.js';
import { clientOf } from '../config/client-address.js';
import { mustGetThrough } from './work-in-hand.js';

/** An answer up to this length is not long: it fits into what systems buffer for a connection, and costs a client a connection. */
const SHORT_BYTES = 65_536;
/** As an answer is given to the socket. */
const CHUNK_BYTES = 65_536;
/**
 * Each holds a block of up to 1 MiB and some text that waits to be sent, so all of them take less than 128 MiB. More
 * readers at a time would not be served faster: the node makes one chunk after another.
 */
const LIMITS = { total: 64, perClient: 16, local: 48, remote: 64 };
/** A reader that has taken nothing for so long gives way to another one. */
const GIVES_WAY_MS = 2_000;
/** A reader that takes nothing for so long is given up: sooner than a connection that costs less (see HttpConnections). */
const SILENT_MS = 20_000;
const RETRY_AFTER_SECONDS = 5;

type Chunks = AsyncIterable<Buffer> | Iterable<Buffer>;

/** An answer that is being sent. */
export interface LongAnswer {
  readonly socket: Pick<Socket, 'destroy'>;
  /** Since when it waits for its reader to take what was made; undefined while the node is at work. */
  waitsSinceMs?: number | undefined;
}

export function placesForLongAnswers(clock: Clock): Places<LongAnswer> {
  const waitedMs = ({ waitsSinceMs = Infinity }: LongAnswer): number => clock.monotonicMs() - waitsSinceMs;
  return new Places(
    LIMITS,
    (answer) => (waitedMs(answer) < GIVES_WAY_MS ? 0 : waitedMs(answer)),
    ({ socket }) => void socket.destroy(),
  );
}

/**
 * Sends each answer as fast as its reader takes it. One that is longer than 64 KiB needs one of the `places` (503 without),
 * and loses it with its connection.
 */
export function boundLongAnswers(instance: FastifyInstance, places: Places<LongAnswer>, clock: Clock): void {
  instance.addHook('onSend', (request, reply, payload, done) => {
    // Most answers. A character takes 3 bytes at most.
    if (typeof payload === 'string' && payload.length <= SHORT_BYTES / 3) return done(null, payload);
    if (request.method === 'HEAD' || mustGetThrough(request)) return done(null, payload);
    if (payload instanceof Readable) return done(null, Readable.from(sent(payload, reply)));
    const bytes = typeof payload === 'string' ? Buffer.from(payload) : payload;
    if (!Buffer.isBuffer(bytes) || bytes.length <= SHORT_BYTES) return done(null, payload);
    void reply.header('Content-Length', bytes.length);
    done(null, Readable.from(sent(inPieces(bytes), reply)));
  });

  /** Holds the beginning back until it is known whether the answer is long: what was sent cannot become a 503 any more. */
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
      places.leave(answer);
    }
  }

  function begin(answer: LongAnswer, reply: FastifyReply): void {
    const { request, raw } = reply;
    if (!places.take(clientOf(request.ip), answer)) {
      // The route has set these headers for its own body. They do not apply to the refusal.
      void reply.removeHeader('Content-Encoding').removeHeader('Cache-Control');
      const reason = 'this node sends as many long answers as it can';
      throw tryAgainLater(503, 'too-many-long-answers', reason, RETRY_AFTER_SECONDS);
    }
    raw.setTimeout(SILENT_MS, () => {
      if (answer.waitsSinceMs !== undefined) places.end(answer);
    });
    // From now on it is as fast as its reader.
    request.endWork?.();
  }
}

function* inPieces(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) yield bytes.subarray(start, start + CHUNK_BYTES);
}

/** Logs answers that had to be broken off because the rest of them could not be made. */
export function logBrokenAnswers(instance: FastifyInstance, log: LogLimiter): void {
  instance.addHook('onSend', (request, reply, payload, done) => {
    if (!(payload instanceof Readable)) return done(null, payload);
    payload.on('error', (error) => {
      // Until then it is an ordinary error, which becomes an ordinary answer.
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
