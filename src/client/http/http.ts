import { hideSecrets } from '../../common/text/hide-secrets.js';
import { checkOptions } from '../arguments.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { connectionAdvice, connectionReason } from './connection-reason.js';
import { concatBytes } from '../bytes.js';
import { JsonNesting } from './json-nesting.js';
import { MinichainError, ResponseCutError, SilentNodeError } from '../minichain-error.js';
import { parseUrl } from './node-url.js';
import { unlessAborted } from './unless-aborted.js';

/** Default request timeout. A node serves reads from memory or SQLite, which takes far less even on a busy machine. */
const TIMEOUT_MS = 10_000;
/** Longest delay that setTimeout supports. A longer timer would fire immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** A body up to this size arrives in one piece, so it is read without the overhead of a stream. */
const SHORT_BODY_BYTES = 1_024;
/** Name of the response header that holds the id of the node's newest event at the time the request arrived. */
const LAST_EVENT_HEADER = 'x-event-id';
const OPENING_BRACE = 0x7b;
const TOKEN_ADVICE: ReadonlyMap<string, string> = new Map([
  ['unauthorized', 'pass a token of this node as the option `token`'],
  ['missing-scope', 'pass a token with that scope as the option `token`'],
]);

export interface FetchInit {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly redirect: 'manual';
  readonly body?: string;
  readonly signal: AbortSignal;
}

export interface FetchAnswer {
  readonly status: number;
  readonly statusText: string;
  readonly headers: { get(name: string): string | null };
  readonly body: ReadableStream<Uint8Array> | null;
  arrayBuffer(): Promise<ArrayBuffer | Uint8Array>;
}

/** The part of `fetch` that the client uses. */
export type Fetch = (url: string, init: FetchInit) => Promise<FetchAnswer>;

export interface HttpOptions {
  /** The token to send with every request. A password in a node's URL replaces it for that node. */
  readonly token?: string | undefined;
  /**
   * Replaces the function that sends HTTP requests. The default is the global `fetch`. Under Node.js, requests to a
   * minichain node on the same machine use node:http by default.
   */
  readonly fetch?: Fetch | undefined;
  /**
   * Time limit for one request, or Infinity for none. By default the client waits 10 s for the response to start and 10
   * s for each further chunk, because a long proof may take minutes on a slow link.
   */
  readonly timeoutMs?: number | undefined;
}

export interface RequestOptions {
  /** Aborts the request, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Time limit for the whole call, or Infinity for none. */
  readonly timeoutMs?: number | undefined;
  /** Size limit for a JSON response, for a node that you do not trust. A longer one fails with `too-long`. */
  readonly maxBytes?: number | undefined;
}

export interface KeyOption {
  /** A unique text, sent as the header Idempotency-Key, by which a node recognises a repeat of this request. */
  readonly idempotencyKey?: string | undefined;
}

/** A node's response. */
export interface Answer<T> {
  readonly body: T;
  /** The body as it was received. */
  readonly text: string;
  /**
   * Id of the newest event when the node received the request; set only for reads. The response may not reflect later
   * events.
   */
  readonly eventId: string | undefined;
}

/** Sends requests to the REST API of one node, and converts every failure to a MinichainError. */
export class Http {
  /** The node's address, without credentials or a trailing slash. */
  readonly url: string;
  readonly #token: string | undefined;
  readonly #fetch: Fetch;
  readonly #timeoutMs: number | undefined;

  /** @throws MinichainError `bad-url`, `bad-token` */
  constructor(address: string, { token: given, fetch, timeoutMs }: HttpOptions = {}) {
    const { url, password } = parseUrl(address);
    // A token that was read from a secret file often ends with a line break.
    const token = password ?? given?.replace(/\r?\n$/, '');
    if (token !== undefined && !/^[\x20-\x7e\xa0-\xff]*$/.test(token)) {
      throw new MinichainError({ code: 'bad-token', detail: 'the token contains invalid characters' });
    }
    this.url = url;
    this.#token = token;
    this.#fetch = fetch ?? ((target, init) => globalThis.fetch(target, init));
    this.#timeoutMs = timeoutMs;
  }

  /** @throws MinichainError */
  async json<T>(
    method: string,
    path: string,
    body?: unknown,
    options: RequestOptions & KeyOption = {},
  ): Promise<Answer<T>> {
    const { bytes, headers } = await this.#exchange(method, path, body, options);
    const text = new TextDecoder().decode(bytes);
    const parsed = parseJson(text);
    if (parsed === undefined) throw this.#notANode();
    return { text, body: parsed as T, eventId: headers.get(LAST_EVENT_HEADER) ?? undefined };
  }

