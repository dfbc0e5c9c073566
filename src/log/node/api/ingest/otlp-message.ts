// The form to which both encodings of an OTLP logs request are decoded. Generated code would replace bytes that are not
// UTF-8, drop unknown fields, and not limit the number of objects that it creates.
import { WireType, type BinaryReader } from '@bufbuild/protobuf/wire';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { MAX_VALUES, tooLarge } from './limits.js';
import type { ByteText } from '../../../common/records/sent-record.js';

/** JSON as the sender wrote it. */
export class Verbatim {
  constructor(readonly json: ByteText) {}
}

/** Has the fields of MESSAGES, with strings as ByteText. */
export interface Message {
  [name: string]: unknown;
  /** Each record is decoded only when its turn comes, which bounds the memory and lets the caller yield. */
  logRecords?: (() => unknown)[];
  /** The JSON fields that are not in MESSAGES, or that have another type there. */
  unknown?: [name: ByteText, value: Verbatim][];
}

interface Scalar {
  readonly wireType: WireType;
  readonly read: (reader: BinaryReader) => unknown;
}
export type MessageName =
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
export type Field = readonly [name: string, type: Scalar | MessageName, label?: 'repeated'];

const STRING = bytesAs('latin1');
const ID = bytesAs('hex');
const TIME: Scalar = { wireType: WireType.Bit64, read: (reader) => String(reader.fixed64()) };
const DOUBLE: Scalar = { wireType: WireType.Bit64, read: (reader) => reader.double() };
const INTEGER: Scalar = { wireType: WireType.Varint, read: (reader) => String(reader.int64()) };
const BOOLEAN: Scalar = { wireType: WireType.Varint, read: (reader) => reader.bool() };
const SCOPE_LOGS: Field = ['scopeLogs', 'ScopeLogs', 'repeated'];
const ATTRIBUTES: Field = ['attributes', 'KeyValue', 'repeated'];

/** The fields that the node keeps, by their numbers in opentelemetry-proto. */
export const MESSAGES: Readonly<Record<MessageName, Readonly<Record<number, Field>>>> = {
  Request: { 1: ['resourceLogs', 'ResourceLogs', 'repeated'] },
  // Exporters from 2022 and earlier use the number 1000.
  ResourceLogs: { 1: ['resource', 'Resource'], 2: SCOPE_LOGS, 1000: SCOPE_LOGS },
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

export function invalidOtlp(reason: string): HttpProblem {
  const detail = `the body is not an OTLP logs request: ${reason}; for other formats, replace /v1/logs in the URL with /ingest`;
  return new HttpProblem(400, 'invalid-otlp', detail);
}

/** Returns a function that counts a decoded value. */
export function valueCounter(): () => void {
  let values = 0;
  return () => {
    if (++values > MAX_VALUES) throw tooLarge(`a record or its surroundings have more than ${MAX_VALUES} values`);
  };
}

function bytesAs(encoding: BufferEncoding): Scalar {
  return { wireType: WireType.LengthDelimited, read: (reader) => Buffer.from(reader.bytes()).toString(encoding) };
}
