// Converts OTLP log records to plain JSON (docs/ingest.md). The JSON is assembled as text, which keeps 64-bit integers
// and repeated attributes.
import { valueAt } from './json-scan.js';
import { invalidOtlp } from './otlp-decode.js';
import { DEFAULT_KEY, keysIn, type ByteText, type SentRecord } from './sent-record.js';

type Message = Readonly<Record<string, unknown>>;
/** A name and its value as JSON. A field without a value is left out. */
type Field = readonly [name: ByteText, json: ByteText | undefined];

const NANOSECONDS = 1_000_000_000n;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i;

/**
 * @param decoded the result of decodeOtlp().
 * @throws HttpProblem 400
 */
export function* otlpRecords(decoded: unknown): Generator<SentRecord> {
  const request = messageOf(decoded);
  // Success would tell a sender of another format that its records are stored.
  if (!('resourceLogs' in request) && Object.keys(request).length > 0) throw invalidOtlp('it has no resourceLogs');
  for (const { resource, scopeLogs } of listOf(request['resourceLogs'])) {
    const shared = fieldsOf(messageOf(resource)['attributes']);
    const sourceKeys = keysOf(shared, ['minichain.key', 'service.name']) ?? [];
    const resourceField: Field = ['resource', objectJson(shared)];
    for (const { scope, logRecords } of listOf(scopeLogs)) {
      const scopeField: Field = ['scope', scopeJson(messageOf(scope))];
      for (const record of listOf(logRecords)) {
        const attributes = fieldsOf(record['attributes']);
        const content = objectJson([...recordFields(record, attributes), resourceField, scopeField]) ?? '{}';
        const ownKeys = keysOf(attributes, ['minichain.key', 'key']) ?? (sourceKeys.length > 0 ? [] : [DEFAULT_KEY]);
        const fieldAt = (path: ByteText): ByteText | undefined =>
          valueAt(content, `attributes.${path}`) ?? valueAt(content, `resource.${path}`) ?? valueAt(content, path);
        yield { content, sourceKeys, ownKeys, fieldAt };
      }
    }
  }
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
  ];
}

function scopeJson({ name, version, attributes }: Message): ByteText | undefined {
  return objectJson([
    ['name', textJson(name)],
    ['version', textJson(version)],
    ['attributes', objectJson(fieldsOf(attributes))],
  ]);
}

/** Returns the keys in the first of the named attributes that has usable ones. */
function keysOf(attributes: readonly Field[], names: readonly string[]): string[] | undefined {
  return names
    .map((wanted) => keysIn(attributes.findLast(([name]) => name === wanted)?.[1]))
    .find((keys) => keys.length > 0);
}

function fieldsOf(keyValues: unknown): Field[] {
  return listOf(keyValues).map(({ key, value }) => [scalarOf(key ?? ''), valueJson(value) ?? 'null']);
}

function objectJson(fields: readonly Field[]): ByteText | undefined {
  const written = fields
    .filter(([, json]) => json !== undefined)
    .map(([name, json]) => `${JSON.stringify(name)}:${json}`);
  return written.length === 0 ? undefined : `{${written.join(',')}}`;
}

/** A value of an unknown form is kept as it was sent. */
function valueJson(anyValue: unknown): ByteText | undefined {
  if (anyValue === undefined || anyValue === null) return undefined;
  if (typeof anyValue !== 'object' || Array.isArray(anyValue)) return JSON.stringify(anyValue);
  for (const [kind, value] of Object.entries(anyValue)) {
    if (value === null) continue;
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
        return `[${listOf(messageOf(value)['values'])
          .map((item) => valueJson(item) ?? 'null')
          .join(',')}]`;
      case 'kvlistValue':
        return objectJson(fieldsOf(messageOf(value)['values'])) ?? '{}';
    }
  }
  return Object.keys(anyValue).length === 0 ? undefined : JSON.stringify(anyValue);
}

function textJson(value: unknown): ByteText | undefined {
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
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  return JSON.stringify(value);
}

function messageOf(value: unknown): Message {
  if (value === undefined || value === null) return {};
  if (typeof value !== 'object' || Array.isArray(value)) throw invalidOtlp('a message is not an object');
  return value as Message;
}

function listOf(value: unknown): Message[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw invalidOtlp('a repeated field is not a list');
  return value.map(messageOf);
}
