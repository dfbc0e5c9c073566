import { createHash } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import { HttpProblem } from '../../base/common/http/http-problem.js';

const MAX_KEY_LENGTH = 255;
const QUOTED = /^"((?:[^"\\]|\\["\\])*)"$/;

/** The header's description for `@ApiHeader()`. */
export const IDEMPOTENCY_HEADER = {
  name: 'Idempotency-Key',
  required: false,
  description:
    'A unique text, such as a UUID. For 24 hours, this node stores nothing when the same token repeats the request with this key. The same key with another body gets 422 `idempotency-key-reused`.',
  schema: { type: 'string', minLength: 1, maxLength: MAX_KEY_LENGTH },
} as const;

export interface Retry {
  readonly key: string;
  /** Hash of the route and the content. */
  readonly digest: Buffer;
}

/**
 * Reads the Idempotency-Key header. The IETF draft puts the key in quotes and most programs do not, so both work.
 * @param content what must be equal in a repeated request.
 * @throws HttpProblem 400 `bad-idempotency-key`
 */
export function retryOf(request: FastifyRequest, content: () => readonly (string | Uint8Array)[]): Retry | undefined {
  const header = request.headers['idempotency-key']?.toString();
  if (header === undefined) return undefined;
  const key = QUOTED.exec(header)?.[1]?.replaceAll(/\\(.)/g, '$1') ?? header;
  if (key.length > MAX_KEY_LENGTH || !/^[ -~]+$/.test(key)) {
    const detail = `Idempotency-Key must have 1 to ${MAX_KEY_LENGTH} printable ASCII characters, such as a UUID`;
    throw new HttpProblem(400, 'bad-idempotency-key', detail);
  }
  const hash = createHash('sha256');
  for (const part of [request.routeOptions.url ?? '', ...content()]) {
    hash.update(`${Buffer.byteLength(part)}:`).update(part);
  }
  return { key, digest: hash.digest() };
}
