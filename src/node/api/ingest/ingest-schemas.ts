import { z } from 'zod';
import { usableKeys } from '../../../common/envelope.js';
import { MAX_KEY_BYTES, RESERVED_KEY_PREFIX } from '../../../consensus/history/keys.js';
import { expected } from '../../base/common/http-input.js';

const pathError = expected('one path of up to 8 field names with dots between them, such as order.id');
const path = z.string({ error: pathError }).regex(/^[^.]+(\.[^.]+){0,7}$/, { error: pathError });

/** Other parameters are ignored, because senders add their own. */
export const ingestQuerySchema = z.object({
  records: path.optional().meta({ description: 'The path of the list of records in a JSON object, such as `logs`.' }),
  'key-field': path.optional().meta({ description: 'The path of a key in each record, such as `order.id`.' }),
});
export type IngestQuery = z.infer<typeof ingestQuerySchema>;

export const fallbackKeySchema = z
  .string()
  .refine((key) => key === '' || usableKeys(key).length > 0, {
    error: `the key in the path must have at most ${MAX_KEY_BYTES} bytes, and must not begin with ${RESERVED_KEY_PREFIX}`,
  })
  .meta({ description: 'The key, which may contain slashes.' });

export const ingestedSchema = z
  .object({ records: z.int().meta({ description: 'The number of records in the request.' }) })
  .meta({ id: 'Ingested' });
export type Ingested = z.infer<typeof ingestedSchema>;
