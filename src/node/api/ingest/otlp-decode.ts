// Decodes both encodings of an OTLP logs request to the structure of its JSON encoding, with strings as ByteText.
// Generated code would replace bytes that are not UTF-8, and would not limit the number of objects that it creates.
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { HttpProblem } from '../../base/common/http-problem.js';
import { skipSpace, unescapeUnicode, valueEnd } from './json-scan.js';
import { MAX_DEPTH, MAX_VALUES, tooLarge } from './limits.js';
import type { OtlpEncoding } from './otlp-response.js';
import { BYTE_ORDER_MARK } from './sent-record.js';

interface Scalar {
  readonly wireType: WireType;
  readonly read: (reader: BinaryReader) => unknown;
}
type MessageName =
  | 'Request'
  | 'ResourceLogs'
  | 'Resource'
  | 'ScopeLogs'
  | 'Scope'
  | 'LogRecord'
  | 'KeyValue'
  | 'AnyValue'
  | 'ArrayValue'
  | 'KeyValueList';
type Field = readonly [name: string, type: Scalar | MessageName, label?: 'repeated'];

const STRING = bytesAs('latin1');
const ID = bytesAs('hex');
const TIME: Scalar = { wireType: WireType.Bit64, read: (reader) => String(reader.fixed64()) };
const DOUBLE: Scalar = { wireType: WireType.Bit64, read: (reader) => reader.double() };
const INTEGER: Scalar = { wireType: WireType.Varint, read: (reader) => String(reader.int64()) };
const BOOLEAN: Scalar = { wireType: WireType.Varint, read: (reader) => reader.bool() };
const ATTRIBUTES: Field = ['attributes', 'KeyValue', 'repeated'];

/** The fields that the node keeps, by their numbers in opentelemetry-proto. */
const MESSAGES: Readonly<Record<MessageName, Readonly<Record<number, Field>>>> = {
  Request: { 1: ['resourceLogs', 'ResourceLogs', 'repeated'] },
  ResourceLogs: { 1: ['resource', 'Resource'], 2: ['scopeLogs', 'ScopeLogs', 'repeated'] },
  Resource: { 1: ATTRIBUTES },
  ScopeLogs: { 1: ['scope', 'Scope'], 2: ['logRecords', 'LogRecord', 'repeated'] },
  Scope: { 1: ['name', STRING], 2: ['version', STRING], 3: ATTRIBUTES },
  LogRecord: {
    1: ['timeUnixNano', TIME],
    2: ['severityNumber', INTEGER],
    3: ['severityText', STRING],
    5: ['body', 'AnyValue'],
    6: ATTRIBUTES,
    9: ['traceId', ID],
    10: ['spanId', ID],
    11: ['observedTimeUnixNano', TIME],
    12: ['eventName', STRING],
  },
  KeyValue: { 1: ['key', STRING], 2: ['value', 'AnyValue'] },
  AnyValue: {
    1: ['stringValue', STRING],
    2: ['boolValue', BOOLEAN],
    3: ['intValue', INTEGER],
    4: ['doubleValue', DOUBLE],
    5: ['arrayValue', 'ArrayValue'],
    6: ['kvlistValue', 'KeyValueList'],
    7: ['bytesValue', bytesAs('base64')],
  },
  ArrayValue: { 1: ['values', 'AnyValue', 'repeated'] },
  KeyValueList: { 1: ['values', 'KeyValue', 'repeated'] },
};

/** A 64-bit field that is written as a number, which JSON.parse would round. No string can match: its quotes are escaped. */
const LONG_NUMBER = /("(?:timeUnixNano|observedTimeUnixNano|intValue)"\s*:\s*)(-?\d+)(?=\s*[,}])/g;
/** A name such as `log_records`. The specification forbids these, but ignoring them would lose the records. */
const PROTO_NAME = /"[a-z]+(?:_[a-z]+){1,3}"(?=\s*:)/g;

export function invalidOtlp(reason: string): HttpProblem {
  const detail = `the body is not an OTLP logs request: ${reason}; send other formats to /ingest`;
  return new HttpProblem(400, 'invalid-otlp', detail);
}

/** @throws HttpProblem 400 or 413 */
export function decodeOtlp(body: Buffer, encoding: OtlpEncoding): unknown {
  if (body.length === 0) return {};
  let values = 0;
  const count = (): void => {
    if (++values > MAX_VALUES) throw tooLarge(`the request has more than ${MAX_VALUES} values`);
  };
  try {
    return encoding === 'json' ? decodeJson(body, count) : decodeProtobuf(body, count);
  } catch (error) {
    throw error instanceof HttpProblem ? error : invalidOtlp((error as Error).message);
  }
}

function decodeJson(body: Buffer, count: () => void): unknown {
  const text = body.toString('latin1').replace(BYTE_ORDER_MARK, '');
  if (valueEnd(text, skipSpace(text, 0), { onValue: count }) === undefined) {
    throw invalidOtlp(`its JSON is malformed, or nested more than ${MAX_DEPTH} levels deep`);
  }
  const renamed = text.replaceAll(PROTO_NAME, (name) =>
    name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
  );
  return JSON.parse(unescapeUnicode(renamed).replaceAll(LONG_NUMBER, '$1"$2"'));
}

function decodeProtobuf(body: Buffer, count: () => void): unknown {
  const reader = new BinaryReader(body);
  const readMessage = (messageName: MessageName, length: number, depth: number): object => {
    if (depth > MAX_DEPTH) throw invalidOtlp(`it is nested more than ${MAX_DEPTH} levels deep`);
    const end = reader.pos + length;
    const message: Record<string, unknown> = {};
    while (reader.pos < end) {
      count();
      const [number, wireType] = reader.tag();
      const field = MESSAGES[messageName][number];
      if (field === undefined) {
        reader.skip(wireType, number);
        continue;
      }
      const [name, type, label] = field;
      const isMessage = typeof type === 'string';
      if (wireType !== (isMessage ? WireType.LengthDelimited : type.wireType))
        throw invalidOtlp(`${name} has the wrong type`);
      const value = isMessage ? readMessage(type, reader.uint32(), depth + 1) : type.read(reader);
      if (label === 'repeated') ((message[name] ??= []) as unknown[]).push(value);
      else message[name] = value;
    }
    if (reader.pos > end) throw invalidOtlp(`a field is longer than its ${messageName}`);
    return message;
  };
  return readMessage('Request', body.length, 0);
}

function bytesAs(encoding: BufferEncoding): Scalar {
  return { wireType: WireType.LengthDelimited, read: (reader) => Buffer.from(reader.bytes()).toString(encoding) };
}
