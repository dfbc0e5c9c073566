import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

export const OTLP_MEDIA_TYPES = { json: 'application/json', protobuf: 'application/x-protobuf' } as const;
export type OtlpEncoding = keyof typeof OTLP_MEDIA_TYPES;

/** The content of successes and errors in the OpenAPI document. */
export const OTLP_CONTENT = {
  [OTLP_MEDIA_TYPES.json]: { schema: { type: 'object' } },
  [OTLP_MEDIA_TYPES.protobuf]: { schema: { type: 'string', format: 'binary' } },
};

/** The number of the field `message` in google.rpc.Status. */
const STATUS_MESSAGE = 2;

export function otlpEncodingOf(mediaType: string): OtlpEncoding | undefined {
  if (mediaType === OTLP_MEDIA_TYPES.json) return 'json';
  return mediaType.endsWith('protobuf') ? 'protobuf' : undefined;
}

/** Encodes a Status with this error message or, without one, the empty response that means success. */
export function otlpResponse(encoding: OtlpEncoding, message?: string): Buffer {
  if (encoding === 'json') return Buffer.from(JSON.stringify({ message }));
  const writer = new BinaryWriter();
  if (message !== undefined) writer.tag(STATUS_MESSAGE, WireType.LengthDelimited).string(message);
  return Buffer.from(writer.finish());
}
