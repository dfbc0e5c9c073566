// Converts OTLP log records to plain JSON (docs/log/ingest.md). The JSON is assembled as text, which keeps 64-bit integers
// and repeated attributes.
import { valueAt } from '../../../common/records/json-scan.js';
import { Verbatim, invalidOtlp, type Message } from './otlp-message.js';
import { DEFAULT_KEY, type ByteText, type SentRecord } from '../../../common/records/sent-record.js';
import { keysIn } from '../../../common/records/subjects.js';

/** A name and its value as JSON. A field without a value is left out. */
type Field = readonly [name: ByteText, json: ByteText | undefined];

const NANOSECONDS = 1_000_000_000n;
const RECORD_FIELD = /"(?:body|log_?records?|(?:scope|resource)_?logs?)"\s*:/i;
const RIGHT_PLACE = 'records belong in resourceLogs[].scopeLogs[].logRecords[]';
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i;

/**
 * @param decoded the result of decodeOtlpJson() or decodeOtlpProtobuf().
 * @throws HttpProblem 400
 */
export function* otlpRecords(decoded: unknown, warn?: (warning: string) => void): Generator<SentRecord> {
  const request = messageOf(decoded);
  let hasRecords = false;
  let doubtfulList = checkPlaces(request, 'resourceLogs');
  for (const resourceLogs of listOf(request['resourceLogs'])) {
    doubtfulList = checkPlaces(resourceLogs, 'scopeLogs', 'resource') ?? doubtfulList;
    const resource = messageOf(resourceLogs['resource']);
    const shared = [...fieldsOf(resource['attributes']), ...unknownFields(resource)];
    const sourceKeys = keysOf(shared, ['minichain.key']) ?? [];
    const serviceKeys = sourceKeys.length > 0 ? [] : (keysOf(shared, ['service.name']) ?? []);
    const resourceField: Field = ['resource', objectJson(shared)];
    for (const scopeLogs of listOf(resourceLogs['scopeLogs'])) {
      doubtfulList = checkPlaces(scopeLogs, 'logRecords', 'scope') ?? doubtfulList;
      const scopeField: Field = ['scope', scopeJson(messageOf(scopeLogs['scope']))];
      for (const decode of scopeLogs.logRecords ?? []) {
        const record = messageOf(decode());
        const attributes = fieldsOf(record['attributes']);
        const content = objectJson([...recordFields(record, attributes), resourceField, scopeField]) ?? '{}';
        const ownKeys = [...serviceKeys, ...(keysOf(attributes, ['minichain.key', 'key']) ?? [])];
        if (sourceKeys.length + ownKeys.length === 0) ownKeys.push(DEFAULT_KEY);
        const fieldAt = (path: ByteText): ByteText | undefined =>
          valueAt(content, `attributes.${path}`) ?? valueAt(content, `resource.${path}`) ?? valueAt(content, path);
        hasRecords = true;
        yield { content, sourceKeys, ownKeys, fieldAt };
      }
    }
  }
  if (doubtfulList === undefined) return;
  // Senders drop a refused batch, so a doubt must not cost its good records.
  if (!hasRecords) throw misplaced(doubtfulList);
  warn?.(`an unknown field beside the empty list ${doubtfulList} was ignored, because ${RIGHT_PLACE}`);
}

/**
 * Success would tell a sender that its misplaced records are stored. Other unknown fields are ignored, as the
 * specification demands.
 * @param header the name of the field that describes the list's records.
 * @returns the list's name if an unknown field may have taken its place.
 */
function checkPlaces(message: Message, list: string, header?: string): string | undefined {
  const isEmpty = ((message[list] ?? []) as unknown[]).length === 0;
  const inHeader = header === undefined || !isEmpty ? [] : unknownFields(messageOf(message[header]));
  const unknown = unknownFields(message).filter(([, json]) => json !== 'null' && json !== '[]');
  if (RECORD_FIELD.test(objectJson([...unknown, ...inHeader]) ?? '')) throw misplaced(list);
  return isEmpty && unknown.length > 0 ? list : undefined;
}

function misplaced(list: string): Error {
  return invalidOtlp(`another field takes the place of the list ${list}, and ${RIGHT_PLACE}`);
}

