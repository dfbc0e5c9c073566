import { Injectable } from '@nestjs/common';
import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { Turns } from '../../../base/common/time/turns.js';
import { costOf } from '../defence/budget.js';
import { EntryRelay } from '../entry-relay.js';
import type { Peer } from '../peer.js';
import type { Rebuild } from '../reports/peers.metrics.js';
import { RequestFailedError } from '../sessions/open-requests.js';
import type { BlockDraft } from './block-draft.js';
import { encodePositions } from './entry-positions.js';
import { shortIdAt, shortIdsOf } from './short-ids.js';

/**
 * Timeout for fetching a block's missing entries from a peer. If another peer announces the same block meanwhile, that
 * announcement is processed without waiting.
 */
const RESPONSE_TIMEOUT_MS = 10_000;
/** Number of pending entries whose short ids are compared per event-loop iteration. */
const SLICE_ENTRIES = 5_000;
/** Comparing this many short ids takes about as long as decoding one entry. */
const COMPARED_PER_DECODED = 8;

export interface Filled {
  readonly from: Rebuild;
  /** Whether any entry was matched by short id only, and may therefore be the wrong entry. */
  readonly isGuessed: boolean;
}

/** Uses this node's pending entries to rebuild blocks that arrive as NewCompactBlock messages. */
@Injectable()
export class BlockRebuilder {
  constructor(
    private readonly entries: EntryRelay,
    private readonly turns: Turns,
  ) {}

  /**
   * Fills a draft from the mempool, and fetches the remaining entries from the peer.
   * @returns undefined if the peer does not send them.
   * @throws WireError
   */
  async fill(peer: Peer, hash: Hash, draft: BlockDraft): Promise<Filled | undefined> {
    const found = await this.#fillFromMempool(peer, hash, draft);
    const { missing } = draft;
    if (!(await this.#fetch(peer, hash, draft, missing))) return undefined;
    return { from: missing.length === 0 ? 'mempool' : 'missing', isGuessed: found > 0 };
  }

  /**
   * Fetches all entries of a block, after a short id has matched the wrong entry in the mempool.
   * @returns false if the peer does not send them.
   * @throws WireError
   */
  fetchAll(peer: Peer, hash: Hash, draft: BlockDraft): Promise<boolean> {
    const all = Array.from({ length: draft.count }, (_, position) => position);
    return this.#fetch(peer, hash, draft, all);
  }

  /** Returns the number of entries found. */
  async #fillFromMempool(peer: Peer, hash: Hash, draft: BlockDraft): Promise<number> {
    const { turns } = this;
    const { intake } = this.entries;
    const wanted = draft.wanted();
    const ids = wanted.size === 0 ? [] : intake.availableIds();
    let found = 0;
    // Both the mempool and mined blocks order entries by arrival, so nearly all matches are in the first slices of
    // `ids`.
    for (let start = 0; start < ids.length && wanted.size > 0; start += SLICE_ENTRIES) {
      if (start > 0) await turns.next();
      const slice = ids.slice(start, start + SLICE_ENTRIES);
      const shortIds = shortIdsOf(hash, slice);
      for (const [index, id] of slice.entries()) {
        const shortId = shortIdAt(shortIds, index);
        const position = wanted.get(shortId);
        const entry = position === undefined ? undefined : intake.availableEntry(id);
        if (entry === undefined) continue;
        draft.put(position!, entry);
        wanted.delete(shortId);
        found += 1;
      }
      peer.budget.charge(costOf(0, slice.length / COMPARED_PER_DECODED));
    }
    return found;
  }

  /**
   * Fetches the entries at these positions.
   * @returns false if the peer does not send them.
   * @throws WireError
   */
  async #fetch(peer: Peer, hash: Hash, draft: BlockDraft, positions: readonly number[]): Promise<boolean> {
    if (positions.length === 0) return true;
    const value = { hash: hashToBytes(hash), wanted: encodePositions(positions) };
    try {
      const request = { $case: 'getBlockEntries', value } as const;
      const { entries } = await peer.session.request(request, 'blockEntries', RESPONSE_TIMEOUT_MS);
      if (entries.length > 0) {
        draft.putAll(positions, entries);
        return true;
      }
    } catch (error) {
      if (!(error instanceof RequestFailedError)) throw error;
    }
    return false;
  }
}
