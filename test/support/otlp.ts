import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

/** Encodes a length-delimited protobuf field. */
export function field(number: number, ...content: (Uint8Array | string)[]): Buffer {
  const bytes = Buffer.concat(content.map((part) => Buffer.from(part)));
  return Buffer.from(new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(bytes).finish());
}

/** A protobuf request with one log record for each body. */
export function otlpProtobuf(...bodies: (Uint8Array | string)[]): Buffer {
  return field(1, field(2, ...bodies.map((body) => field(2, field(5, field(1, body))))));
}

export function otlpJson(logRecords: unknown[], attributes: unknown[] = []): string {
  return JSON.stringify({ resourceLogs: [{ resource: { attributes }, scopeLogs: [{ logRecords }] }] });
}

export function attribute(key: string, stringValue: string): object {
  return { key, value: { stringValue } };
}
