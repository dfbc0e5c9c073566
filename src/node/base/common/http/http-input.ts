import { z } from 'zod';

const SHOWN_CHARS = 40;
const SHOWN_NAMES = 8;

/** Describes a value from a request for "expected ..., got ..." messages. Long strings are truncated. */
function describeInput(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'object') return 'an object';
  if (typeof value === 'string') {
    return JSON.stringify(value.length > SHOWN_CHARS ? `${value.slice(0, SHOWN_CHARS)}...` : value);
  }
  return `the ${typeof value} ${JSON.stringify(value)}`;
}

/** Builds a zod error message that names the expected and the actual value. */
export function expected(what: string): (issue: { readonly input?: unknown }) => string {
  return (issue) => `expected ${what}, got ${describeInput(issue.input)}`;
}

/**
 * Formats a list of key or parameter names for an error message. Shows the first few names, followed by the number of
 * omitted ones.
 */
export function listNames(names: readonly string[]): string {
  const shown = names.slice(0, SHOWN_NAMES).map(describeInput);
  const more = names.length - shown.length;
  return more > 0 ? `${shown.join(', ')} and ${more} more` : shown.join(', ');
}

/**
 * Builds the zod error message for an object in a request body that must not have unknown keys. The message lists the
 * unknown and the known keys.
 */
export function bodyError(
  knownKeys: readonly string[],
  what: string,
): (issue: { readonly code?: string; readonly keys?: readonly string[]; readonly input?: unknown }) => string {
  return (issue) =>
    issue.code === 'unrecognized_keys'
      ? `unknown key ${listNames(issue.keys ?? [])}; known here: ${listNames(knownKeys)}`
      : expected(what)(issue);
}

/** Schema for an optional switch in a query. */
export const flagText = z.enum(['true', 'false'], { error: expected('true or false') }).optional();

/**
 * Schema for a whole number in a path or query. Only digits are accepted, unlike Number(), which also parses '', ' 1',
 * '1e3' and '0x10'. `max` defaults to the largest safe integer. `documented` is merged into the OpenAPI schema.
 */
export function integerText(range: { readonly min: number; readonly max?: number }, documented: object = {}) {
  const { min, max } = range;
  const error = expected(max === undefined ? `a whole number from ${min} up` : `a whole number from ${min} to ${max}`);
  return z
    .string({ error })
    .regex(/^\d{1,16}$/, { error })
    .transform(Number)
    .pipe(
      z
        .number()
        .min(min, { error })
        .max(max ?? Number.MAX_SAFE_INTEGER, { error }),
    )
    .meta({
      openapi: { type: 'integer', minimum: min, ...(max === undefined ? {} : { maximum: max }), ...documented },
    });
}

/** Schema for a block hash or transaction id in a path. Accepts either case and yields lower case. */
export function hashText(what: string) {
  const error = expected(`${what} (64 hex digits)`);
  return z
    .string({ error })
    .regex(/^[0-9a-f]{64}$/i, { error })
    .transform((text) => text.toLowerCase())
    .meta({
      openapi: {
        type: 'string',
        pattern: '^[0-9a-fA-F]{64}$',
        description: `${what}, 64 hex digits`.replace(/^an? /, ''),
        example: '0'.repeat(64),
      },
    });
}

/** The default stays below the 30 s after which the strictest common proxies close an idle connection. */
export const DEFAULT_WAIT_MS = 25_000;
/** The maximum stays below the 60 s idle timeout of nginx and most load balancers. */
const MAX_WAIT_MS = 55_000;

// The default is only described, because /docs would send a declared one, which is refused without `wait`.
export const timeoutText = integerText(
  { min: 0, max: MAX_WAIT_MS },
  { description: `Longest wait, ${DEFAULT_WAIT_MS} by default. After it the response is 202 with the present state.` },
);
