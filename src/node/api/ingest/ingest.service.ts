import { Inject, Injectable } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { RUN_ID_BYTES, wrapRecord } from '../../../common/envelope.js';
import { SIGNED_OVERHEAD_BYTES } from '../../../consensus/signed-entry.js';
import type { Clock } from '../../base/common/clock.js';
import { HttpProblem, tryAgainLater } from '../../base/common/http-problem.js';
import { CLOCK, NODE_CONFIG, RANDOM } from '../../base/common/injection-keys.js';
import { mediaTypeOf } from '../../base/common/media-type.js';
import type { Random } from '../../base/common/random.js';
import { Slice, Turns } from '../../base/common/turns.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { EntryPoster } from '../entries/entry-poster.js';
import { retryOf } from '../entries/idempotency.js';
import { NamedLocks } from '../entries/named-locks.js';
import type { IngestQuery } from './ingest-schemas.js';
import { MAX_BODY_BYTES, checkRecordCount, tooLarge } from './limits.js';
import { decodeOtlp } from './otlp-decode.js';
import { otlpRecords } from './otlp-records.js';
import { otlpEncodingOf, type OtlpEncoding } from './otlp-response.js';
import { plainRecords } from './plain-records.js';
import { decompress, readBody } from './read-body.js';
import { fromByteText, type SentRecord } from './sent-record.js';

const DEFAULT_KEY = 'ingest';
/** A request is postponed while the others in progress hold more than this in bodies and entries. */
const MAX_HELD_BYTES = 3 * MAX_BODY_BYTES;
/** Formats that would be stored as meaningless lines. */
const UNREADABLE_TYPE = /^multipart\/|protobuf$|msgpack$/;

interface Format {
  readonly fallbackKey: string;
  /** The query parameters that affect what is stored, which a retry must repeat. */
  readonly query: IngestQuery;
  readonly parse: (body: Buffer) => Iterable<SentRecord>;
}

/** Stores the records of a request whole and in order, or not at all. */
@Injectable()
export class IngestService {
  readonly #turns: Turns;
  readonly #parsing = new NamedLocks();
  #heldBytes = 0;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    private readonly poster: EntryPoster,
  ) {
    this.#turns = new Turns((task) => void clock.after(0, task));
  }

  /** Resolves with the number of records once they are on disk. */
  storePlain(request: FastifyRequest, caller: AbortSignal, query: IngestQuery, key = ''): Promise<number> {
    const type = mediaTypeOf(request);
    if (UNREADABLE_TYPE.test(type)) {
      const detail = `${type} is not supported; send text or JSON as the body, or send OTLP to /v1/logs`;
      throw new HttpProblem(415, 'unsupported-type', detail);
    }
    const layout = { isJson: type === 'application/json', recordsPath: query.records, keyPath: query['key-field'] };
    const parse = (body: Buffer): Iterable<SentRecord> => plainRecords(body, layout);
    return this.#store(request, caller, { fallbackKey: key || DEFAULT_KEY, query, parse });
  }

  /** Resolves with the encoding for the response once the records are on disk. */
  async storeOtlp(request: FastifyRequest, caller: AbortSignal): Promise<OtlpEncoding> {
    let encoding: OtlpEncoding = 'json';
    const parse = (body: Buffer): Iterable<SentRecord> => {
      // In protobuf, a request begins with the tag of its only field.
      encoding = otlpEncodingOf(mediaTypeOf(request)) ?? (body[0] === 0x0a ? 'protobuf' : 'json');
      return otlpRecords(decodeOtlp(body, encoding));
    };
    await this.#store(request, caller, { fallbackKey: DEFAULT_KEY, query: {}, parse });
    return encoding;
  }

  async #store(request: FastifyRequest, caller: AbortSignal, { fallbackKey, query, parse }: Format): Promise<number> {
    let ownBytes = 0;
    const hold = (bytes: number): void => {
      if (this.#heldBytes - ownBytes > MAX_HELD_BYTES) {
        throw tryAgainLater(503, 'ingest-busy', 'the node is busy with other large requests', 1);
      }
      ownBytes += bytes;
      this.#heldBytes += bytes;
    };
    try {
      const sent = await readBody(request.raw, hold);
      // Parsing one request at a time keeps their order, and bounds the memory for decoded bodies.
      return await this.#parsing.hold('', async (release) => {
        await this.#turns.next(caller);
        const body = decompress(sent, request.headers['content-encoding']);
        if (body !== sent) hold(body.length);
        const retry = retryOf(request, () => [JSON.stringify([fallbackKey, query]), body]);
        const records = await this.#wrap(parse(body), fallbackKey, hold, caller);
        const stored = this.poster.storeTexts(records.flat(), { holder: request.holder, caller, retry });
        release();
        await stored;
        return records.length;
      });
    } finally {
      this.#heldBytes -= ownBytes;
    }
  }

  /** Returns the entries of each record. Stops at the limits, because OTLP repeats a resource in all its records. */
  async #wrap(
    records: Iterable<SentRecord>,
    fallbackKey: string,
    hold: (bytes: number) => void,
    caller: AbortSignal,
  ): Promise<string[][]> {
    const { maxTransactions, maxBytes } = this.config.mempool;
    const run = Buffer.from(this.random.bytes(RUN_ID_BYTES)).toString('hex');
    const wrapped: string[][] = [];
    const total = { entries: 0, bytes: 0 };
    const slice = new Slice();
    for (const { keys, content } of records) {
      if (slice.isOver) {
        await this.#turns.next(caller);
        slice.restart();
      }
      const seq = wrapped.length + 1;
      checkRecordCount(seq);
      const texts = wrapRecord({ keys: keys.length > 0 ? keys : [fallbackKey], run, seq }, fromByteText(content));
      const bytes = texts.reduce((sum, text) => sum + Buffer.byteLength(text) + SIGNED_OVERHEAD_BYTES, 0);
      total.entries += texts.length;
      total.bytes += bytes;
      if (total.entries > maxTransactions || total.bytes > maxBytes) {
        throw tooLarge(
          `the records exceed mempool.max_transactions (${maxTransactions}) or mempool.max_bytes (${maxBytes})`,
        );
      }
      hold(bytes);
      wrapped.push(texts);
    }
    return wrapped;
  }
}
