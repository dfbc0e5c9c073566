import { z } from 'zod';
import { bodyError, expected } from '../../../base/common/http/http-input.js';
import { MAX_SALT_BYTES } from '../../../../consensus/data-transaction.js';
import { MAX_DATA_BYTES } from '../../../../consensus/data-field.js';
import { armourSchema } from './signature-input.js';
import { timestampSchema } from './timestamp-input.js';

export const MAX_POSTED_ENTRIES = 1_000;

const WHAT_DATA = `a string of 1 to ${MAX_DATA_BYTES} bytes of UTF-8, or a list of 1 to ${MAX_POSTED_ENTRIES} of them`;
const TEXT = { type: 'string', minLength: 1, maxLength: MAX_DATA_BYTES };

const saltError = expected(`a salt of 0 to ${MAX_SALT_BYTES} bytes as hex digits, two for each byte`);

const saltSchema = z
  .string({ error: saltError })
  .regex(/^([0-9a-f]{2}){0,32}$/i, { error: saltError })
  .transform((hex) => Buffer.from(hex, 'hex'))
  .meta({
    openapi: {
      type: 'string',
      pattern: '^([0-9a-fA-F]{2}){0,32}$',
      description:
        'Up to 32 bytes as hex digits; random by default. Together with `timestamp` it determines the id, so a repeated request adds nothing and gets the same response.',
    },
  });

const KEYS = ['data', 'timestamp', 'salt', 'signature'];
const choices = {
  timestamp: timestampSchema.optional(),
  salt: saltSchema.optional(),
  signature: armourSchema.optional(),
};

/**
 * An item of the `data` list that is given as an object instead of a string. It can have its own timestamp, salt or
 * signature.
 */
const listedSchema = z
  .strictObject({ data: z.string({ error: expected('a string') }), ...choices }, { error: bodyError(KEYS, 'a string') })
  .superRefine(checkSigned);

/** The properties of a `data` list item that is given as an object, for the OpenAPI document. */
const LISTED_PROPERTIES = {
  data: TEXT,
  ...Object.fromEntries(
    Object.entries({ timestamp: timestampSchema, salt: saltSchema, signature: armourSchema }).map(([name, schema]) => [
      name,
      schema.meta()?.['openapi'],
    ]),
  ),
};

type ListedEntry = string | z.infer<typeof listedSchema>;

// Validated by hand, because zod would create one issue per invalid item, and a list may have a hundred thousand of
// them. The length and encoding of the strings are checked later by the mempool, with the rules that apply to all
// transactions.
const dataSchema = z
  .unknown()
  .transform((data, context): string | ListedEntry[] => {
    const refuse = (message: string, path: PropertyKey[] = []): never => {
      context.issues.push({ code: 'custom', input: data, message, path });
      return z.NEVER;
    };
    if (typeof data === 'string') return data;
    if (!Array.isArray(data)) return refuse(expected(WHAT_DATA)({ input: data }));
    if (data.length === 0 || data.length > MAX_POSTED_ENTRIES) {
      return refuse(`expected a list of 1 to ${MAX_POSTED_ENTRIES} strings, got ${data.length}`);
    }
    const entries: ListedEntry[] = [];
    for (const [index, item] of data.entries()) {
      const { data: entry, error } = typeof item === 'string' ? { data: item } : listedSchema.safeParse(item);
      if (entry === undefined) return refuse(error.issues[0]!.message, [index, ...error.issues[0]!.path]);
      entries.push(entry);
    }
    return entries;
  })
  .meta({
    openapi: {
      oneOf: [
        TEXT,
        {
          type: 'array',
          minItems: 1,
          maxItems: MAX_POSTED_ENTRIES,
          items: { oneOf: [TEXT, { type: 'object', required: ['data'], properties: LISTED_PROPERTIES }] },
        },
      ],
      description: `1 to ${MAX_DATA_BYTES} bytes of UTF-8, or a list of up to ${MAX_POSTED_ENTRIES} such strings. Each string becomes one entry, and either all are stored in one commit or none is. Instead of a string, a list item may be an object like this request body with a string as its \`data\`, for example a signed entry.`,
      example: 'Hello, chain',
    },
  });

export const entrySchema = z
  .strictObject({ data: dataSchema, ...choices }, { error: bodyError(KEYS, 'a JSON object such as {"data": "Hello"}') })
  .superRefine(checkSigned)
  .meta({ id: 'Entry', example: { data: 'Hello, chain' } });

export type EntryInput = z.infer<typeof entrySchema>;

function checkSigned(
  { data, timestamp, salt, signature }: Readonly<Partial<Record<'data' | 'timestamp' | 'salt' | 'signature', unknown>>>,
  context: z.RefinementCtx,
): void {
  if (signature === undefined) return;
  const refuse = (path: string, message: string): void => context.addIssue({ code: 'custom', path: [path], message });
  if (Array.isArray(data))
    refuse('signature', 'expected none with a list: give each signed entry its own, in the list');
  for (const [name, value] of Object.entries({ timestamp, salt })) {
    if (value !== undefined) refuse(name, 'expected none with a signature: a signed entry has no such field');
  }
}
