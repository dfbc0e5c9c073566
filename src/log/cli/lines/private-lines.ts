import { randomUUID } from 'node:crypto';
import { MinichainError } from '../../../client/minichain-error.js';
import type { Line } from '../../../common/files/line-splitter.js';
import type { NodeClient } from '../../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { BatchPoster, MAX_BATCH_CHARS, MAX_BATCH_ENTRIES, REQUEST_MS } from './batch-poster.js';
import { keepTrying } from './keep-trying.js';
import { SKIP_REASONS, type Filing } from './line-entries.js';
import type { LineReport } from './line-report.js';

/** The node drops this start. It keeps the node from taking the bytes after it for gzip, UTF-16 or a JSON list. */
const RAW_START = Buffer.from('\n\uFEFF');

interface PrivateLine {
  readonly line: number;
  readonly isLastPart: true;
  /** Bytes that are not UTF-8 do not fit into JSON, so they are alone in their batch. */
  readonly content: string | Buffer;
}

/** @throws CliError (usage) */
export function privatePathOf({ keys, keyFields, keyPrefixes }: Filing): string {
  const query = new URLSearchParams();
  for (const field of keyFields) query.append('key-field', field);
  for (const prefix of keyPrefixes) query.append('key-prefix', prefix);
  return query.size === 0 ? routeOf(keys) : `${routeOf(keys)}?${query.toString()}`;
}

function routeOf(keys: readonly string[]): string {
  const [key, ...others] = keys;
  if (key === undefined) return '/private/ingest';
  if (others.length > 0) throw new CliError('--private takes only one --under key', EXIT.usage);
  // A proxy that resolves such a path could reach a public route.
  if (/(^|[/\\])\.\.?([/\\]|$)/.test(key)) {
    throw new CliError('with --private, the --under key cannot have "." or ".." as a part', EXIT.usage);
  }
  return `/private/ingest/${key.split('/').map(encodeURIComponent).join('/')}`;
}

/** Sends lines to one private route of one node. No failure makes it try another route or node. */
export class PrivateLines {
  readonly #poster: BatchPoster<PrivateLine>;
  #isAccepted = false;

  constructor(
    private readonly client: NodeClient,
    private readonly path: string,
    private readonly report: LineReport,
    private readonly signal: AbortSignal,
  ) {
    this.#poster = new BatchPoster({ requestFor: (batch) => this.#requestFor(batch) }, report, signal);
  }

  async post(lines: Iterable<Line>): Promise<void> {
    for (const batch of this.#batchesOf(lines)) {
      if (batch.length === 0) continue;
      // An empty batch goes first, so that a server at a wrong URL does not get to see a text.
      if (!this.#isAccepted) await keepTrying(this.#requestFor([]), this.report, this.signal);
      this.#isAccepted = true;
      await this.#poster.post(batch);
    }
  }

  *#batchesOf(lines: Iterable<Line>): Generator<PrivateLine[]> {
    let batch: PrivateLine[] = [];
    let chars = 0;
    for (const line of lines) {
      if (line.kind === 'invalid-utf8' || batch.length === MAX_BATCH_ENTRIES || chars >= MAX_BATCH_CHARS) {
        yield batch;
        batch = [];
        chars = 0;
      }
      if (line.kind === 'text') {
        batch.push({ line: line.number, isLastPart: true, content: line.text });
        chars += line.text.length;
      } else if (line.kind === 'invalid-utf8') yield [{ line: line.number, isLastPart: true, content: line.bytes }];
      else if (line.kind !== 'empty') this.report.skip(line.number, `it ${SKIP_REASONS[line.kind]}`);
    }
    yield batch;
  }

  #requestFor(batch: readonly PrivateLine[]): () => Promise<void> {
    const { type, body } = encode(batch.map(({ content }) => content));
    const headers = { 'content-type': type, 'idempotency-key': randomUUID() };
    const options = { signal: this.signal, timeoutMs: REQUEST_MS };
    return async () => {
      const answer = await this.client.postBytes(this.path, headers, body, options);
      const { records, warning } = (answer ?? {}) as { readonly records?: unknown; readonly warning?: unknown };
      if (typeof warning === 'string') this.report.warnOnce(warning);
      if (typeof records === 'number' && records >= batch.length) return;
      const detail = `the server at ${this.client.url} did not acknowledge the records`;
      throw new MinichainError({ code: 'not-a-node', detail });
    };
  }
}

/** In a list of strings, each line stays one record even if it looks like a batch or like a part of a JSON document. */
function encode(contents: readonly (string | Buffer)[]): { readonly type: string; readonly body: Buffer } {
  const [first] = contents;
  return Buffer.isBuffer(first)
    ? { type: 'text/plain', body: Buffer.concat([RAW_START, first, Buffer.from('\r\n')]) }
    : { type: 'application/json', body: Buffer.from(JSON.stringify(contents)) };
}
