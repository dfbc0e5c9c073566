import { z } from 'zod';
import { expected, timeoutText } from '../../base/common/http/http-input.js';

/** What a request waits for: a number of confirmations, a final block, or the members' signatures. */
export type Goal = number | 'final' | 'proof';

const GOAL = /^(confirmed|final|proof|[1-9]\d{0,8})$/;
const goalError = expected('confirmed, final, proof or a number of confirmations from 1 up');

function readGoal(text: string): Goal {
  if (text === 'final' || text === 'proof') return text;
  return text === 'confirmed' ? 1 : Number(text);
}

/** The query of POST /blocks, and part of the query of GET /transactions/:id. */
export const waitQuerySchema = z
  .object({
    wait: z
      .string({ error: goalError })
      .regex(GOAL, { error: goalError })
      .transform(readGoal)
      .meta({
        openapi: {
          type: 'string',
          pattern: GOAL.source,
          description:
            'Delays the response. `confirmed`: until the entry is in a block; a number: until it has that many confirmations; `final`: until the members have made it final; `proof`: until they have signed it, and the response is the tlog-proof.',
        },
      })
      .optional(),
    timeoutMs: timeoutText.optional(),
  })
  .refine(({ wait, timeoutMs }) => wait !== undefined || timeoutMs === undefined, {
    path: ['timeoutMs'],
    error: 'applies only to a request that waits: add wait=confirmed, wait=final or wait=proof',
  });

export type WaitQuery = z.infer<typeof waitQuerySchema>;
