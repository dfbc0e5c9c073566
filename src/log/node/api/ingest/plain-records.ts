// Splits a body of POST /ingest into records. Whatever does not look like JSON is kept as lines.
import { skipSpace, valueAt, valueEnd } from '../../../common/records/json-scan.js';
import { fieldsIn, keysIn } from '../../../common/records/subjects.js';
import { MAX_RECORDS, checkRecordCount } from './limits.js';
import {
  BYTE_ORDER_MARK,
  parseValue,
  toByteText,
  type ByteText,
  type SentRecord,
} from '../../../common/records/sent-record.js';

const NON_EMPTY_LINE = /(?!\r\n)[^\n]+/g;
/** A first line that only opens an object or a list, or that leaves one open for an indented line or a field. */
const SPREAD_JSON = /^(?:[[{][[{ \t\r]*\n|\[\s*\{[^\n]*,[ \t\r]*\n|[[{][{ ]*["'][^\n]*[^\s}\]][ \t\r]*\n[ \t"'}\]])/;

export interface Layout {
  /** Whether the sender declared the body as `application/json`. */
  readonly isJson: boolean;
  /** The path of the list of records in each JSON object. */
  readonly recordsPath?: string | undefined;
}

/** @throws HttpProblem 413 */
export function* plainRecords(text: ByteText, layout: Layout): Generator<SentRecord> {
  const documents = documentsOf(text);
  for (const piece of documents ?? (isSpreadJson(text) ? spreadDocumentsOf(text) : linesOf(text))) {
    const items = batchIn(piece, layout, documents?.length === 1);
    for (const content of items?.map(unquote) ?? [piece]) yield recordOf(content);
  }
}

/** Returns the parts of a text that is one JSON array, or JSON objects with or without line breaks between them. */
function documentsOf(text: ByteText): ByteText[] | undefined {
  const documents: ByteText[] = [];
  for (let start = skipSpace(text, 0); start < text.length;) {
    const end = valueEnd(text, start);
    if (end === undefined) return undefined;
    const next = skipSpace(text, end);
    const isSoleArray = text[start] === '[' && documents.length === 0 && next === text.length;
    if (text[start] !== '{' && !isSoleArray) return undefined;
    append(documents, text.slice(start, end));
    start = next;
  }
  return documents;
}

/** Reports whether the first document that is not on a single line looks like JSON all the same. */
function isSpreadJson(text: ByteText): boolean {
  for (const { 0: line, index } of text.matchAll(/\S[^\n]*/g)) {
    if (line.startsWith('{') && valueEnd(line, 0) !== undefined) continue;
    const rest = text.slice(index);
    // An object cannot begin with another one, so that brace is a line that was cut off.
    return SPREAD_JSON.test(rest) && !/^\{\r?\n\{/.test(rest);
  }
  return false;
}

/** Splits JSON that has a mistake. Its lines would be meaningless, so a document ends only where another one begins. */
function spreadDocumentsOf(text: ByteText): ByteText[] {
  const start = skipSpace(text, 0);
  if (text[start] === '[') return [text.replace(/\r?\n$/, '')];
  const documents = text
    .slice(start)
    .replace(/\r?\n$/, '')
    .split(/(?<=\})[\r\n]+(?=\{)/, MAX_RECORDS + 1);
  checkRecordCount(documents.length);
  return documents;
}

function linesOf(text: ByteText): ByteText[] {
  const lines: ByteText[] = [];
  for (const [raw] of text.matchAll(NON_EMPTY_LINE)) {
    const line = raw.replace(BYTE_ORDER_MARK, '').replace(/\r$/, '');
    const objects = documentsOf(line) ?? [];
    for (const piece of objects.length > 1 ? objects : [line]) append(lines, piece);
  }
  return lines.filter((line) => line !== '');
}

/** Returns the items of a batch, or undefined if the piece is itself a record. */
function batchIn(piece: ByteText, { isJson, recordsPath }: Layout, isWholeBody: boolean): ByteText[] | undefined {
  if (isWholeBody && piece.startsWith('[')) {
    // A text line such as `[1234]` is valid JSON too.
    return isJson || /^\[\s*\{/.test(piece) ? itemsOf(piece) : undefined;
  }
  const path = recordsPath ?? (isWholeBody && isKubernetesAudit(piece) ? 'items' : undefined);
  if (path === undefined || valueEnd(piece, 0) !== piece.length) return undefined;
  const list = valueAt(piece, toByteText(path));
  return list?.startsWith('[') ? itemsOf(list) : undefined;
}

/** The API server removes the query from a webhook's URL, so it cannot say where its records are. */
function isKubernetesAudit(json: ByteText): boolean {
  if (!json.includes('"EventList"')) return false;
  return valueAt(json, 'kind') === '"EventList"' && valueAt(json, 'apiVersion')?.startsWith('"audit.k8s.io/') === true;
}

function itemsOf(list: ByteText): ByteText[] {
  const items: ByteText[] = [];
  valueEnd(list, 0, { onChild: (item) => append(items, item) });
  return items;
}

function append(pieces: ByteText[], piece: ByteText): void {
  pieces.push(piece);
  checkRecordCount(pieces.length);
}

function unquote(item: ByteText): ByteText {
  const text = item.startsWith('"') ? parseValue(item) : undefined;
  return typeof text === 'string' && text.isWellFormed() ? toByteText(text) : item;
}

function recordOf(content: ByteText): SentRecord {
  const fieldAt = fieldsIn(content);
  return { content, sourceKeys: [], ownKeys: keysIn(fieldAt('key')), fieldAt };
}
