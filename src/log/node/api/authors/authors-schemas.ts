import { z } from 'zod';

const limitSchema = z.int().nullable().meta({ description: 'Seconds since the epoch, inclusive; null for no limit.' });

/** The response of GET /authors. */
export const authorsSchema = z
  .object({
    authors: z
      .array(
        z.object({
          key: z.string().meta({ description: "The key's fingerprint, as in the `author` of an entry." }),
          name: z.string(),
          validAfter: limitSchema,
          validBefore: limitSchema,
          isStolen: z.boolean(),
        }),
      )
      .meta({ description: 'A key may have several items. The first that is valid at the time of an entry applies.' }),
  })
  .meta({ id: 'Authors' });

export type Authors = z.infer<typeof authorsSchema>;
