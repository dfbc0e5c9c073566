import * as connection from '../../../client/http/connection-reason.js';
import type { EventsOptions, ReceivedEvent } from '../../../client/follow/events.js';
import { Http, type Answer, type Fetch, type RequestOptions } from '../../../client/http/http.js';
import { relayUrl } from '../../../client/lab/lab-calls.js';
import { MinichainClient } from '../../../client/minichain-client.js';
import { MinichainError, ResponseCutError } from '../../../client/minichain-error.js';
import { nodeFetch, type Trust } from '../../../client/http/node-fetch.js';
import { parseUrl } from '../../../client/http/node-url.js';
import type { AnswerOf, InputOf, Route } from '../../../client/routes.js';
import { isName } from '../../../node/base/config/node-id.js';
import { EARLIER_CHAIN_HEADER } from '../../../common/lesson-headers.js';
import { CliError, EXIT, type ExitCode } from '../exit.js';
import { sendThrough, type PublishedUrl } from '../compose/cli-service.js';
import { printable } from '../output/format.js';

const MAX_SHOWN_DETAIL = 500;

export const DEFAULT_URL = 'http://127.0.0.1:8091';

/** HTTP statuses with which a proxy reports that its upstream server does not respond. */
const PROXY_STATUSES: ReadonlySet<number> = new Set([502, 504]);
const CUT_HINT = "try again; if it happens again, look for a corrupt block in the node's log";
const TOKEN_HINT = 'give it with --token or in MINICHAIN_TOKEN';
const HINTS: ReadonlyMap<string, string> = new Map([
  [connection.UNTRUSTED, "give the file with that authority's certificate with --ca or in MINICHAIN_CA"],
  [connection.EXPIRED, 'renew the certificate on that server'],
  [connection.NOT_YET_VALID, 'compare the clocks of both machines'],
  [connection.OTHER_NAME, 'use the name in the certificate with --url'],
  [connection.NO_TLS, 'use http:// with --url'],
  [connection.LOST, 'try again, or use https:// with --url if the server speaks HTTPS'],
  [connection.NO_HOST, 'correct the name in --url or MINICHAIN_URL'],
]);

export type { Answer };

interface NodeAccess {
  readonly token?: string | undefined;
  readonly trust?: Trust | undefined;
  readonly published?: readonly PublishedUrl[];
  readonly onWarning?: (warning: string) => void;
  /** Is called if a write has gone to a chain that a lesson started. `earlier` is empty if it is unknown. */
  readonly onLessonChain?: (earlier: string) => void;
  /** Replaces the usual advice if the node wants a token. */
  readonly tokenHint?: string;
}

/** The node did not respond or is temporarily unavailable. The same request may succeed later. */
export class NodeBusyError extends CliError {
  /** @param reason the message without its hint. */
  constructor(
    readonly reason: string,
    hint: string,
    exitCode: ExitCode,
  ) {
    super(reason + hint, exitCode);
  }
}

/** Nothing listens at the node's address. `runCli` adds how to start a network, unless other nodes are running. */
export class NoNodeError extends NodeBusyError {
  constructor(reason: string) {
    super(reason, ': start the node or check --url', EXIT.unreachable);
  }
}

/** A node's REST API for use by commands. Every failure becomes a CliError that says what to do. */
export class NodeClient {
  #api: MinichainClient;
  #access: NodeAccess & { readonly url: string };
  /** Set until the node's address is certain. */
  #find: (() => Promise<NodeClient>) | undefined;

  /** @throws CliError (usage) when `url` is not the address of an HTTP server. */
  constructor(url: string, access: NodeAccess = {}) {
    const { token, onWarning } = access;
    this.#access = { ...access, url };
    const fetch: Fetch = (address, init) => this.#fetch(address, init);
    try {
      this.#api = new MinichainClient(url, { token, fetch, onWarning });
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (error.code === 'bad-token')
        throw new CliError(`${error.detail}: check --token or MINICHAIN_TOKEN`, EXIT.usage);
      throw new CliError(error.detail, EXIT.usage);
    }
  }

  get url(): string {
    return this.#api.url;
  }

  /**
   * Returns a client for another node of this node's lab.
   * @param find is called before the first request, and may return another way to that node.
   * @throws CliError (usage)
   */
  via(nodeId: string, find?: () => Promise<NodeClient>): NodeClient {
    if (!isName(nodeId)) {
      throw new CliError(
        `"${printable(nodeId)}" is not a node id such as node-3; give an address with --url`,
        EXIT.usage,
      );
    }
    const relayed = this.at(relayUrl(this.url, nodeId));
    relayed.#find = find;
    return relayed;
  }

