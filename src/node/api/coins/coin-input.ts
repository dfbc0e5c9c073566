import { z } from 'zod';
import { bodyError, expected, integerText } from '../../base/common/http/http-input.js';
import { readActivityCursor, readCursor } from './wallet-cursor.js';

const MAX_PAGE_LIMIT = 1_000;
export const DEFAULT_PAGE_LIMIT = 100;
/** Twice the largest valid payment. Longer texts are not worth decoding to name the rule that they break. */
const MAX_PAYMENT_DIGITS = 30_000;

// The message does not quote the value, in case somebody sends a private key.
const paymentError = `expected the bytes of a signed payment as hex digits, two for each byte and at most ${MAX_PAYMENT_DIGITS}`;

export const paymentSchema = z
  .strictObject(
    {
      payment: z
        .string({ error: paymentError })
        .max(MAX_PAYMENT_DIGITS, { error: paymentError, abort: true })
        .regex(/^([0-9a-f]{2})+$/i, { error: paymentError })
        .transform((hex) => Buffer.from(hex, 'hex'))
        .meta({
          openapi: {
            type: 'string',
            pattern: '^([0-9a-fA-F]{2})+$',
            description: 'The signed payment as hex digits. `preparePayment` of minichain/client makes one.',
          },
        }),
    },
    { error: bodyError(['payment'], 'a JSON object such as {"payment": "04..."}') },
  )
  .meta({ id: 'PostedPayment' });

const cursorError = expected('`next` of an earlier response');

function pageQuerySchema<Cursor>(things: string, read: (text: string) => Cursor | undefined) {
  return z.object({
    limit: integerText(
      { min: 1, max: MAX_PAGE_LIMIT },
      { description: `Maximum number of ${things}.`, default: DEFAULT_PAGE_LIMIT },
    ).optional(),
    cursor: z
      .string({ error: cursorError })
      .refine((text) => read(text) !== undefined, { error: cursorError })
      .transform(read)
      .meta({ openapi: { type: 'string', description: '`next` of the previous page.' } })
      .optional(),
  });
}

export const walletQuerySchema = pageQuerySchema('outputs', readCursor);
export const activityQuerySchema = pageQuerySchema('items', readActivityCursor).extend({
  proofs: z
    .literal('true', { error: expected('true') })
    .meta({ description: 'Adds `proof` to each confirmed item, for a wallet that keeps only headers.' })
    .optional(),
});

export type PaymentInput = z.infer<typeof paymentSchema>;
export type WalletQuery = z.infer<typeof walletQuerySchema>;
export type ActivityQuery = z.infer<typeof activityQuerySchema>;
