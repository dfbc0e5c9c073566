import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { isForShippers, operationOf } from '../../base/common/http/operation.js';
import { isNdjson, parseNdjson } from './ndjson.js';
import type { RequestQueue } from './request-queue.js';

/** Strips a byte order mark, which some shells put in front of a body. */
const utf8 = new TextDecoder('utf-8', { fatal: true });
/** Selects the parser that leaves the body for the route to read. */
const UNREAD = 'application/octet-stream';
/** Time that a sender gets to finish a body that has been refused. */
const DISCARD_MS = 2_000;

/**
 * Parses every body as JSON regardless of its Content-Type, because a plain `curl -d` sends a form type and other
 * clients send none or a malformed one. The exceptions are NDJSON and the routes for log shippers. An empty body becomes
 * undefined and is left for the route to validate. A body waits in the request queue before it is parsed and handled.
 */
export function useJsonBodies(adapter: FastifyAdapter, bodyLimitBytes: number, queue: RequestQueue): void {
  const instance = adapter.getInstance();
  instance.removeAllContentTypeParsers();
  instance.addContentTypeParser(UNREAD, (_request, _stream, done) => done(null));
  instance.addHook('onRequest', (request, _reply, done) => {
    const encoding = request.headers['content-encoding'];
    request.sentType = request.headers['content-type'] ?? '';
    if (isForShippers(operationOf(request))) {
      request.raw.headers['content-type'] = UNREAD;
      return done();
    }
    // Remove the Content-Type header, so that Fastify does not validate it and uses the catch-all parser below.
    delete request.raw.headers['content-type'];
    if (encoding === undefined || encoding === 'identity') return done();
    done(
      new HttpProblem(415, 'unsupported-encoding', `Content-Encoding ${encoding} is not supported; send plain JSON`),
    );
  });
  adapter.useBodyParser('*', false, { bodyLimit: bodyLimitBytes }, (request: FastifyRequest, body: Buffer, done) => {
    // An unknown route is 404, whatever the body is.
    if (request.is404) return done(null);
    const parse = isNdjson(request) ? parseNdjson : parseJson;
    queue.begin(request, (left) => (left === undefined ? parseInto(done, () => parse(body)) : done(left)));
  });
  instance.addHook('onSend', (request, reply, payload, done) => {
    if (reply.statusCode === 413) void discardBody(request.raw).finally(() => done(null, payload));
    else done(null, payload);
  });
}

/**
 * Reads and drops the rest of a body, for a limited time. Call it before a response that may close the connection:
 * unread input resets the connection, and a sender that is still writing then loses the response.
 */
export async function discardBody(request: IncomingMessage): Promise<void> {
  if (request.complete) return;
  // The response is due whether the sender has finished, has left, or is too slow.
  await finished(request.unpipe().resume(), { signal: AbortSignal.timeout(DISCARD_MS) }).catch(() => undefined);
}

function parseInto(done: (error: Error | null, body?: unknown) => void, parse: () => unknown): void {
  let parsed: unknown;
  try {
    parsed = parse();
  } catch (error) {
    return done(error as Error);
  }
  done(null, parsed);
}

/** Maximum total number of brackets, commas and colons in a body. This is ten times as many as any route accepts. */
const MAX_STRUCTURE = 20_000;
/**
 * Maximum nesting of arrays and objects, the same as in Bitcoin Core. Very deep values can be parsed but not serialised
 * again.
 */
const MAX_DEPTH = 512;
const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const [OPENING, CLOSING] = [new Set(Buffer.from('[{')), new Set(Buffer.from(']}'))];
const STRUCTURAL = new Set(Buffer.from('[{,:'));

/** @throws HttpProblem 400 `invalid-utf8` or `invalid-json`, 413 `body-too-complex`. */
export function parseJson(body: Uint8Array): unknown {
  checkStructure(body);
  const text = decode(body);
  if (text === '') return undefined;
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw new HttpProblem(
      400,
      'invalid-json',
      `the body is not valid JSON: ${(error as Error).message}${shellHint(text)}`,
    );
  }
  checkKeys(text, parsed);
  return parsed;
}

/** Windows PowerShell removes an argument's double quotes, and cmd keeps its single ones. */
function shellHint(text: string): string {
  const hasLostQuotes = /^\s*(\{\s*\w+\s*:|')/.test(text);
  return hasLostQuotes
    ? '; a shell has probably changed its quotes, so save the JSON in a file, and send that with curl -d "@FILE"'
    : '';
}

/** Matches an object key in JSON text. It cannot match inside a string value, because every quote there is escaped. */
const KEY = /"(\w+)"\s*:/g;

/**
 * Rejects duplicate keys, of which JSON.parse would silently keep the last.
 * @throws HttpProblem 400 `duplicate-key`
 */
function checkKeys(text: string, parsed: unknown): void {
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return;
  // Skip the check if the body has nested objects. The scan below ignores nesting, and two different objects may
  // legitimately use the same key.
  if (Object.values(parsed).some((value) => typeof value === 'object' && value !== null && !isPlainList(value))) return;
  const seen = new Set<string>();
  for (const [, key] of text.matchAll(KEY)) {
    if (seen.has(key!)) {
      throw new HttpProblem(400, 'duplicate-key', `the body has "${key}" twice: send each key only once`);
    }
    seen.add(key!);
  }
}

function isPlainList(value: object): boolean {
  return Array.isArray(value) && value.every((item) => typeof item !== 'object');
}

/**
 * Rejects overly complex bodies before parsing. A megabyte of text parses quickly, but a megabyte of brackets takes
 * half a second.
 */
function checkStructure(body: Uint8Array): void {
  if (body.length <= MAX_DEPTH) return;
  let [structure, depth] = [0, 0];
  let isInString = false;
  for (let at = 0; at < body.length; at++) {
    const byte = body[at]!;
    if (byte === QUOTE) isInString = !isInString;
    else if (isInString) {
      if (byte === BACKSLASH) at++;
    } else {
      if (STRUCTURAL.has(byte) && ++structure > MAX_STRUCTURE) {
        throw tooComplex(`more than ${MAX_STRUCTURE} lists, objects and items; no route accepts that many`);
      }
      if (OPENING.has(byte) && ++depth > MAX_DEPTH) {
        throw tooComplex(`more than ${MAX_DEPTH} lists and objects nested in each other; no route accepts that many`);
      }
      if (CLOSING.has(byte)) depth--;
    }
  }
}

function tooComplex(what: string): HttpProblem {
  return new HttpProblem(413, 'body-too-complex', `the body has ${what}`);
}

function decode(body: Uint8Array): string {
  try {
    return utf8.decode(body);
  } catch {
    throw new HttpProblem(400, 'invalid-utf8', 'the body is not valid UTF-8; JSON must be sent as UTF-8 (RFC 8259)');
  }
}