  /** Returns a client that uses the same token and trust at `url`, which must belong to this node's lab. */
  at(url: string): NodeClient {
    const token = parseUrl(this.#access.url).password ?? this.#access.token;
    return new NodeClient(url, { ...this.#access, token });
  }

  /**
   * Calls `use` with the client library and converts its errors.
   * @throws CliError
   */
  async call<T>(use: (api: MinichainClient) => Promise<T>): Promise<T> {
    if (this.#find !== undefined) await this.#locate();
    try {
      return await use(this.#api);
    } catch (error) {
      throw error instanceof MinichainError ? toCliError(error, this.#access.tokenHint) : error;
    }
  }

  /**
   * Calls any route that returns JSON, like `MinichainClient.ask`.
   * @throws CliError
   */
  ask<R extends Route>(route: R, input: InputOf<R>, options?: RequestOptions): Promise<Answer<AnswerOf<R>>> {
    return this.call((api) => api.ask(route, input, options));
  }

  /**
   * Posts once to a route for log senders, which the client library lacks. Returns the response's JSON.
   * @throws MinichainError, so use it inside `call`.
   */
  async postBytes(
    path: string,
    headers: Readonly<Record<string, string>>,
    body: Uint8Array,
    options: RequestOptions,
  ): Promise<unknown> {
    const { url, token } = this.#access;
    const fetch: Fetch = (address, init) =>
      this.#fetch(address, { ...init, headers: { ...init.headers, ...headers }, body });
    return (await new Http(url, { token, fetch }).json('POST', path, undefined, options)).body;
  }

  async *events(options: EventsOptions): AsyncGenerator<ReceivedEvent, void, void> {
    // The stream reports an absent node in its own way, and may wait for it.
    await this.#locate().catch(() => undefined);
    yield* this.#api.events(options);
  }

  async #fetch(address: string, init: Parameters<typeof nodeFetch>[1]): ReturnType<Fetch> {
    const { trust, published = [], onLessonChain } = this.#access;
    const answer = await sendThrough(published, address, (reachable) => nodeFetch(reachable, init, trust));
    const earlier = answer.headers.get(EARLIER_CHAIN_HEADER);
    if (answer.status < 300 && earlier !== null) onLessonChain?.(earlier);
    return answer;
  }

  /** @throws CliError */
  async #locate(): Promise<void> {
    const found = await this.#find?.();
    if (found === undefined) return;
    this.#api = found.#api;
    this.#access = found.#access;
    this.#find = undefined;
  }
}

/** Wraps the result of a client library method, for commands that print responses. */
export function asAnswer<T>(body: T): Answer<T> {
  return { body, text: JSON.stringify(body), eventId: undefined };
}

export function toCliError(
  error: MinichainError,
  tokenHint = TOKEN_HINT,
  refusalPrefix = 'the node refused: ',
): CliError {
  return Object.assign(reportOf(error, tokenHint, refusalPrefix), { cause: error });
}

function reportOf(error: MinichainError, tokenHint: string, refusalPrefix: string): CliError {
  const detail = printable(error.detail, MAX_SHOWN_DETAIL);
  if (error.status !== undefined) return refusal(error, detail, tokenHint, refusalPrefix);
  if (error.code === 'not-a-node') return new CliError(`${detail}: check --url`, EXIT.failed);
  if (error instanceof ResponseCutError) return new NodeBusyError(detail, `: ${CUT_HINT}`, EXIT.failed);
  if (error.code === 'timeout') return new NodeBusyError(detail, '', EXIT.unreachable);
  if (error.code !== 'unreachable') return new CliError(`${detail} (${error.code})`, EXIT.failed);
  const advice = HINTS.get(connection.connectionReason(error.cause));
  if (advice === undefined) return new NoNodeError(detail);
  const hint = `: ${advice}`;
  // Waiting rarely helps here, so commands that keep trying show this hint too.
  if (connection.isTlsFailure(error.cause)) return new NodeBusyError(detail + hint, '', EXIT.unreachable);
  return new NodeBusyError(detail, hint, EXIT.unreachable);
}

/** Reports whether the cause of the error is a node that is unreachable or busy. */
export function isOutage({ cause }: CliError): boolean {
  return cause instanceof MinichainError && cause.isTransient;
}

/** Returns the error message for a request that is about to be repeated. */
export function reasonOf(error: MinichainError): string {
  const reported = toCliError(error);
  return reported instanceof NodeBusyError ? reported.reason : reported.message;
}

function refusal(error: MinichainError, detail: string, tokenHint: string, prefix: string): CliError {
  const { status, code, retryAfterMs = 0, isTransient, problem } = error;
  const facts = [code === `http-${status}` ? '' : printable(code, 64), `HTTP ${status}`].filter(Boolean);
  // A node includes its own error code in every error response. The fallback code `http-<status>` therefore means that
  // something other than a node responded.
  const isFromProxy = code === `http-${status}` && PROXY_STATUSES.has(status!);
  if (isFromProxy) {
    const hint = ": start the node behind it, or correct the proxy's upstream address";
    return new NodeBusyError(`a proxy responded instead of a node: ${detail} (HTTP ${status})`, hint, EXIT.failed);
  }
  if (code === 'node-unreachable') return new NodeBusyError(detail, ': start that node', EXIT.unreachable);
  const message = `${prefix}${detail} (${facts.join(', ')})`;
  if (isTransient) {
    const hint =
      retryAfterMs > 0 && !detail.includes('try again') ? `; try again in ${Math.ceil(retryAfterMs / 1_000)} s` : '';
    return new NodeBusyError(message, hint, EXIT.failed);
  }
  if (status === 401) return new CliError(`${message}; ${tokenHint}`, EXIT.failed);
  if (code === 'missing-scope') {
    // Advice to get a write token would lead a private sender to publish its texts.
    const { scope, tokenScope } = problem;
    if (scope === 'write' && tokenScope !== 'read') {
      const hint = tokenScope === 'private' ? '; to send lines, add --private to `minichain submit --lines`' : '';
      return new CliError(message + hint, EXIT.failed);
    }
    const command = `minichain token add NAME --scope ${printable(String(scope), 16)}`;
    return new CliError(`${message}; the node's operator creates such a token with \`${command}\``, EXIT.failed);
  }
  // A command sends only the keys that its own version has.
  if (status === 400 && detail.includes('unknown key '))
    return new CliError(`${message}; the node needs an upgrade`, EXIT.failed);
  const isRedirect = status! >= 300 && status! <= 399;
  return new CliError(isRedirect ? `${message}: check --url` : message, EXIT.failed);
}
