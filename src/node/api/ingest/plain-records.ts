// Splits a body of POST /ingest into records. Whatever is not understood as JSON is kept as lines.
import { skipSpace, unescapeUnicode, valueAt, valueEnd } from './json-scan.js';
import { checkRecordCount } from './limits.js';
import { BYTE_ORDER_MARK, keysIn, parseValue, toByteText, type ByteText, type SentRecord } from './sent-record.js';

const NON_EMPTY_LINE = /(?!\r\n)[^\n]+/g;

export interface Layout {
  /** Whether the sender declared the body as `application/json`. */
  readonly isJson: boolean;
  /** The path of the list of records in each JSON object. */
  readonly recordsPath?: string | undefined;
}

/** @throws HttpProblem 413 */
export function* plainRecords(body: Buffer, layout: Layout): Generator<SentRecord> {
  const text = textOf(body);
  const documents = documentsOf(text);
  for (const piece of documents ?? linesOf(text)) {
    const items = batchIn(piece, layout, documents?.length === 1);
    for (const content of items?.map(unquote) ?? [piece]) yield recordOf(content);
  }
}

function textOf(body: Buffer): ByteText {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[body.toString('hex', 0, 2)];
  if (encoding !== undefined && body.includes(0)) {
    try {
      const text = new TextDecoder(encoding, { fatal: true }).decode(body);
      // Other data may begin like the mark by chance. Decoding it would swallow its line ends.
      if (text.includes('\n') || !body.includes('\n')) return toByteText(text);
    } catch {
      // The bytes are stored encoded.
    }
  }
  return body.toString('latin1').replace(BYTE_ORDER_MARK, '');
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
  // Log rotation with copytruncate leaves zero bytes before a line.
  const record = unescapeUnicode(content.slice(content.search(/\P{Cc}|$/u)));
  return { content, sourceKeys: [], ownKeys: keysIn(valueAt(record, 'key')), fieldAt: (path) => valueAt(record, path) };
}
