// The two signed entries of a completeness proof: the request and the statement (src/consensus/history/README.md). For
// given field values, each has exactly one valid text.
import type { Hash } from '../codec.js';
import { RESERVED_KEY_PREFIX } from './keys.js';
import type { Position } from './line.js';
import { canonicalQuery, problemOfQuery, type HistoryQuery } from './query.js';

/** One version number covers the key rule (keys.ts), the history lines (line.ts) and the texts in this file. */
const HISTORY_VERSION = 1;
export const REQUEST_KEY = `${RESERVED_KEY_PREFIX}request`;
export const statementKeyOf = (requestId: Hash): string => `${RESERVED_KEY_PREFIX}statement/${requestId}`;

/** A member's request that all members sign a statement about a query. */
export interface HistoryRequest {
  readonly query: HistoryQuery;
  /** 32 hex digits that make the request unique, so that the same query can be requested again. */
  readonly nonce: string;
}

/** A member's assertion that exactly `count` entries match the query in the log before the position `before`. */
export interface HistoryStatement {
  readonly requestId: Hash;
  readonly query: HistoryQuery;
  /** The position of the request entry in the chain. */
  readonly before: Position;
  /** The time of the request entry, defined like `HistoryEntry.time`. */
  readonly time: number;
  /** The version number of the member list that was in force at the position of the request. */
  readonly listVersion: number;
  readonly count: number;
  /** SHA-256 of the history's bytes, in hex. */
  readonly sha256: string;
}

type Fields = Readonly<Record<string, unknown>>;

export function requestText({ query, nonce }: HistoryRequest): string {
  return JSON.stringify({ key: REQUEST_KEY, v: HISTORY_VERSION, query: canonicalQuery(query), nonce });
}

/** @returns undefined unless the text is exactly that of a valid request. */
export function readRequest(text: string): HistoryRequest | undefined {
  const { query, nonce } = fieldsOf(text);
  if (!isQuery(query) || !isHex(nonce, 32)) return undefined;
  return requestText({ query, nonce }) === text ? { query, nonce } : undefined;
}

export function statementText(statement: HistoryStatement): string {
  const { requestId, query, before, time, listVersion, count, sha256 } = statement;
  return JSON.stringify({
    key: statementKeyOf(requestId),
    v: HISTORY_VERSION,
    query: canonicalQuery(query),
    before: { height: before.height, index: before.index },
    time,
    listVersion,
    count,
    sha256,
  });
}

/** @returns undefined unless the text is exactly that of a valid statement. */
export function readStatement(text: string): HistoryStatement | undefined {
  const { key, query, before, time, listVersion, count, sha256 } = fieldsOf(text);
  const requestId = typeof key === 'string' ? key.slice(-64) : undefined;
  const { height, index } = isObject(before) ? before : ({} as Fields);
  if (!isHex(requestId, 64) || !isQuery(query) || !isHex(sha256, 64)) return undefined;
  if (!isCount(height) || !isCount(index) || !isCount(time) || !isCount(listVersion) || !isCount(count))
    return undefined;
  const statement = { requestId, query, before: { height, index }, time, listVersion, count, sha256 };
  return statementText(statement) === text ? statement : undefined;
}

function fieldsOf(text: string): Fields {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

function isQuery(value: unknown): value is HistoryQuery {
  return isObject(value) && problemOfQuery(value) === undefined;
}

function isHex(value: unknown, digits: number): value is string {
  return typeof value === 'string' && value.length === digits && /^[0-9a-f]*$/.test(value);
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
