import type { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import { HttpProblem } from '../common/http-problem.js';
import { isNdjson, parseNdjson } from './ndjson.js';
import type { RequestQueue } from './request-queue.js';

/** Strips a byte order mark, which some shells put in front of a body. */
const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Makes every body JSON, whatever its Content-Type says: a plain `curl -d` sends a form type, others send none or one
 * that is not even well-formed. An empty body is undefined, and left to the route to judge. A body is parsed, and what it
 * asks for begun, when there is time for it. The one exception to JSON is NDJSON, on a route that accepts it.
 */
export function useJsonBodies(adapter: FastifyAdapter, bodyLimitBytes: number, queue: RequestQueue): void {
  const instance = adapter.getInstance();
  const ndjsonRequests = new WeakSet<FastifyRequest>();
  instance.removeAllContentTypeParsers();
  instance.addHook('onRequest', (request, _reply, done) => {
    const encoding = request.headers['content-encoding'];
    if (isNdjson(request)) ndjsonRequests.add(request);
    // Without the header, Fastify takes the one parser below and does not judge the type.
    delete request.raw.headers['content-type'];
    if (encoding === undefined || encoding === 'identity') return done();
    done(
      new HttpProblem(415, 'unsupported-encoding', `Content-Encoding ${encoding} is not supported; send plain JSON`),
    );
  });
  adapter.useBodyParser('*', false, { bodyLimit: bodyLimitBytes }, (request: FastifyRequest, body: Buffer, done) => {
    // An unknown route is 404, whatever the body is.
    if (request.is404) return done(null);
    const parse = ndjsonRequests.has(request) ? parseNdjson : parseJson;
    queue.begin(request, (left) => (left === undefined ? parseInto(done, () => parse(body)) : done(left)));
  });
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

/** Brackets, commas and colons that a body may have: ten times as many as the largest that a route accepts. */
const MAX_STRUCTURE = 20_000;
/** Lists and objects within each other, as many as Bitcoin Core reads. What stands deeper can be parsed, and no more written. */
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
    throw new HttpProblem(400, 'invalid-json', `the body is not valid JSON: ${(error as Error).message}`);
  }
  checkKeys(text, parsed);
  return parsed;
}

/** Every quote within a string is escaped, so that this finds keys alone. */
const KEY = /"(\w+)"\s*:/g;

/** The parser keeps the last of two values with one key. @throws HttpProblem 400 `duplicate-key` */
function checkKeys(text: string, parsed: unknown): void {
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return;
  // Objects within each other may have the same keys.
  if (Object.values(parsed).some((value) => typeof value === 'object' && value !== null && !isPlainList(value))) return;
  const seen = new Set<string>();
  for (const [, key] of text.matchAll(KEY)) {
    if (seen.has(key!)) {
      throw new HttpProblem(
        400,
        'duplicate-key',
        `the body has "${key}" twice: only one of the two values could count`,
      );
    }
    seen.add(key!);
  }
}

function isPlainList(value: object): boolean {
  return Array.isArray(value) && value.every((item) => typeof item !== 'object');
}

/** The parser takes a moment for a megabyte of text, and half a second for a megabyte of brackets. */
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
        throw tooComplex(`more than ${MAX_STRUCTURE} lists, objects and items; no route takes so many`);
      }
      if (OPENING.has(byte) && ++depth > MAX_DEPTH) {
        throw tooComplex(`more than ${MAX_DEPTH} lists and objects within each other; no route takes so many`);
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
