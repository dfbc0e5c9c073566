import type { ChainService } from '../chain/chain.service.js';
import type { Turns } from '../common/turns.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import type { Hash } from '../../consensus/codec.js';
import type { Entry } from '../../consensus/transaction.js';
import type { Pool } from './pool.js';
import type { Settlement } from './settlement.js';

/** Entries for a block on `parent`, in order of arrival. */
export interface Selection {
  readonly parent: BlockNode;
  readonly entries: Entry[];
}

export interface EntrySelectionInit {
  readonly chain: Pick<ChainService, 'tip' | 'lookUpInTurns'>;
  readonly pool: Pick<Pool, 'select'>;
  readonly settlement: Pick<Settlement, 'isOpen'>;
  readonly turns: Turns;
}

/**
 * Selects the entries for a new block. During reconciliation after a reorganisation, the mempool may contain entries
 * that are already in the chain. Those are looked up and left out, over as many event-loop iterations as needed.
 */
export class EntrySelection {
  readonly #given: EntrySelectionInit;

  constructor(given: EntrySelectionInit) {
    this.#given = given;
  }

  async select(maxBytes: number, maxEntries: number): Promise<Selection> {
    const { chain, pool, settlement, turns } = this.#given;
    let parent = chain.tip;
    const free = new Set<Hash>();
    const inChain = new Set<Hash>();
    for (;;) {
      const entries = pool.select(maxBytes, maxEntries, ({ id }) => !inChain.has(id));
      const unknown = settlement.isOpen ? entries.map(({ id }) => id).filter((id) => !free.has(id)) : [];
      if (unknown.length === 0) return { parent: chain.tip, entries };
      const found = await chain.lookUpInTurns(unknown, turns);
      for (const id of unknown) (found.has(id) ? inChain : free).add(id);
      await turns.next();
      // The lookup results are valid for only one tip.
      if (parent === chain.tip) continue;
      parent = chain.tip;
      free.clear();
      inChain.clear();
    }
  }
}
