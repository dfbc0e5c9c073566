import { z } from 'zod';
import { expected } from '../../../base/common/http/http-input.js';
import {
  blockReferenceSchema,
  hashSchema,
  isFinalSchema,
  transactionViewSchema,
} from '../../chain/rest/chain-schemas.js';

const statusSchema = z.enum(['pending', 'confirmed']).meta({
  description: '`confirmed` if the entry is in the chain; for a list, if all entries are.',
});

const isForbiddenSchema = z.literal(true).optional().meta({
  description:
    "Present while this node's own rule forbids a pending entry or payment, or a pending payment that it depends on. The node neither mines it nor follows a block that contains it.",
});

const progressShape = {
  block: blockReferenceSchema
    .nullable()
    .meta({ description: 'The block that contains the entry; null while pending.' }),
  confirmations: z
    .int()
    .meta({ description: "Number of blocks from the entry's block to the tip, inclusive; 0 while pending." }),
  final: isFinalSchema,
  backlog: z.int().optional().meta({
    description:
      "Present while the entry waits in this node's backlog, of which other nodes do not know yet: the number of entries in the backlog.",
  }),
  ahead: z.int().optional().meta({
    description:
      "Pending payment only: the number of payments that this node's blocks take first. Absent with `isForbidden`.",
  }),
  waitsFor: hashSchema.optional().meta({
    description: 'Pending payment only: a pending payment whose output it spends, and which it cannot overtake.',
  }),
  isForbidden: isForbiddenSchema,
};

/**
 * Response fields that are present only if the request used `?wait=`. If a list of entries was posted, the fields
 * describe the entry that is furthest from the awaited state. A single entry or payment gets `isForbidden` even without
 * waiting.
 */
const waitedShape = z.object(progressShape).partial().shape;

/**
 * The acknowledgement of POST /blocks with one entry, and of POST /payments. The OpenAPI document calls it `Receipt`,
 * because that name has already been released.
 */
export const acknowledgementSchema = z
  .object({
    id: hashSchema,
    status: statusSchema,
    ...waitedShape,
    wasKnown: z
      .literal(true)
      .meta({
        description: 'Only for a payment or a signed entry that was already pending or mined before this request.',
      })
      .optional(),
    wasRepeated: z.literal(true).optional().meta({
      description: 'Only with `wasKnown`: an earlier request to this node with the same Idempotency-Key has added it.',
    }),
    wasDropped: z.literal(true).optional().meta({
      description:
        'Only for a payment that this node had dropped. Posting it revives that payment and makes no second one. With `wasKnown`, it had already returned.',
    }),
  })
  .meta({ id: 'Receipt' });

/**
 * The acknowledgement of POST /blocks with a list. The OpenAPI document calls it `Receipts`, because that name has
 * already been released.
 */
const listAcknowledgementSchema = z
  .object({
    ids: z.array(hashSchema).meta({ description: 'The ids of the entries, in the order of the list.' }),
    status: statusSchema,
    ...waitedShape,
    knownIds: z
      .array(hashSchema)
      .meta({ description: 'The signed entries that would each get `wasKnown`. Absent if there are none.' })
      .optional(),
    blocks: z
      .array(blockReferenceSchema)
      .meta({ description: 'Once the goal of `wait` is reached: the block of each entry.' })
      .optional(),
    proofs: z.array(z.string()).meta({ description: 'With `wait=proof`: the tlog-proof of each entry.' }).optional(),
  })
  .meta({ id: 'Receipts' });

export const anyAcknowledgementSchema = z.union([acknowledgementSchema, listAcknowledgementSchema]);

export const transactionFormatQuerySchema = z.object({
  format: z
    .enum(['json', 'raw', 'hex', 'sig'], { error: expected('json, raw, hex or sig') })
    .meta({
      description:
        '`raw`: the bytes themselves; `hex`: as hex digits; `sig`: the SSH signature of a signed entry, as `ssh-keygen -Y sign` wrote it.',
      default: 'json',
    })
    .optional(),
});

export const mempoolPageSchema = z
  .object({
    transactions: z.int().meta({ description: 'Number of entries and payments in the mempool.' }),
    payments: z.int().optional().meta({
      description: 'With coins: how many of those are payments.',
    }),
    bytes: z.int().meta({ description: 'Total encoded size of the entries, in bytes.' }),
    offset: z.int().meta({ description: 'Entries skipped before this page.' }),
    entries: z.array(transactionViewSchema.extend({ isForbidden: isForbiddenSchema })).meta({
      description:
        'The entries of this page in mining order: first those that a reorganisation returned from the chain, then the others in order of arrival. Payments stand among them by arrival, unless `order` is `mining`. With `author`, `prefix` or `search`, only the matches are listed and counted by `offset`.',
    }),
  })
  .meta({ id: 'Mempool' });

const confirmedEntrySchema = transactionViewSchema
  .extend({
    block: blockReferenceSchema,
    confirmations: z.int().meta({ description: "Number of blocks from the entry's block to the tip, inclusive." }),
  })
  .meta({ id: 'ConfirmedEntry' });

export const authorPageSchema = z
  .object({
    author: z.string(),
    from: z.int().meta({ description: 'Height of the highest block that was read.' }),
    entries: z
      .array(confirmedEntrySchema)
      .meta({ description: 'Matching entries of the active chain, newest block first.' }),
    next: z
      .int()
      .nullable()
      .meta({ description: 'Pass this as `from` to continue the search; null if it reached the genesis block.' }),
  })
  .meta({ id: 'AuthorPage' });

export const transactionStatusSchema = transactionViewSchema
  .extend({
    status: z.enum(['pending', 'confirmed', 'dropped']).meta({
      description: '`dropped`: a payment that has left the mempool or the active chain. Its branch may yet win again.',
    }),
    ...progressShape,
    reason: z.string().nullable().optional().meta({
      description: 'Dropped payment only: the code with which it would be refused now; null if it can be posted again.',
    }),
    conflictsWith: hashSchema.nullable().optional().meta({
      description: 'Dropped payment only: the payment that spends one of the same outputs, if there is one.',
    }),
    sentence: z.string().optional().meta({
      description: 'Dropped payment only: its state and the reason, in English.',
    }),
  })
  .meta({ id: 'TransactionStatus' });

export type Acknowledgement = z.infer<typeof acknowledgementSchema>;
export type ListAcknowledgement = z.infer<typeof listAcknowledgementSchema>;
export type ConfirmedEntry = z.infer<typeof confirmedEntrySchema>;
export type AuthorPage = z.infer<typeof authorPageSchema>;
export type Progress = Pick<Acknowledgement, 'status'> & Pick<TransactionStatus, keyof typeof progressShape>;
export type MempoolPage = z.infer<typeof mempoolPageSchema>;
export type TransactionStatus = z.infer<typeof transactionStatusSchema>;
