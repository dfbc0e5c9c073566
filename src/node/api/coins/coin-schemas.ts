import { z } from 'zod';
import { blockReferenceSchema, hashSchema, walletKeySchema } from '../../core/chain/rest/chain-schemas.js';

const walletOutputSchema = z
  .object({
    id: hashSchema.meta({ description: 'The payment or coinbase that created the output.' }),
    index: z.int().meta({ description: "Position among that transaction's outputs." }),
    amountCents: z.int(),
    height: z.int().nullable().meta({ description: "Height of the output's block; null while pending." }),
    isReward: z.boolean(),
    status: z.enum(['spendable', 'pending', 'immature']).meta({
      description:
        '`spendable`: confirmed; `pending`: created by a payment in the mempool, and can be spent too; `immature`: a reward that needs more blocks.',
    }),
    blocksToMature: z.int().meta({ description: 'Blocks to mine before the output can be spent; 0 unless immature.' }),
  })
  .meta({ id: 'WalletOutput' });

const isCatchingUpSchema = z.boolean().meta({
  description: 'Whether the node may be behind (`sync.mayBeBehind`), so that recent payments may be missing.',
});

const nextSchema = z.string().nullable().meta({
  description: 'Pass this as `cursor` for the next page; null on the last.',
});

export const walletSchema = z
  .object({
    key: walletKeySchema,
    height: z.int().meta({ description: 'Height of the tip.' }),
    tip: hashSchema,
    isKnown: z.boolean().meta({ description: 'Whether the key has ever owned an output on the active chain.' }),
    spendableCents: z.int().meta({ description: 'Sum of the `spendable` outputs of all pages.' }),
    pendingCents: z.int().meta({ description: 'Sum of the `pending` outputs of all pages, change included.' }),
    immatureCents: z.int().meta({ description: 'Sum of the `immature` outputs of all pages.' }),
    totalCents: z.int().meta({
      description: 'The balance at the tip, with immature rewards and without the mempool.',
    }),
    pendingNetCents: z.int().meta({
      description: 'What the pending payments will add to `totalCents`; negative if they take away.',
    }),
    isCatchingUp: isCatchingUpSchema,
    outputs: z.array(walletOutputSchema).meta({
      description:
        'Unspent outputs, newest first. Those that a pending payment spends are left out. A page may be short, or even empty, although more follow.',
    }),
    next: nextSchema,
  })
  .meta({ id: 'Wallet' });

const activityItemSchema = z
  .object({
    id: hashSchema.meta({ description: 'The payment, or the coinbase of a reward.' }),
    kind: z.enum(['reward', 'received', 'sent', 'self']).meta({
      description: '`reward` includes the fees of its block; `self`: all outputs return to the payer.',
    }),
    status: z.enum(['pending', 'confirmed', 'dropped']).meta({ description: 'As in GET /transactions/{id}.' }),
    payer: walletKeySchema.nullable().meta({ description: 'Null for a reward.' }),
    recipients: z.array(z.object({ owner: walletKeySchema, amountCents: z.int() })).meta({
      description: 'The outputs that `amountCents` adds up: those to others if `sent`, otherwise those to this wallet.',
    }),
    amountCents: z.int().meta({ description: 'Without the fee and the change. `self` counts the first output.' }),
    feeCents: z.int().nullable().meta({
      description: 'The fee that this wallet pays: 0 unless it is the payer, and null if an input is unknown.',
    }),
    netCents: z.int().meta({ description: 'The effect on the balance, now or once confirmed; 0 if dropped.' }),
    block: blockReferenceSchema.nullable().meta({ description: 'Null unless confirmed.' }),
    timestamp: z.iso.datetime().nullable().meta({ description: "The block's time; null unless confirmed." }),
    confirmations: z.int(),
    balanceCents: z.int().nullable().meta({
      description: 'The balance after the whole block, with immature rewards; null unless confirmed.',
    }),
    reason: z.string().nullable().optional().meta({ description: 'Dropped only: as in GET /transactions/{id}.' }),
    conflictsWith: hashSchema.nullable().optional().meta({ description: 'Dropped only: its rival, if it has one.' }),
    proof: z
      .object({
        transaction: z.string().meta({ description: "The transaction's bytes in hex." }),
        merkle: z.array(hashSchema).readonly().meta({ description: 'The sibling hashes, from the leaf up.' }),
        pos: z.int().meta({ description: 'Position of the transaction in its block.' }),
      })
      .optional()
      .meta({ description: "Confirmed only, with `proofs=true`: the path to the block's Merkle root." }),
  })
  .meta({ id: 'ActivityItem' });

export const activitySchema = z
  .object({
    key: walletKeySchema,
    height: z.int().meta({ description: 'Height of the tip.' }),
    tip: hashSchema,
    isCatchingUp: isCatchingUpSchema,
    items: z.array(activityItemSchema).meta({
      description: 'Newest first, starting with the pending ones. A page may be short, or empty, although more follow.',
    }),
    next: nextSchema,
  })
  .meta({ id: 'Activity' });

export type ActivityItem = z.infer<typeof activityItemSchema>;
export type ActivityPage = z.infer<typeof activitySchema>;
export type WalletOutput = z.infer<typeof walletOutputSchema>;
export type WalletView = z.infer<typeof walletSchema>;
