import { z } from 'zod';
import { bodyError, expected, integerText } from '../../../node/base/common/http/http-input.js';
import { GUEST_STATES } from './guests.js';

const MODES = ['all', 'fastest'] as const;
const CHAIN_ENDS = ['keep', 'delete'] as const;
export type ChainEnd = (typeof CHAIN_ENDS)[number];

const flag = z.boolean({ error: expected('true or false') });

export const classSettingsSchema = z.strictObject(
  {
    mode: z.enum(MODES, { error: expected('"all" or "fastest"') }).optional(),
    approvesNames: flag
      .optional()
      .meta({ description: 'New guests wait until POST /class/guests/:number admits them.' }),
    isOpen: flag.optional().meta({ description: 'Whether new guests can join.' }),
  },
  { error: bodyError(['mode', 'approvesNames', 'isOpen'], 'a JSON object such as {"mode": "fastest"}') },
);

export const guestChangeSchema = z.strictObject(
  {
    state: z.enum(['here', 'hidden', 'removed'], { error: expected('"here", "hidden" or "removed"') }),
  },
  { error: bodyError(['state'], 'a JSON object such as {"state": "hidden"}') },
);

export const classEndSchema = z.strictObject(
  {
    chain: z
      .enum(CHAIN_ENDS, { error: expected('"keep" or "delete"') })
      .meta({ description: 'Whether the chain is kept or deleted.' }),
  },
  { error: bodyError(['chain'], 'a JSON object such as {"chain": "keep"}') },
);

export const guestNumberSchema = integerText(
  { min: 1 },
  { description: 'The number of a guest in GET /class.', example: 1 },
);

export const classSchema = z
  .object({
    url: z
      .string()
      .meta({ description: 'The link with which phones join. Like `code`, it is empty unless the caller may write.' }),
    code: z.string().meta({ description: 'The room code, which is also part of the link.' }),
    isAddressGone: z.boolean().meta({ description: 'Whether the machine has lost the address in `url`.' }),
    isOpen: z.boolean(),
    mode: z.enum(MODES).meta({
      description: '`all`: every guest finds about the same number of blocks; `fastest`: each hash counts the same.',
    }),
    approvesNames: z.boolean(),
    most: z.int().meta({ description: 'Maximum number of guests at a time.' }),
    guests: z.array(
      z.object({
        number: z.int().meta({ description: 'Blocks of guest 7 have the miner "guest 7".' }),
        name: z.string(),
        state: z.enum(GUEST_STATES),
        hashesPerSecond: z.int().meta({ description: 'Estimated from the shares that the guest submits.' }),
        shares: z.int(),
        blocks: z.int().meta({ description: 'Number of blocks in the active chain that the guest mined.' }),
        lastSeenSeconds: z.int().meta({ description: '0 while the guest is connected.' }),
      }),
    ),
    messages: z
      .array(
        z.object({
          number: z.int(),
          name: z.string(),
          text: z.string(),
          atMs: z.int(),
          entryId: z.string().meta({ description: 'The entry that contains the text.' }),
        }),
      )
      .meta({ description: 'Messages that guests have posted, newest first.' }),
    lastRefusal: z
      .object({
        code: z.string().meta({ description: 'The error code, or the `kind` of a rejected nonce.' }),
        detail: z.string(),
      })
      .optional()
      .meta({ description: 'Why the room last refused a request or a nonce. Rate limits are left out.' }),
  })
  .meta({ id: 'Class', description: 'The room that phones join. Names are kept only in the memory of this node.' });

export type ClassView = z.infer<typeof classSchema>;
export type ClassSettings = z.infer<typeof classSettingsSchema>;
export type GuestChange = z.infer<typeof guestChangeSchema>;
export type ClassEnd = z.infer<typeof classEndSchema>;
