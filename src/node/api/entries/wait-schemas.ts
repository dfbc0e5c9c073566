import { z } from 'zod';
import { expected, integerText } from '../../base/common/http-input.js';

/** The default stays below the 30 s after which the strictest common proxies close an idle connection. */
export const DEFAULT_WAIT_MS = 25_000;
/** The maximum stays below the 60 s idle timeout of nginx and most load balancers. */
const MAX_WAIT_MS = 55_000;

/** What a request waits for: a number of confirmations, a final block, or the members' signatures. */
export type Goal = number | 'final' | 'proof';

const GOAL = /^(confirmed|final|proof|[1-9]\d{0,8})$/;
const goalError = expected('confirmed, final, proof or a number of confirmations from 1 up');

function readGoal(text: string): Goal {
  if (text === 'final' || text === 'proof') return text;
  return text === 'confirmed' ? 1 : Number(text);
}

export const timeoutText = integerText(
  { min: 0, max: MAX_WAIT_MS },
  { description: 'Longest wait. After it the response is 202 with the present state.', default: DEFAULT_WAIT_MS },
);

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
