import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import { SIGNED_OVERHEAD_BYTES } from '../../../consensus/signed-entry.js';
import type { Entry } from '../../../consensus/transaction.js';
import type { EntryInput } from '../../core/mempool/rest/entry-input.js';
import type { Acknowledgement, ListAcknowledgement } from '../../core/mempool/rest/mempool-schemas.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { usageOf } from '../../core/mempool/intake/capacity.js';
import { readArmour } from '../../core/mempool/rest/signature-input.js';
import { TransactionQueries } from '../../core/mempool/rest/transaction-queries.js';
import { QuotasService } from '../tokens/quotas.service.js';
import { Tokens, type Holder } from '../tokens/tokens.js';
import type { Retry } from './idempotency.js';
import { ID_BYTES } from './idempotency.store.js';
import { IdempotentRequests, type KeyUse } from './idempotent-requests.js';
import { NamedLocks } from './named-locks.js';
import { WaitingService, type WaitRequest } from './waiting.service.js';

export interface StoreOptions {
  /** The token whose quota pays for the entries, or undefined if the node needs no token. */
  readonly holder: Holder | undefined;
  readonly caller: AbortSignal;
  readonly retry?: Retry | undefined;
}

interface PostOptions extends StoreOptions {
  readonly wait: Omit<WaitRequest, 'caller'> | undefined;
}

/** Data outside the database that must be on disk before the entries are. */
interface Attachment {
  /** Charged to the quota. */
  readonly bytes: number;
  /** Calls must resolve in order. */
  readonly store: () => Promise<void>;
}

interface PostResult {
  /** An acknowledgement, or the text of a proof. */
  readonly body: Acknowledgement | ListAcknowledgement | string;
  /** Whether the caller asked to wait, and the entries reached the goal. */
  readonly isReached: boolean;
}

interface Stored {
  readonly ids: Hash[];
  readonly added: ReadonlySet<Hash>;
}

/** Stores the entries of REST requests, and waits for them if the caller asks. */
@Injectable()
export class EntryPoster {
  readonly #tokenLocks = new NamedLocks();

  constructor(
    private readonly mempool: MempoolService,
    private readonly queries: TransactionQueries,
    private readonly waiting: WaitingService,
    private readonly quotas: QuotasService,
    private readonly tokens: Tokens,
    private readonly requests: IdempotentRequests,
  ) {}

