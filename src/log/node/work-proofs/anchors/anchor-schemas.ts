import { z } from 'zod';
import { hashSchema } from '../../../../node/core/chain/rest/chain-schemas.js';

/** The response of POST /anchors. */
export const anchorSchema = z
  .object({
    height: z.int().meta({ description: 'The height of the last block. The anchor covers all blocks up to it.' }),
    hash: hashSchema,
    isActive: z.boolean().meta({
      description:
        'Whether that block is on the active chain. After a reorganisation the anchor still covers the blocks that remain.',
    }),
    submittedMs: z
      .int()
      .meta({ description: 'When the anchor was submitted to the calendars, in milliseconds since the epoch.' }),
    bitcoin: z.object({
      blocks: z.array(z.int()).meta({
        description: 'The heights of the Bitcoin blocks, according to the calendars; empty while all are pending.',
      }),
      calendars: z
        .array(z.string())
        .meta({ description: 'Calendars that have not committed the anchor to Bitcoin yet.' }),
    }),
  })
  .meta({ id: 'Anchor' });

/** The response of GET /anchors. */
export const anchorsSchema = z
  .object({
    calendars: z
      .array(z.string())
      .meta({ description: 'The calendars in `anchor.calendars`. Without any, this node creates no anchors.' }),
    anchors: z.array(anchorSchema).meta({ description: 'Up to 100 anchors, newest first.' }),
  })
  .meta({ id: 'Anchors' });

export type AnchorView = z.infer<typeof anchorSchema>;
export type Anchors = z.infer<typeof anchorsSchema>;
