import { Http, type Answer, type RequestOptions } from '../../client/http.js';
import { MinichainError } from '../../client/minichain-error.js';
import { requestOf, type AnswerOf, type InputOf, type Route } from '../../client/routes.js';
import { shellWord } from '../../common/shell-quote.js';
import { t } from './format.js';
import { tokenAfterRefusal, tokenOf } from './write-token.js';

export { MinichainError };

/** What Chromium, Firefox, Safari and Vite say of a part of the page that cannot be loaded. */
const MISSING_PART = /imported module|importing a module|preload CSS/i;

/** What went wrong, for people. */
export function reasonOf(error: unknown): string {
  if (error instanceof MinichainError) {
    const { height } = error.problem;
    const isCorrupt = error.code === 'block-damaged' && typeof height === 'number';
    return isCorrupt ? t('search.corruptBlock', { height }) : error.detail;
  }
  const { message } = error as Error;
  return MISSING_PART.test(message) ? t('ui.missingPart') : message;
}

/** What to show while a request that failed with a transient error is repeated. */
export function retryNoticeOf(error: MinichainError): string {
  return error.code === 'block-damaged' ? reasonOf(error) : t('ui.askingAgain');
}

/**
 * Asks the node with this address for a route.
 * @throws MinichainError when the node refuses, cannot be reached, or does not answer in time.
 */
export async function ask<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
  options?: RequestOptions,
): Promise<AnswerOf<R>> {
  return (await answerOf(node, route, input, options)).body;
}

/** Any answer. @throws as ask */
export async function getJson(url: string): Promise<unknown> {
  const { http, path } = locate(url);
  return (await http.json('GET', path)).body;
}

/** Writes; if it is patient, however long that takes, and asks the reader for a write token that is missing. @throws as ask */
export async function send<T>(method: string, url: string, body?: unknown, isPatient = true): Promise<T> {
  const { origin } = new URL(url);
  for (;;) {
    const token = tokenOf(origin);
    const { http, path } = locate(url, token);
    try {
      return (await http.json<T>(method, path, body, { timeoutMs: isPatient ? Infinity : undefined })).body;
    } catch (error) {
      const wantsToken = isPatient && error instanceof MinichainError && error.status === 401;
      if (!wantsToken || (await tokenAfterRefusal(origin, token)) === undefined) throw error;
    }
  }
}

/** An answer, and the number of the last event that it is not older than. */
interface Dated<T> {
  readonly body: T;
  readonly sequence: number;
}

/** As ask, with the number of the last event that the answer is not older than. @throws as ask */
export async function askDated<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
): Promise<Dated<AnswerOf<R>>> {
  const { body, eventId = '' } = await answerOf(node, route, input);
  return { body, sequence: sequenceOf(eventId) };
}

/** The running number in the id of an event, `<boot id>-<number>`; 0 where there is none. */
export function sequenceOf(eventId: string): number {
  return Number(eventId.slice(eventId.lastIndexOf('-') + 1)) || 0;
}

/** The bytes of a block or an entry. @throws as ask */
export function getBytes(url: string): Promise<Uint8Array> {
  const { http, path } = locate(url);
  return http.bytes(path);
}

function answerOf<R extends Route>(
  node: string,
  route: R,
  input: InputOf<R>,
  options?: RequestOptions,
): Promise<Answer<AnswerOf<R>>> {
  const { method, path, body } = requestOf(route, input);
  return new Http(node).json(method, path, body, options);
}

function locate(url: string, token?: string): { http: Http; path: string } {
  const { origin } = new URL(url);
  return { http: new Http(origin, { token }), path: url.slice(origin.length) };
}

/** The line that does the same in a terminal. It names the write token and does not show it. */
export function curlLine(method: string, url: string, body?: unknown): string {
  const verb = method === 'GET' ? '' : ` -X ${method}`;
  const data = body === undefined ? '' : ` -H 'content-type: application/json' -d ${shellWord(JSON.stringify(body))}`;
  const token =
    method !== 'GET' && tokenOf(new URL(url).origin) !== undefined
      ? ' -H "Authorization: Bearer $MINICHAIN_HTTP_WRITE_TOKEN"'
      : '';
  return `curl -s${verb} ${shellWord(url)}${token}${data}`;
}
