import { ARE_NODES_REACHABLE } from './capabilities.js';
import { Http, type Answer, type KeyOption, type RequestOptions } from '../../client/http/http.js';
import { whileResponding } from '../../client/lab/lab-absence.js';
import { isTokenRefusal, MinichainError } from '../../client/minichain-error.js';
import { pause } from '../../client/http/retry.js';
import { requestOf, type AnswerOf, type InputOf, type Route } from '../../client/routes.js';
import { checkMayPublish } from '../../common/text/may-publish.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { locale, type TextName } from '../../common/text/texts.js';
import { noteWrite } from './double-click.js';
import { t } from './format.js';
import { fetchFor, hasRespondedSince, meantGenesis } from './meant-chain.js';
import { countWrite } from './possible-writes.js';
import { canReload } from './reload.js';
import { chapterAddress } from './route.js';
import { readTokens, writeTokens } from './tokens.js';

export { MinichainError };

/** A paused node accepts connections but never responds, so only a time limit reveals it. */
const SILENCE_MS = 5_000;
/** Long enough for a stall on a busy machine, which is common for nodes that run in the browser. */
export const STALL_MS = 15_000;
const LESSON_RETRIES = 3;
const RETRY_MS = 400;

/** Matches the errors that Chromium, Firefox, Safari and Vite report when a lazy chunk cannot be loaded. */
export const MISSING_PART = /imported module|importing a module|preload CSS/i;

/** The statuses with which proxies ask for a login. A browser reports every redirect as 0. */
const LOGIN_STATUSES = [0, 401, 403, 407, 511];

/** Reports whether a proxy responded in place of the node, with a redirect, a refusal or a page of its own. */
export function isLoginRequest(error: unknown): boolean {
  if (!(error instanceof MinichainError)) return false;
  // A node's own refusals have other codes.
  return error.code === 'not-a-node' || LOGIN_STATUSES.some((status) => error.code === `http-${status}`);
}

/** The page's own code throws a plain Error with a translated message. These come from the browser, or from a bug. */
const EXCEPTIONS = [TypeError, RangeError, ReferenceError, SyntaxError, DOMException];

/** The names of the texts for error codes whose English detail tells a reader nothing more. */
const REASONS = new Map<string, TextName>([
  ['unreachable', 'ui.silent'],
  ['node-unreachable', 'ui.silent'],
  ['timeout', 'ui.silent'],
  ['other-chain', 'ui.error.otherChain'],
  ['chain-changing', 'ui.error.changing'],
  ['class-running', 'lab.classRunning'],
  ['bad-txn-data-empty', 'ui.error.empty'],
  ['block-not-found', 'ui.error.noBlock'],
  ['transaction-not-found', 'ui.error.noEntry'],
]);

/** The names of the texts for codes with several causes. */
const SUMMARIES = new Map<string, TextName>([
  ['bad-txn-data-length', 'ui.error.tooLong'],
  ['cannot-add', 'ui.error.cannotAdd'],
  ['not-running', 'ui.error.notRunning'],
  ['other-lab', 'ui.error.otherLab'],
]);

class UnansweredWrite extends MinichainError {
  constructor(cause: MinichainError) {
    super({ code: 'timeout', detail: cause.detail, cause });
  }
}

/** Describes any error in the reader's language. */
export function reasonOf(error: unknown): string {
  if (isLoginRequest(error)) return t('ui.trouble.login');
  if (error instanceof MinichainError) return reasonOfFailure(error);
  if (!(error instanceof Error)) return t('ui.error.unexpected');
  if (MISSING_PART.test(error.message)) return t(canReload.value ? 'ui.missingPart' : 'ui.missingPart.down');
  return EXCEPTIONS.some((kind) => error instanceof kind) ? t('ui.error.unexpected') : error.message;
}

function reasonOfFailure(error: MinichainError): string {
  const { code, detail, problem } = error;
  if (error instanceof UnansweredWrite) return `${t('ui.silent')} ${t('ui.mayHaveArrived')}`;
  // The node's advice is a command.
  if (!ARE_NODES_REACHABLE && code === 'no-output') return t('tab.noOutput');
  if (code === 'own-rule') return t('limit.cannotMine', { n: Number(problem['missing']) });
  const { height } = problem;
  if (code === 'block-damaged' && typeof height === 'number') return t('ui.corruptBlock', { height });
  const reason = REASONS.get(code);
  if (reason !== undefined) return t(reason);
  const summary = t(SUMMARIES.get(code) ?? (error.isTransient ? 'ui.error.busy' : 'ui.error.failed'));
  return withDetail(summary, detail, code);
}

/** Nodes explain themselves only in English. Other readers get the code, if there is one, which they can look up. */
export function withDetail(summary: string, detail: string, code?: string): string {
  if (locale().startsWith('en')) return `${summary} ${t('ui.error.reason', { detail })}`;
  return code === undefined ? summary : `${summary} (${code})`;
}

export function retryNoticeOf(error: MinichainError): string {
  return error.code === 'block-damaged' || isLoginRequest(error) ? reasonOf(error) : t('ui.askingAgain');
}

/**
 * Reads from a node, and asks the user for a token if the node wants one.
 * @throws MinichainError
 */
export async function read<T>(node: string, attempt: (http: Http) => Promise<T>): Promise<T> {
  for (;;) {
    const token = readTokens.of(node);
    try {
      return await attempt(new Http(node, { token, fetch: fetchFor(node) }));
    } catch (error) {
      // The status is not enough, because a proxy with its own login responds with 401 too.
      const wantsToken = error instanceof MinichainError && error.code === 'unauthorized';
      if (!wantsToken || (await readTokens.afterRefusal(node, { token })) === undefined) throw error;
    }
  }
}

