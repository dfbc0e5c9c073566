import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

export const OTLP_MEDIA_TYPES = { json: 'application/json', protobuf: 'application/x-protobuf' } as const;
export type OtlpEncoding = keyof typeof OTLP_MEDIA_TYPES;

/** The content of successes and errors in the OpenAPI document. */
export const OTLP_CONTENT = {
  [OTLP_MEDIA_TYPES.json]: { schema: { type: 'object' } },
  [OTLP_MEDIA_TYPES.protobuf]: { schema: { type: 'string', format: 'binary' } },
};

/** Field numbers: of the text in both Status and ExportLogsPartialSuccess, and of the latter in a response. */
const MESSAGE = 2;
const PARTIAL_SUCCESS = 1;

export function otlpEncodingOf(mediaType: string): OtlpEncoding | undefined {
  if (mediaType === OTLP_MEDIA_TYPES.json) return 'json';
  return mediaType.endsWith('protobuf') ? 'protobuf' : undefined;
}

/** Encodes a Status. */
export function otlpError(encoding: OtlpEncoding, message: string): Buffer {
  return encoding === 'json' ? Buffer.from(JSON.stringify({ message })) : fieldOf(MESSAGE, Buffer.from(message));
}

/** OTLP reports a warning as a partial success without rejected records. */
export function otlpSuccess(encoding: OtlpEncoding, warning: string | undefined): Buffer {
  if (encoding === 'json') return Buffer.from(JSON.stringify({ partialSuccess: warning && { errorMessage: warning } }));
  return warning === undefined ? Buffer.alloc(0) : fieldOf(PARTIAL_SUCCESS, fieldOf(MESSAGE, Buffer.from(warning)));
}

function fieldOf(number: number, content: Uint8Array): Buffer {
  return Buffer.from(new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish());
}
