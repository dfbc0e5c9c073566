import { StreamableFile } from '@nestjs/common';
import { z } from 'zod';
import { expected } from './http-input.js';

/** The `format` query parameter of routes that can also return the exact bytes that are hashed. */
export const formatQuerySchema = z.object({
  format: z
    .enum(['json', 'raw', 'hex'], { error: expected('json, raw or hex') })
    .meta({ description: '`raw`: the bytes themselves; `hex`: as hex digits.', default: 'json' })
    .optional(),
});

export type RawFormat = Exclude<z.infer<typeof formatQuerySchema>['format'], 'json' | undefined>;

const MEDIA_TYPES = { raw: 'application/octet-stream', hex: 'text/plain; charset=utf-8' } as const;

export function answerBytes(bytes: Buffer, format: RawFormat): StreamableFile {
  const body = format === 'raw' ? bytes : Buffer.from(bytes.toString('hex'), 'latin1');
  return new StreamableFile(body, { type: MEDIA_TYPES[format], length: body.length });
}

export function answerText(text: string): StreamableFile {
  const body = Buffer.from(text, 'utf8');
  return new StreamableFile(body, { type: MEDIA_TYPES.hex, length: body.length });
}

/**
 * Describes the forms of a response besides JSON, for a second ApiOkResponse. Nest would replace `content` with the
 * JSON form, so createOpenApi() merges the two.
 */
export function otherContent(description: string, forms: 'text' | 'text-or-bytes'): object {
  const text = { 'text/plain': { schema: { type: 'string' } } };
  const bytes = { [MEDIA_TYPES.raw]: { schema: { type: 'string', format: 'binary' } } };
  return { description, otherContent: forms === 'text' ? text : { ...bytes, ...text } };
}
