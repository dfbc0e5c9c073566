import { z } from 'zod';
import { expected, flagText } from '../../../node/base/common/http/http-input.js';
import { MESSAGE_KINDS } from '../kinds.js';

const DEFAULT_LIMIT = 200;
const MAX_LIMIT = 1_000;

const kind = z.enum(MESSAGE_KINDS, { error: expected(`one of ${MESSAGE_KINDS.join(', ')}`) });
const limitError = expected(`a whole number from 1 to ${MAX_LIMIT}`);
const limit = z.coerce
  .number({ error: limitError })
  .int({ error: limitError })
  .min(1, { error: limitError })
  .max(MAX_LIMIT, { error: limitError });

export const messagesQuerySchema = z.object({
  after: z
    .string()
    .optional()
    .meta({ description: 'The `cursor` of an earlier response. Only newer messages follow.' }),
  about: z
    .string()
    .regex(/^[0-9a-f]{8,64}$/, { error: expected('an entry id, or a block hash or at least 8 of its first digits') })
    .optional()
    .meta({ description: 'Only the messages about this block or entry, with their requests and responses.' }),
  kind: z
    .preprocess((given) => [given].flat(), z.array(kind))
    .optional()
    .meta({ description: 'Only these kinds. May be repeated.' }),
  peer: z.string().optional().meta({ description: 'Only the messages to and from the peer with this node id.' }),
  routine: flagText.meta({ description: 'Also pings, refused dials and other routine messages.' }),
  notify: flagText.meta({
    description:
      'Send a `messages` event when there is more to read. With `routine=false`, routine messages do not count.',
  }),
  limit: limit.default(DEFAULT_LIMIT).meta({ description: 'If more messages match, the newest are returned.' }),
  entryLimit: limit.optional().meta({
    description: 'A lower limit for the kind `newTransactions`, so that a flood does not displace the others.',
  }),
});

const factsSchema = z
  .object({
    height: z.int().optional(),
    count: z.int().optional(),
    payments: z.int().optional().meta({ description: 'How many of `count` are payments, if any are.' }),
    text: z
      .string()
      .optional()
      .meta({ description: 'A single entry or payment, a reason, or the code of a broken rule.' }),
    result: z.string().optional(),
  })
  .meta({ description: 'What a label of this message needs.' });

const messageSchema = z
  .object({
    id: z.string().meta({ description: 'The same in the records of sender and receiver.' }),
    session: z.string(),
    from: z.string(),
    to: z.string(),
    end: z.enum(['sent', 'received']).meta({ description: 'What this node did with the message at `atMs`.' }),
    atMs: z.number(),
    kind: kind.meta({ description: 'A message of peer.proto, `unknown`, or `closed` for the end of a session.' }),
    bytes: z.int(),
    role: z.enum(['request', 'response', 'notification']),
    exchange: z.string().nullable().meta({ description: 'The same for a request and its response.' }),
    facts: factsSchema,
    fields: z.record(z.string(), z.unknown()).meta({ description: 'The decoded fields. Long values are shortened.' }),
  })
  .meta({ id: 'RecordedMessage' });

export const messagesSchema = z.object({
  nodeId: z.string(),
  cursor: z.string(),
  startedMs: z.number().meta({ description: 'When this node began to record. A restart begins a new record.' }),
  nowMs: z.number().meta({ description: "The time on this node's clock." }),
  skipped: z.int().meta({ description: 'Messages that are beyond a limit, or that the node no longer keeps.' }),
  messages: z.array(messageSchema),
});

export type MessagesQuery = z.infer<typeof messagesQuerySchema>;
export type MessageFacts = z.infer<typeof factsSchema>;
export type RecordedMessage = z.infer<typeof messageSchema>;
export type RecordedMessages = z.infer<typeof messagesSchema>;