function unknownFields({ unknown = [] }: Message): Field[] {
  return unknown.map(([name, { json }]) => [name, json]);
}

function recordFields(record: Message, attributes: readonly Field[]): Field[] {
  const { timeUnixNano, observedTimeUnixNano, severityText, severityNumber, eventName, body, traceId, spanId } = record;
  return [
    ['time', timeJson(timeUnixNano) ?? timeJson(observedTimeUnixNano)],
    ['severity', textJson(severityText)],
    ['severityNumber', Number(scalarOf(severityNumber ?? 0)) === 0 ? undefined : numberJson(severityNumber)],
    ['event', textJson(eventName)],
    ['body', valueJson(body)],
    ['attributes', objectJson(attributes)],
    ['traceId', textJson(traceId)],
    ['spanId', textJson(spanId)],
    ['unknown', objectJson(unknownFields(record))],
  ];
}

function scopeJson(scope: Message): ByteText | undefined {
  const { name, version, attributes } = scope;
  return objectJson([
    ['name', textJson(name)],
    ['version', textJson(version)],
    ['attributes', objectJson(fieldsOf(attributes))],
    ...unknownFields(scope),
  ]);
}

/** Returns the keys in the first of the named attributes that has usable ones. */
function keysOf(attributes: readonly Field[], names: readonly string[]): string[] | undefined {
  return names
    .map((wanted) => keysIn(attributes.findLast(([name]) => name === wanted)?.[1]))
    .find((keys) => keys.length > 0);
}

function fieldsOf(keyValues: unknown): Field[] {
  return listOf(keyValues).flatMap((pair): Field[] => [
    [scalarOf(pair['key'] ?? ''), valueJson(pair['value']) ?? 'null'],
    ...unknownFields(pair),
  ]);
}

function objectJson(fields: readonly Field[]): ByteText | undefined {
  const written = fields
    .filter(([, json]) => json !== undefined)
    .map(([name, json]) => `${JSON.stringify(name)}:${json}`);
  return written.length === 0 ? undefined : `{${written.join(',')}}`;
}

/** A value of an unknown form is kept as it was sent. */
function valueJson(anyValue: unknown): ByteText | undefined {
  if (anyValue instanceof Verbatim) return anyValue.json;
  for (const [kind, value] of Object.entries(messageOf(anyValue))) {
    if (value instanceof Verbatim) return value.json;
    switch (kind) {
      case 'stringValue':
      case 'boolValue':
        return JSON.stringify(value);
      case 'intValue':
      case 'doubleValue':
        return numberJson(value);
      case 'bytesValue':
        return JSON.stringify({ base64: value });
      case 'arrayValue':
        return `[${((messageOf(value)['values'] ?? []) as unknown[])
          .map((item) => valueJson(item) ?? 'null')
          .join(',')}]`;
      case 'kvlistValue':
        return objectJson(fieldsOf(messageOf(value)['values'])) ?? '{}';
    }
  }
  return undefined;
}

function textJson(value: unknown): ByteText | undefined {
  if (value instanceof Verbatim) return value.json;
  return value ? JSON.stringify(value) : undefined;
}

/** NaN and the infinities become strings. */
function numberJson(value: unknown): ByteText {
  const text = scalarOf(value);
  return NUMBER.test(text) ? text : JSON.stringify(text);
}

/** A time that is not a count of nanoseconds is kept as it was sent. */
function timeJson(value: unknown): ByteText | undefined {
  const text = scalarOf(value ?? 0);
  if (text === '0') return undefined;
  if (!/^\d{1,20}$/.test(text)) return textJson(value);
  const time = BigInt(text);
  const second = new Date(Number(time / NANOSECONDS) * 1_000).toISOString().slice(0, -'.000Z'.length);
  return `"${second}.${String(time % NANOSECONDS).padStart(9, '0')}Z"`;
}

function scalarOf(value: unknown): ByteText {
  return value instanceof Verbatim ? value.json : String(value);
}

function messageOf(value: unknown = {}): Message {
  if (!(value instanceof Verbatim)) return value as Message;
  if (value.json === 'null') return {};
  throw invalidOtlp('a message is not an object');
}

function listOf(value: unknown = []): Message[] {
  return (value as unknown[]).map((item) => messageOf(item));
}
