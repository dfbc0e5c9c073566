// Run-time checks for callers whose types no compiler has checked.
import { MinichainError } from './minichain-error.js';

const KINDS = {
  'a string': (value) => typeof value === 'string',
  'a number': (value) => typeof value === 'number',
  // Programs pass timeouts straight from environment variables.
  'a number of milliseconds': (value) => ['number', 'string'].includes(typeof value) && !Number.isNaN(Number(value)),
  'a function': (value) => typeof value === 'function',
  'an array': (value) => Array.isArray(value),
  'an object': (value) => has(value) && !Array.isArray(value),
  'a Map': (value) => has(value, 'get', 'size'),
  'a Uint8Array': (value) => ArrayBuffer.isView(value),
  'an AbortSignal': (value) => has(value, 'aborted'),
  'a MinichainClient': (value) => has(value, 'submit'),
  'an OutboxStore': (value) => has(value, 'keep', 'waiting'),
  'a result of prepareEntry': (value) => has(value, 'id', 'body') && has(value.body, 'data'),
  'a result of prepareEntries': (value) => has(value, 'ids', 'body'),
  'a result of preparePayment': (value) => has(value, 'id', 'body') && has(value.body, 'payment'),
  'a result of proveHistory': (value) => has(value, 'statement', 'history', 'signatures'),
  'a result of allHeaders': (value) => has(value, 'headers'),
  'a result of verifyProof': (value) => has(value, 'block', 'tip', 'work'),
  'a verified proof': (value) => has(value, 'grade'),
} satisfies Record<string, (value: unknown) => boolean>;

type Kind = keyof typeof KINDS;

/** These options have the same type in every call that takes them. */
const OPTIONS = Object.entries<Kind>({
  signal: 'an AbortSignal',
  timeoutMs: 'a number of milliseconds',
  timestampMs: 'a number',
  maxBytes: 'a number',
  token: 'a string',
  genesis: 'a string',
  signers: 'a string',
  idempotencyKey: 'a string',
  salt: 'a Uint8Array',
  fetch: 'a function',
  onRetry: 'a function',
  onMined: 'a function',
});
/** Callers pass null for these to mean none. */
const NULLABLE: ReadonlySet<string> = new Set(['timeoutMs', 'token', 'genesis', 'fetch', 'onRetry']);

/** @throws MinichainError `bad-argument`, which omits the value because it may be a secret. */
export function checkArgument(name: string, value: unknown, ...kinds: readonly Kind[]): void {
  if (kinds.some((kind) => KINDS[kind](value))) return;
  const detail = `\`${name}\` must be ${kinds.join(' or ')}, not ${describe(value)}`;
  throw new MinichainError({ code: 'bad-argument', detail, advice: adviceFor(value, kinds) });
}

/** @throws MinichainError `bad-argument` */
export function checkOptions<T extends object | undefined>(options: T, name = 'options'): T {
  if (options === undefined) return options;
  checkArgument(name, options, 'an object');
  for (const [option, kind] of OPTIONS) {
    const value: unknown = Reflect.get(options, option);
    const isAbsent = value === undefined || (value === null && NULLABLE.has(option));
    if (!isAbsent) checkArgument(option, value, kind);
  }
  return options;
}

function has<Field extends string>(value: unknown, ...fields: Field[]): value is Record<Field, unknown> {
  return typeof value === 'object' && value !== null && !('then' in value) && fields.every((field) => field in value);
}

function describe(value: unknown): string {
  if (value === null) return 'null';
  if (value === undefined) return 'undefined';
  if (Number.isNaN(value)) return 'NaN';
  if (value instanceof Promise) return 'a promise';
  if (ArrayBuffer.isView(value)) return 'bytes';
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

function adviceFor(value: unknown, kinds: readonly Kind[]): string | undefined {
  if (value instanceof Promise) return 'await it first';
  const isRecord = kinds.includes('a result of prepareEntry') && describe(value) === 'an object';
  return isRecord ? 'convert it with JSON.stringify' : undefined;
}
