import type { Agent, IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import { concatBytes } from '../bytes.js';
import { connectionReason, LOST } from './connection-reason.js';
import type { Fetch, FetchAnswer, FetchInit } from './http.js';

/** Decides which HTTPS servers are accepted. */
export type Trust = Pick<RequestOptions, 'ca' | 'allowPartialTrustChain' | 'checkServerIdentity'>;

const LOOPBACK = /^https?:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?(\/|$)/;
/** How long an idle connection is kept. It is shorter than the idle timeouts of servers and proxies. */
const IDLE_MS = 4_000;

/** Node's own `fetch`; undefined in browsers, and if the program has replaced it before this module was loaded. */
const builtInFetch = String(globalThis.fetch).includes('undici') ? globalThis.fetch : undefined;
/**
 * Agents for loopback requests, which bypass any proxy regardless of NODE_USE_ENV_PROXY. Other hosts use Node's
 * default agents.
 */
const direct: Partial<Record<'node:http' | 'node:https', Agent>> = {};

/**
 * Uses node:http for loopback requests from Node.js, because it takes a fraction of the CPU time of `fetch`. Requests
 * to other hosts use the global `fetch`, because they may depend on a proxy or certificates that the program configured
 * for it. If the program has replaced `fetch`, as tests do, all requests use the replacement.
 */
export const defaultFetch: Fetch = (address, init) => {
  const isNode = globalThis.process?.getBuiltinModule !== undefined;
  const isDirect = isNode && globalThis.fetch === builtInFetch && address.startsWith('http:') && LOOPBACK.test(address);
  return isDirect ? nodeFetch(address, init) : globalThis.fetch(address, init);
};

/**
 * A `fetch` replacement built on node:http. Unlike `fetch`, it does not refuse certain ports, such as 10080, 6000 and
 * 5060.
 *
 * A kept connection can be lost while it is idle, and only the next request reveals that. A GET is then repeated, which
 * ends at the latest on a new connection. Other requests fail, because the server may have carried them out.
 */
export function nodeFetch(
  address: string,
  init: Omit<FetchInit, 'body'> & { readonly body?: string | Uint8Array },
  trust: Trust = {},
): Promise<FetchAnswer> {
  const { method, headers, body, signal } = init;
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    // The module is not imported statically, because this file is also bundled for browsers.
    const name = address.startsWith('https:') ? 'node:https' : 'node:http';
    const http = globalThis.process.getBuiltinModule(name);
    const options: RequestOptions = { ...trust, method, headers: { accept: 'application/json', ...headers } };
    if (LOOPBACK.test(address)) {
      options.agent = direct[name] ??= new http.Agent({ keepAlive: true, maxFreeSockets: Infinity, timeout: IDLE_MS });
    }
    let mayRepeat = method === 'GET';
    const outgoing = http.request(address, options, (incoming) => {
      mayRepeat = false;
      resolve(answerOf(incoming));
    });
    // Use an abort listener instead of the request's `signal` option. That option is more expensive, because it watches
    // the whole stream.
    const abort = (): void => void outgoing.destroy(new Error('the request was aborted'));
    signal.addEventListener('abort', abort);
    outgoing.on('close', () => signal.removeEventListener('abort', abort));
    outgoing.on('error', (error) => {
      if (mayRepeat && outgoing.reusedSocket && connectionReason(error) === LOST)
        resolve(nodeFetch(address, init, trust));
      else reject(error);
    });
    outgoing.end(body);
  });
}

function answerOf(incoming: IncomingMessage): FetchAnswer {
  const { statusCode = 0, statusMessage = '', headers } = incoming;
  return {
    status: statusCode,
    statusText: statusMessage,
    headers: { get: (name) => headers[name]?.toString() ?? null },
    get body() {
      return globalThis.process.getBuiltinModule('node:stream').Readable.toWeb(incoming) as ReadableStream<Uint8Array>;
    },
    arrayBuffer: () =>
      new Promise((resolve, reject) => {
        const parts: Uint8Array[] = [];
        incoming.on('data', (part: Uint8Array) => parts.push(part));
        incoming.on('end', () => resolve(concatBytes(parts))).on('error', reject);
      }),
  };
}