  /**
   * Fetches a body that is not JSON, or is too long to decode as text.
   * @throws MinichainError
   */
  async bytes(path: string, options: RequestOptions = {}): Promise<Uint8Array> {
    checkOptions(options);
    return (await this.#exchange('GET', path, undefined, options)).bytes;
  }

  /** @throws MinichainError */
  async text(path: string, options: RequestOptions = {}): Promise<string> {
    return new TextDecoder().decode(await this.bytes(path, options));
  }

  /**
   * Opens a response that continues until either side closes it. The timeout applies only to the start of the response.
   * @throws MinichainError
   */
  async stream(path: string, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
    const { body } = await this.#withTimeout({ signal }, (combined) => this.#open('GET', path, undefined, combined));
    if (body === null) throw this.#notANode();
    return body;
  }

  /**
   * Yields a long JSON object in parts, at the pace of the caller. The timeout applies to each part.
   * @throws MinichainError
   */
  async *jsonParts(path: string, options: RequestOptions = {}): AsyncGenerator<Uint8Array, void, void> {
    const left = new AbortController();
    const signal = options.signal === undefined ? left.signal : AbortSignal.any([options.signal, left.signal]);
    const open = (): Promise<FetchAnswer> =>
      this.#withTimeout({ ...options, signal }, (combined) => this.#open('GET', path, undefined, combined));
    const reader = (await open()).body?.getReader();
    if (reader === undefined) throw this.#notANode();
    const abort = (): void => void reader.cancel().catch(() => undefined);
    signal.addEventListener('abort', abort);
    const failAsCut = async (cause: unknown): Promise<never> => {
      signal.throwIfAborted();
      // If a corrupt block has cut the response, the node refuses a second request and names that block.
      const again = await open().catch((error: unknown) => {
        if (error instanceof MinichainError && error.status !== undefined) throw error;
      });
      await again?.body?.cancel().catch(() => undefined);
      throw this.#cut(cause);
    };
    const nesting = new JsonNesting();
    try {
      for (let isFirst = true; ; isFirst = false) {
        const { done, value } = await this.#withTimeout(options, (limit) =>
          unlessAborted(reader.read().catch(failAsCut), limit),
        );
        signal.throwIfAborted();
        if (isFirst && value?.[0] !== OPENING_BRACE) throw this.#notANode();
        if (done) break;
        nesting.add(value);
        yield value;
      }
      // A proxy may turn a lost connection into a regular end of the response.
      if (!nesting.isClosed) await failAsCut(new Error('incomplete JSON'));
    } finally {
      left.abort();
    }
  }

