import { STATUS_CODES } from 'node:http';
import { z } from 'zod';

export const PROBLEM_MEDIA_TYPE = 'application/problem+json';

/** RFC 9457 problem details. A problem may have further fields of its own. */
export const problemSchema = z
  .looseObject({
    type: z.literal('about:blank'),
    title: z.string().meta({ description: 'The phrase of the HTTP status.' }),
    status: z.int().meta({ description: 'The HTTP status.' }),
    detail: z.string().meta({ description: 'What is wrong, and what was expected.' }),
    instance: z.string().meta({ description: 'The requested path.' }),
    code: z
      .string()
      .meta({ description: 'A stable identifier for programs. For a rule violation, this is the code of the rule.' }),
  })
  .meta({ id: 'Problem', description: 'RFC 9457 problem details.' });

export type Problem = z.infer<typeof problemSchema>;

export interface ProblemFacts {
  readonly status: number;
  readonly code: string;
  readonly detail: string;
  readonly instance: string;
  readonly data?: Readonly<Record<string, unknown>>;
}

/** Builds the JSON body of a problem. The standard fields come first, and `data` cannot override them. */
export function createProblem({ status, code, detail, instance, data }: ProblemFacts): Problem {
  const type = 'about:blank' as const;
  const standard = { type, title: STATUS_CODES[status] ?? 'Error', status, detail, instance, code };
  return { ...standard, ...data, ...standard };
}
