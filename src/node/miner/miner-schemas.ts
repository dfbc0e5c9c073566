import { z } from 'zod';
import { blockReferenceSchema, hashSchema, isFinalSchema } from '../chain/views/chain-schemas.js';

/** POST /mine */
export const minedBlocksSchema = z
  .object({ blocks: z.array(blockReferenceSchema).meta({ description: 'By ascending height.' }) })
  .meta({ id: 'MinedBlocks' });

/** GET /transactions/:id/safety */
export const entrySafetySchema = z
  .object({
    id: hashSchema,
    status: z.enum(['pending', 'confirmed', 'undone']).meta({
      description: '`undone`: only a block off the active chain holds it, and it does not wait in the mempool.',
    }),
    block: blockReferenceSchema.nullable().meta({ description: 'The block of the active chain that holds it.' }),
    confirmations: z.int().meta({ description: 'Blocks from the one that holds it to the tip, both counted.' }),
    final: isFinalSchema,
    hashes: z.number().meta({ description: 'Expected number of hashes that these blocks take.' }),
    hashesPerSecond: z.int().meta({
      description: 'What this machine could try with all its cores: measured on one of them, times their number.',
    }),
    secondsToRedo: z.number().meta({ description: 'How long this machine would need for `hashes`.' }),
    minesAlways: z.boolean().meta({ description: 'Whether this node mines without a pause. If not, it rests.' }),
    chances: z
      .array(
        z.object({
          powerPercent: z.int().meta({ description: 'Share of all hashing that the attacker has.' }),
          chance: z.number().meta({ description: 'That the entry is ever undone, from 0 to 1.' }),
        }),
      )
      .meta({ description: 'They hold only while all others mine without a pause.' }),
    sentence: z.string().meta({ description: 'The same for people.' }),
  })
  .meta({ id: 'EntrySafety' });

export type EntrySafety = z.infer<typeof entrySafetySchema>;
export type MinedBlocks = z.infer<typeof minedBlocksSchema>;