  async #exchange(
    method: string,
    path: string,
    body: unknown,
    options: RequestOptions & KeyOption,
  ): Promise<{ bytes: Uint8Array; headers: FetchAnswer['headers'] }> {
    return this.#withTimeout(options, async (signal, onPart) => {
      // If a node finds a corrupt block in the middle of a response, it can only close the connection. So repeat the
      // request once, which is safe for GET: the second response names the corrupt block.
      for (let mayRepeat = method === 'GET'; ; mayRepeat = false) {
        const answer = await this.#open(method, path, body, signal, options);
        try {
          return { bytes: await readBytes(answer, options.maxBytes, onPart), headers: answer.headers };
        } catch (cause) {
          if (cause instanceof MinichainError) throw cause;
          if (mayRepeat && !signal.aborted) continue;
          throw this.#cut(cause);
        }
      }
    });
  }

  /**
   * Runs a request with a timeout and the caller's AbortSignal.
   * @throws MinichainError `timeout` or `unreachable`, a MinichainError from `request`, or `signal.reason` if the
   * signal is aborted.
   */
  async #withTimeout<T>(
    { signal, timeoutMs = this.#timeoutMs }: RequestOptions,
    request: (signal: AbortSignal, onPart: () => void) => Promise<T>,
  ): Promise<T> {
    // Do not use AbortSignal.timeout(). If its signal is combined with another one, it may be garbage-collected before
    // it fires.
    const deadline = new AbortController();
    const limitMs = timeoutMs ?? TIMEOUT_MS;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const begin = (): void => {
      clearTimeout(timer);
      timer = limitMs > MAX_TIMER_MS ? undefined : setTimeout(() => deadline.abort(), limitMs);
    };
    begin();
    const combined = signal === undefined ? deadline.signal : AbortSignal.any([signal, deadline.signal]);
    try {
      return await request(combined, timeoutMs === undefined ? begin : () => undefined);
    } catch (error) {
      signal?.throwIfAborted();
      if (deadline.signal.aborted) {
        throw new SilentNodeError('timeout', this.url, `did not respond within ${Math.ceil(limitMs) / 1_000} s`);
      }
      throw error instanceof MinichainError ? error : this.#unreachable(error);
    } finally {
      clearTimeout(timer);
    }
  }

  async #open(
    method: string,
    path: string,
    body: unknown,
    signal: AbortSignal,
    { idempotencyKey, maxBytes }: RequestOptions & KeyOption = {},
  ): Promise<FetchAnswer> {
    const headers: Record<string, string> = {};
    if (idempotencyKey !== undefined) headers['idempotency-key'] = idempotencyKey;
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (this.#token !== undefined) headers['authorization'] = `Bearer ${this.#token}`;
    const content = body === undefined ? {} : { body: JSON.stringify(body) };
    // A node never redirects, so redirects are not followed.
    const init = { method, headers, redirect: 'manual', signal, ...content } as const;
    const answer = await this.#fetch(this.url + path, init);
    if (answer.status >= 200 && answer.status <= 299) return answer;
    const text = new TextDecoder().decode(await readBytes(answer, maxBytes));
    throw refusal(answer, parseJson(text));
  }

  #cut(cause: unknown): ResponseCutError {
    const detail = `the response of the node at ${this.url} ended early (${connectionReason(cause)})`;
    return new ResponseCutError(detail, cause);
  }

  #unreachable(cause: unknown): MinichainError {
    const detail = `no node reachable at ${this.url} (${connectionReason(cause)})`;
    return new MinichainError({ code: 'unreachable', detail, url: this.url, cause, advice: connectionAdvice(cause) });
  }

  #notANode(): MinichainError {
    return new MinichainError({ code: 'not-a-node', detail: `the server at ${this.url} is not a minichain node` });
  }
}

/** @param onPart called after each chunk of the body. */
async function readBytes(answer: FetchAnswer, maxBytes = Infinity, onPart?: () => void): Promise<Uint8Array> {
  const isShort = Number(answer.headers.get('content-length') ?? Infinity) <= SHORT_BODY_BYTES;
  const reader = isShort ? undefined : answer.body?.getReader();
  if (reader === undefined) return new Uint8Array(await answer.arrayBuffer());
  const parts: Uint8Array[] = [];
  for (let length = 0; length <= maxBytes;) {
    const { done, value } = await reader.read();
    if (done) return concatBytes(parts);
    onPart?.();
    parts.push(value);
    length += value.length;
  }
  await reader.cancel();
  throw new MinichainError({ code: 'too-long', detail: `the response has more than ${maxBytes} bytes` });
}

function refusal({ status, statusText, headers }: FetchAnswer, body: unknown): MinichainError {
  const problem = (typeof body === 'object' && body !== null ? body : {}) as Record<string, unknown>;
  const isSentence = (text: unknown): text is string => typeof text === 'string' && text !== '';
  // A browser hides the status and the target of a redirect that it does not follow.
  const fallback = status === 0 ? 'the request was redirected, perhaps to the login of a proxy' : 'no reason given';
  const detail = [problem['detail'], problem['title'], statusText].find(isSentence) ?? fallback;
  const code = isSentence(problem['code']) ? problem['code'] : `http-${status}`;
  const location = headers.get('location');
  return new MinichainError({
    code,
    detail: location === null ? detail : `${detail}; it points to ${hideSecrets(location)}`,
    advice: TOKEN_ADVICE.get(code),
    status,
    retryAfterMs: retryAfter(headers),
    problem,
  });
}

/**
 * Converts a Retry-After header, which is a number of seconds or a date (RFC 9110, section 10.2.3), to milliseconds. A
 * date is compared with the server's own, because the local clock may differ.
 */
function retryAfter(headers: FetchAnswer['headers']): number | undefined {
  const value = headers.get('retry-after');
  if (value === null) return undefined;
  if (/^\d+(\.\d+)?$/.test(value)) return Number(value) * 1_000;
  // The asctime format ends with the year, and means GMT without saying so.
  const ms = Date.parse(value.replace(/ \d{4}$/, '$& GMT')) - (Date.parse(headers.get('date') ?? '') || Date.now());
  return ms >= 0 ? ms : undefined;
}

function parseJson(text: string): unknown {
  return ignoringErrors((): unknown => JSON.parse(text));
}