/** A panel reads again by itself, but a chapter's step would end with its first failed read. */
async function repeatedInLesson<T>(ask: () => Promise<T>): Promise<T> {
  for (let left = chapterAddress.peek() === undefined ? 0 : LESSON_RETRIES; ; left--) {
    try {
      return await ask();
    } catch (error) {
      if (left === 0 || !isTransient(error)) throw error;
      await pause(RETRY_MS, undefined);
    }
  }
}

/** Reports whether the same read may succeed later. */
export function isTransient(error: unknown): boolean {
  return error instanceof MinichainError && error.isTransient;
}

/**
 * @param options leave any repetition to the caller.
 * @throws MinichainError if the node rejects the request, is unreachable or times out.
 */
export async function request<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
  options?: RequestOptions,
): Promise<AnswerOf<R>> {
  const ask = async (): Promise<AnswerOf<R>> => (await responseOf(node, route, input, options)).body;
  return options === undefined ? repeatedInLesson(ask) : ask();
}

/** @throws MinichainError */
export async function getJson(url: string): Promise<unknown> {
  const { origin, path } = locate(url);
  return (await read(origin, (http) => http.json('GET', path))).body;
}

interface SendOptions extends KeyOption {
  /** For a request that the user has not asked for. It never opens the token dialog, and has a read's time limit. */
  readonly isBackground?: boolean;
  /** How long the node may leave a health check unanswered. */
  readonly absentMs?: number;
  /** Whether the request must outlive the page. */
  readonly keepalive?: boolean;
}

/**
 * Writes to a node, and asks the user for a missing or stronger token. Neither that dialog nor the request has a time
 * limit, because mining can take any time. Instead, the node must keep responding to health checks.
 * @throws MinichainError, with the code `timeout` if the node has stopped responding, or `other-chain` if it does not
 * run the chain that the write is meant for. An Error if the reader declines to post a private key.
 */
export async function send<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
  {
    isBackground = false,
    keepalive = false,
    idempotencyKey,
    absentMs = ARE_NODES_REACHABLE ? SILENCE_MS : STALL_MS,
  }: SendOptions = {},
): Promise<AnswerOf<R>> {
  const { method, path, body } = requestOf(route, input);
  if (route === 'POST /blocks') checkMayPublish(JSON.stringify(body));
  // The chain may change while the token dialog is open.
  const fetch = fetchFor(node, meantGenesis(isBackground), keepalive);
  if (!isBackground) noteWrite();
  for (;;) {
    const token = writeTokens.of(node) ?? readTokens.of(node);
    const http = new Http(node, { token, fetch });
    if (isBackground) return (await http.json<AnswerOf<R>>(method, path, body, { idempotencyKey })).body;
    try {
      const answer = whileResponding(
        ({ signal }) => checkHealth(node, http, { signal, timeoutMs: absentMs }),
        (signal) => http.json<AnswerOf<R>>(method, path, body, { signal, timeoutMs: Infinity, idempotencyKey }),
      );
      return (await countWrite(answer)).body;
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (error.code === 'timeout') throw new UnansweredWrite(error);
      if (!isTokenRefusal(error) || isLoginRequest(error)) throw error;
      const scope = error.status === 403 ? String(error.problem['scope']) : undefined;
      if ((await writeTokens.afterRefusal(node, { token, scope })) === undefined) throw error;
    }
  }
}

/** A check may wait behind the page's own reads, so their responses count too. */
async function checkHealth(node: string, http: Http, options: RequestOptions): Promise<void> {
  const beganMs = performance.now();
  await http.json('GET', '/health/live', undefined, options).catch((error: unknown) => {
    if (!hasRespondedSince(node, beganMs)) throw error;
  });
}

/** A response body and the sequence number of the last event that it reflects. */
export interface Sequenced<T> {
  readonly body: T;
  readonly sequence: number;
}

/**
 * Requests a route, and also returns the sequence number of the last event that the response reflects.
 * @throws MinichainError
 */
export async function requestSequenced<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
): Promise<Sequenced<AnswerOf<R>>> {
  const { body, eventId = '' } = await responseOf(node, route, input);
  return { body, sequence: sequenceOf(eventId) };
}

/** Returns the sequence number in an event id (`<boot id>-<number>`), or 0 if there is none. */
export function sequenceOf(eventId: string): number {
  return Number(eventId.slice(eventId.lastIndexOf('-') + 1)) || 0;
}

/**
 * Fetches the raw bytes of a block or an entry.
 * @throws MinichainError
 */
export function getBytes(url: string): Promise<Uint8Array> {
  const { origin, path } = locate(url);
  return repeatedInLesson(() => read(origin, (http) => http.bytes(path)));
}

function responseOf<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
  options?: RequestOptions,
): Promise<Answer<AnswerOf<R>>> {
  const { method, path, body } = requestOf(route, input);
  return read(node, (http) => http.json(method, path, body, options));
}

function locate(url: string): { origin: string; path: string } {
  const { origin } = new URL(url);
  return { origin, path: url.slice(origin.length) };
}

/** Returns the equivalent curl command. A token appears as an environment variable, never as its value. */
export function curlLine(method: string, url: string, body?: unknown): string {
  const verb = method === 'GET' ? '' : ` -X ${method}`;
  const data = body === undefined ? '' : ` -H 'content-type: application/json' -d ${shellWord(JSON.stringify(body))}`;
  const needsToken = readTokens.of(url) !== undefined || (method !== 'GET' && writeTokens.of(url) !== undefined);
  const token = needsToken ? ' -H "Authorization: Bearer $MINICHAIN_TOKEN"' : '';
  return `curl -s${verb} ${shellWord(url)}${token}${data}`;
}
