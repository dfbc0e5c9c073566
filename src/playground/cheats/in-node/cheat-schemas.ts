import { z } from 'zod';
import { CHEATS, COIN_CHEATS } from '../../../client/lab/lab-limits.js';
import { bodyError, expected } from '../../../node/base/common/http/http-input.js';

const MAX_ID_CHARS = 200;
const idError = expected('a node id');

const cheat = z.enum(CHEATS, { error: expected(`one of ${CHEATS.join(', ')}`) });

export const cheatRequestSchema = z
  .strictObject(
    {
      kind: cheat.optional().meta({ description: `These need a network with coins: ${COIN_CHEATS.join(', ')}.` }),
      block: z
        .base64({ error: expected('a block in base64') })
        .optional()
        .meta({ description: 'In place of `kind`: a block of your own, in base64. It is sent as it is.' }),
      to: z
        .string({ error: idError })
        .min(1, { error: idError })
        .max(MAX_ID_CHARS, { error: idError })
        .optional()
        .meta({ description: 'The id of a peer of this node that is outside the lab. It gets the block too.' }),
    },
    { error: bodyError(['kind', 'block', 'to'], 'a JSON object such as {"kind": "changed-entry"}') },
  )
  .refine(({ kind, block }) => (kind === undefined) !== (block === undefined), {
    message: 'expected either "kind" or "block"',
  })
  .meta({ example: { kind: 'changed-entry' } });

const hex = (what: string) =>
  z
    .string({ error: expected(what) })
    .regex(/^[0-9a-f]{64}$/, { error: expected(`${what}, as 64 hex digits`) })
    .meta({ example: '0'.repeat(64) });

export const standingQuerySchema = z.object({
  key: hex('a node key').meta({ description: 'The node that has sent the block.' }),
  block: hex('a block hash').meta({ description: 'The hash of the block.' }),
});

const points = z
  .int()
  .meta({ description: "The penalty since the lab's bans were last lifted. 100 points mean a ban." });
const place = z.enum(['active', 'side', 'none']).meta({ description: "Where the block is in the receiver's tree." });

export const standingSchema = z.object({ points, isBanned: z.boolean(), place });

const verdictSchema = z.object({
  nodeId: z.string().meta({ description: 'The receiver, or its address if it has never responded.' }),
  result: z.enum(['accepted', 'duplicate', 'orphan', 'rejected', 'unreached']).meta({
    description:
      "The receiver's Verdict message, or `unreached` if none came. With a `place`, such a node runs, but has no link to the sender.",
  }),
  code: z.string().meta({ description: 'For `rejected`, the code of the broken rule. Otherwise empty.' }),
  detail: z.string().meta({ description: "The receiver's own description, with the values that broke the rule." }),
  points: points.nullable(),
  isBanned: z.boolean(),
  place: place.nullable(),
  problem: z.string().optional().meta({
    description: 'Set if the block was not sent to this node, because its bans could not be lifted. It says why.',
  }),
});

const outsideVerdictSchema = z.object({
  nodeId: z.string(),
  result: z.enum(['accepted', 'duplicate', 'orphan', 'rejected', 'unanswered']).meta({
    description: "The node's Verdict message, or `unanswered` if none came.",
  }),
  code: z.string().meta({ description: "The node's own text, shortened. It may be anything." }),
  detail: z.string().meta({ description: 'Like `code`. For `unanswered`, what happened instead.' }),
  bannedBy: z
    .array(z.string())
    .meta({ description: "The lab's nodes that have banned it just after it got the block." }),
});

export const cheatSchema = z
  .object({
    nodeId: z.string().meta({ description: 'The node that has sent the block.' }),
    kind: cheat.nullable(),
    hash: z.string(),
    verdicts: z.array(verdictSchema),
    outsider: outsideVerdictSchema.optional().meta({ description: 'The verdict of the node in `to`.' }),
  })
  .meta({ id: 'Cheat' });

export const rejectionSchema = z.object({
  hash: z.string(),
  previousHash: z.string(),
  height: z.int(),
  sender: z.string().meta({ description: 'The id of the node that has sent the block.' }),
  code: z.string().meta({ description: 'The code of the broken rule.' }),
});

export type Rejection = z.infer<typeof rejectionSchema>;
export type CheatKind = z.infer<typeof cheat>;
export type CheatRequest = z.infer<typeof cheatRequestSchema>;
export type StandingQuery = z.infer<typeof standingQuerySchema>;
export type Standing = z.infer<typeof standingSchema>;
export type CheatVerdict = z.infer<typeof verdictSchema>;
export type OutsideVerdict = z.infer<typeof outsideVerdictSchema>;
export type Cheat = z.infer<typeof cheatSchema>;
