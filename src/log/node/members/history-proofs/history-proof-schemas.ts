import { z } from 'zod';
import type { Position } from '../../../consensus/history/line.js';
import { problemOfQuery } from '../../../consensus/history/query.js';
import { isWantedPart, type WantedPart } from '../../../consensus/history/statement.js';
import { bodyError, expected, timeoutText } from '../../../../node/base/common/http/http-input.js';
import { isCompactDate } from '../../../../common/text/compact-date.js';
import { parsedText } from '../../history/history-schemas.js';

const isoTime = z.union([z.iso.datetime({ offset: true }), z.iso.date()]);
const seconds = z
  .number()
  .refine((value) => !isCompactDate(value), { error: expected('a date such as 2026-03-01, as a text') });
const time = z.union([seconds, isoTime.transform((text) => Math.ceil(Date.parse(text) / 1000))], {
  error: expected('seconds since the epoch, or a time such as 2026-03-01 or 2026-03-01T12:00:00Z'),
});

const queryFields = {
  key: z.string({ error: expected('a text') }).optional(),
  authors: z
    .array(z.string({ error: expected('a fingerprint') }), { error: expected('a list of fingerprints') })
    .min(1, { error: 'name at least one author, or leave the field out' })
    .optional(),
  since: time.optional().meta({ description: 'Inclusive, by block time.' }),
  until: time.optional().meta({ description: 'Exclusive, by block time.' }),
};

/** The request body of POST /history/proofs. */
export const historyProofInputSchema = z
  .strictObject(queryFields, {
    error: bodyError(Object.keys(queryFields), 'an object such as {"key":"shipment/4711"}'),
  })
  .superRefine((query, context) => {
    const message = problemOfQuery(query);
    if (message !== undefined) context.addIssue({ code: 'custom', message });
  })
  .meta({ example: { key: 'shipment/4711' } });

export const proofWaitSchema = z.object({ timeoutMs: timeoutText.optional() });

export const proofRequestSchema = proofWaitSchema.extend({
  part: parsedText(
    '"first", or the field "next" of the previous part',
    'Proves a history of any length in parts: `first`, and then the `next` of each response, with the same body.',
    readPart,
  ).optional(),
});

export function partText(start: Position, before: Position): string {
  return `${start.height}.${start.index}-${before.height}.${before.index}`;
}

function readPart(text: string): WantedPart | undefined {
  if (text === 'first') return text;
  if (!/^\d+\.\d+-\d+\.\d+$/.test(text)) return undefined;
  const [start, before] = text.split('-').map((position) => {
    const [height, index] = position.split('.').map(Number);
    return { height, index };
  });
  const part = { start, before };
  return isWantedPart(part) ? part : undefined;
}

const id = z.string().meta({ description: 'The id of the request entry.' });

export const historyProofSchema = z
  .object({
    id,
    statement: z.string().meta({ description: 'The exact text that the members signed.' }),
    signatures: z.array(
      z.object({ member: z.string(), signature: z.string().meta({ description: 'An SSH signature.' }) }),
    ),
    history: z.string().meta({ description: 'JSON Lines. The statement has their SHA-256.' }),
    dissenters: z.array(z.string()).meta({ description: 'Members that signed another statement.' }),
    missing: z.array(z.string()).meta({ description: 'Members without a valid statement.' }),
    next: z
      .string()
      .nullable()
      .optional()
      .meta({ description: 'Only for a request with `part`: the `part` to request next, or null after the last.' }),
  })
  .meta({ id: 'HistoryProof' });

export const pendingHistoryProofSchema = z
  .object({ id, detail: z.string().meta({ description: 'What the proof still lacks.' }) })
  .meta({ id: 'PendingHistoryProof' });

export type HistoryProofInput = z.input<typeof historyProofInputSchema>;
export type HistoryProof = z.infer<typeof historyProofSchema>;
export type PendingHistoryProof = z.infer<typeof pendingHistoryProofSchema>;
