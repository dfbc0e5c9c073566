import { createHash } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import type { Holder } from '../tokens/tokens.js';
import type { Retry } from './idempotency.js';
import { IdempotencyStore } from './idempotency.store.js';
import { NamedLocks } from './named-locks.js';

export interface KeyUse {
  /** The ids of the earlier request with this key, if there was one. */
  readonly earlierIds?: readonly Hash[];
  /** Call this inside the transaction that stores the request. */
  readonly saveKey?: (ids: readonly Hash[], hasAdded: boolean) => void;
}

/**
 * A key is saved only if its request adds something. Two callers can post equal payments or signed entries, and the
 * saved key then tells which of them was first.
 */
@Injectable()
export class IdempotentRequests {
  readonly #locks = new NamedLocks();

  constructor(private readonly store: IdempotencyStore) {}

  /**
   * Runs `work` once the earlier requests with the same key have ended.
   * @throws HttpProblem 422 `idempotency-key-reused`
   */
  run<T>(holder: Holder | undefined, retry: Retry | undefined, work: (use: KeyUse) => Promise<T>): Promise<T> {
    if (retry === undefined) return work({});
    const name = `${holder?.name ?? ''} ${retry.key}`;
    const key = createHash('sha256').update(name).digest();
    const saveKey: KeyUse['saveKey'] = (ids, hasAdded) => {
      if (hasAdded) this.store.save(key, { digest: retry.digest, ids });
    };
    return this.#locks.hold(name, () => {
      const earlier = this.store.find(key);
      if (earlier === undefined) return work({ saveKey });
      if (earlier.digest.equals(retry.digest)) return work({ earlierIds: earlier.ids });
      const detail = 'this Idempotency-Key was used for a different request; give each request its own key';
      throw new HttpProblem(422, 'idempotency-key-reused', detail);
    });
  }
}
