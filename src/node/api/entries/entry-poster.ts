import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import type { EntryInput } from '../../core/mempool/entry-input.js';
import type { Acknowledgement, ListAcknowledgement } from '../../core/mempool/mempool-schemas.js';
import { MempoolService, type Charge } from '../../core/mempool/mempool.service.js';
import { readArmour } from '../../core/mempool/signature-input.js';
import { TransactionQueries } from '../../core/mempool/transaction-queries.js';
import { QuotasService } from '../tokens/quotas.service.js';
import type { Holder } from '../tokens/tokens.js';
import type { Retry } from './idempotency.js';
import { WaitingService, type WaitRequest } from './waiting.service.js';

interface StoreOptions {
  /** The token whose quota pays for the entries, or undefined if the node needs no token. */
  readonly holder: Holder | undefined;
  readonly caller: AbortSignal;
  readonly retry?: Retry | undefined;
}

interface PostOptions extends StoreOptions {
  readonly wait: Omit<WaitRequest, 'caller'> | undefined;
}

interface PostResult {
  /** An acknowledgement, or the text of a proof. */
  readonly body: Acknowledgement | ListAcknowledgement | string;
  /** Whether the caller asked to wait, and the entries reached the goal. */
  readonly isReached: boolean;
}

/** Stores the entries of POST /blocks, and waits for them if the caller asks. */
@Injectable()
export class EntryPoster {
  constructor(
    private readonly mempool: MempoolService,
    private readonly queries: TransactionQueries,
    private readonly waiting: WaitingService,
    private readonly quotas: QuotasService,
  ) {}

  async post(entry: EntryInput, { holder, caller, wait }: PostOptions): Promise<PostResult> {
    const charge: Charge | undefined = holder && ((bytes) => this.quotas.charge(holder, bytes));
    const store = (): Promise<Hash[]> => this.#store(entry, caller, charge);
    const isList = typeof entry.data !== 'string';
    if (wait === undefined) {
      const ids = await store();
      const status = this.queries.statusOf(ids);
      return { body: isList ? { ids, status } : { id: ids[0]!, status }, isReached: false };
    }
    const { ids, isReached, progress, proofs } = await this.waiting.wait({ ...wait, caller }, store);
    if (isList) return { body: { ids: [...ids], ...progress, ...(proofs && { proofs: [...proofs] }) }, isReached };
    return { body: proofs?.[0] ?? { id: ids[0]!, ...progress }, isReached };
  }

  /** Stores all texts in order, or none. */
  async storeTexts(texts: readonly string[], { holder, caller }: StoreOptions): Promise<void> {
    await this.mempool.submitAll(texts, {}, caller, holder && ((bytes) => this.quotas.charge(holder, bytes)));
  }

  /** Resolves with the ids once the entries are on disk. */
  async #store(
    { data, timestamp: timestampMs, salt, signature }: EntryInput,
    caller: AbortSignal,
    charge: Charge | undefined,
  ): Promise<Hash[]> {
    if (typeof data === 'string') {
      const { id } =
        signature === undefined
          ? await this.mempool.submit(data, { timestampMs, salt }, charge)
          : await this.mempool.submitSigned(data, readArmour(signature, this.queries.genesis), charge);
      return [id];
    }
    const entries = data.map((item, index) => {
      if (typeof item === 'string') return { data: item, timestampMs, salt };
      const { signature: own } = item;
      const signed = own === undefined ? own : readArmour(own, this.queries.genesis, `data.${index}.signature`);
      return { data: item.data, timestampMs: item.timestamp ?? timestampMs, salt: item.salt ?? salt, signed };
    });
    return (await this.mempool.submitAll(entries, {}, caller, charge)).map(({ id }) => id);
  }
}