  async post(entry: EntryInput, options: PostOptions): Promise<PostResult> {
    const { caller, wait } = options;
    // Stays undefined for the repeat of a request with an idempotency key.
    let added: ReadonlySet<Hash> | undefined;
    const store = (): Promise<Hash[]> =>
      this.#once(options, async (use) => {
        const stored = await this.#store(entry, options, use);
        added = stored.added;
        return stored.ids;
      });
    const isList = typeof entry.data !== 'string';
    if (wait === undefined) {
      const ids = await store();
      const body = isList ? { ids, status: this.queries.statusOf(ids) } : this.queries.acknowledgementOf(ids[0]!);
      return { body: { ...body, ...knownFieldsOf(entry, ids, added) }, isReached: false };
    }
    const { ids, isReached, progress, blocks, proofs } = await this.waiting.wait({ ...wait, caller }, store);
    const state = { ...progress, ...knownFieldsOf(entry, ids, added) };
    if (isList)
      return {
        body: { ids: [...ids], ...state, ...(blocks && { blocks }), ...(proofs && { proofs: [...proofs] }) },
        isReached,
      };
    return { body: proofs?.[0] ?? { id: ids[0]!, ...state }, isReached };
  }

  /**
   * Stores all texts or none, signed if the token has a key. The calls of one token are stored in order.
   * @param texts must be unique, because equal signed texts are one entry.
   * @returns the entries' ids. For a repeat, there are none if a release before 2.0 stored the request.
   */
  async storeTexts(texts: readonly string[], options: StoreOptions, attachment?: Attachment): Promise<Hash[]> {
    if (texts.length === 0) return [];
    const { holder, caller } = options;
    return this.#tokenLocks.hold(holder?.name ?? '', (release) =>
      this.#once(options, async ({ saveKey }) => {
        caller.throwIfAborted();
        const entries = await this.#entriesOfTexts(texts, attachment?.bytes ?? 0, options);
        const ids = entries.map(({ id }) => id);
        const bytes = usageOf(entries).bytes + (attachment?.bytes ?? 0);
        const stored = this.quotas.chargeFor(holder, bytes, async () => {
          if (attachment !== undefined) await attachment.store();
          await this.mempool.post(entries, (hasAdded) => saveKey?.(ids, hasAdded));
        });
        // The entries are queued, so the token's next call can share their commit.
        release();
        await stored;
        return ids;
      }),
    );
  }

  /** Runs `store`, or returns the ids of the earlier request with the same idempotency key. */
  #once({ holder, caller, retry }: StoreOptions, store: (use: KeyUse) => Promise<Hash[]>): Promise<Hash[]> {
    return this.requests.run(holder, retry, async (use) => {
      if (use.earlierIds === undefined) return store(use);
      // The key is readable even if its commit failed to reach the disk. An empty commit fails in that case too.
      await this.mempool.post([]);
      await this.mempool.maker.preload(use.earlierIds, caller);
      return [...use.earlierIds];
    });
  }

  async #store(input: EntryInput, { holder, caller }: StoreOptions, { saveKey }: KeyUse): Promise<Stored> {
    const entries = await this.#entriesOf(input, caller);
    const ids = entries.map(({ id }) => id);
    // Known entries are free, so that a caller can repeat a request. If a key is saved, their ids take space again.
    const newBytes = holder === undefined ? 0 : this.mempool.space.newBytesOf(entries);
    const bytes = saveKey === undefined || newBytes === 0 ? newBytes : Math.max(newBytes, ids.length * ID_BYTES);
    const added = await this.quotas.chargeFor(holder, bytes, () =>
      this.mempool.post(entries, (hasAdded) => saveKey?.(ids, hasAdded)),
    );
    return { ids, added };
  }

  async #entriesOfTexts(
    texts: readonly string[],
    attachedBytes: number,
    { holder, caller }: StoreOptions,
  ): Promise<Entry[]> {
    // Senders retry a refused request again and again, so refuse it before the work of signing.
    const overhead = holder?.key === undefined ? 0 : SIGNED_OVERHEAD_BYTES;
    const bytes = texts.reduce((sum, text) => sum + Buffer.byteLength(text) + overhead, 0);
    if (holder !== undefined) this.quotas.check(holder, bytes + attachedBytes);
    this.mempool.space.check({ transactions: texts.length, bytes });
    const entries = await this.mempool.maker.fromTexts(texts, this.tokens.signingKeyOf(holder), caller);
    // Throws if the key has become a member's in the meantime.
    this.tokens.signingKeyOf(holder);
    return entries;
  }

  #entriesOf(
    { data, timestamp: timestampMs, salt, signature }: EntryInput,
    caller: AbortSignal,
  ): Entry[] | Promise<Entry[]> {
    const { maker } = this.mempool;
    if (typeof data === 'string') {
      if (signature === undefined) return [maker.make(data, { timestampMs, salt })];
      return [maker.make(data, { signed: readArmour(signature, this.queries.genesis) })];
    }
    const items = data.map((item, index) => {
      if (typeof item === 'string') return { data: item, timestampMs, salt };
      const { signature: own } = item;
      const signed = own === undefined ? own : readArmour(own, this.queries.genesis, `data.${index}.signature`);
      return { data: item.data, timestampMs: item.timestamp ?? timestampMs, salt: item.salt ?? salt, signed };
    });
    return maker.fromList(items, caller);
  }
}

/** A signed entry has no salt, so its author can repeat one without meaning to. */
function knownFieldsOf(
  { data, signature }: EntryInput,
  ids: readonly Hash[],
  added: ReadonlySet<Hash> | undefined,
): Pick<Acknowledgement, 'wasKnown' | 'wasRepeated'> & Pick<ListAcknowledgement, 'knownIds'> {
  if (typeof data === 'string') {
    if (signature === undefined) return {};
    if (added === undefined) return { wasKnown: true, wasRepeated: true };
    return added.size > 0 ? {} : { wasKnown: true };
  }
  const isSigned = data.map((item) => typeof item !== 'string' && item.signature !== undefined);
  const knownIds = ids.filter((id, at) => isSigned[at] && !added?.has(id));
  return knownIds.length === 0 ? {} : { knownIds };
}
