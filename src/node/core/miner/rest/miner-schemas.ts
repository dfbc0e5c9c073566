import { z } from 'zod';
import { blockReferenceSchema, hashSchema, isFinalSchema } from '../../chain/rest/chain-schemas.js';

/** POST /mine */
export const minedBlocksSchema = z
  .object({ blocks: z.array(blockReferenceSchema).meta({ description: 'In order of ascending height.' }) })
  .meta({ id: 'MinedBlocks' });

/** GET /transactions/:id/safety */
export const entrySafetySchema = z
  .object({
    id: hashSchema,
    status: z.enum(['pending', 'confirmed', 'undone']).meta({
      description: '`undone`: the entry is only in a block off the active chain, and is not in the mempool.',
    }),
    block: blockReferenceSchema
      .nullable()
      .meta({ description: 'The block of the active chain that contains the entry.' }),
    confirmations: z.int().meta({ description: 'Number of blocks from the block of the entry to the tip, inclusive.' }),
    final: isFinalSchema,
    hashes: z.number().meta({ description: 'Expected number of hashes that these blocks take.' }),
    hashesPerSecond: z.int().meta({
      description: 'Hash rate of this machine on all cores: measured on one core, times the number of cores.',
    }),
    secondsToRedo: z.number().meta({ description: 'How long this machine would need for `hashes`.' }),
    minesAlways: z.boolean().meta({ description: 'Whether this node mines continuously. If not, it is mostly idle.' }),
    chances: z
      .array(
        z.object({
          powerPercent: z.int().meta({ description: 'The share of the total hash rate that the attacker has.' }),
          chance: z.number().meta({ description: 'Probability that the entry is ever undone, from 0 to 1.' }),
        }),
      )
      .meta({ description: 'These probabilities apply only while all other nodes mine continuously.' }),
    sentence: z.string().meta({ description: 'A human-readable summary.' }),
  })
  .meta({ id: 'EntrySafety' });

export type EntrySafety = z.infer<typeof entrySafetySchema>;
export type MinedBlocks = z.infer<typeof minedBlocksSchema>;
