import { z } from 'zod';
import { hashSchema } from '../../../../node/core/chain/rest/chain-schemas.js';

const signedBlockSchema = z.object({
  height: z.int(),
  hash: hashSchema,
  entry: hashSchema.meta({ description: 'Id of the signed entry that contains the statement.' }),
});

/** The response of GET /witnesses. */
export const witnessesSchema = z
  .object({
    witnesses: z.array(
      z.object({
        author: z.string().meta({ description: 'SHA256 fingerprint of the key, as `ssh-keygen -l` prints it.' }),
        signed: signedBlockSchema
          .nullable()
          .meta({ description: 'The highest block of this chain that the key has signed.' }),
        missing: z
          .array(
            signedBlockSchema.extend({
              other: signedBlockSchema.nullable().meta({
                description:
                  'A different block of the same height that this key has also signed. An honest witness never signs both.',
              }),
            }),
          )
          .meta({
            description:
              'Up to 10 blocks that the key has signed and that this chain does not have, the highest first.',
          }),
      }),
    ),
    next: z.string().nullable().meta({ description: 'Pass it as `from` for the next page; null at the end.' }),
  })
  .meta({ id: 'Witnesses' });

export type Witnesses = z.infer<typeof witnessesSchema>;
