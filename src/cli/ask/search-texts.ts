import type { BlockView, TransactionView } from '../../client/answers.js';
import { mempoolPages } from '../../common/search.js';
import type { NodeClient } from './node-client.js';

const PAGE_BLOCKS = 500;

/** An entry and the block that contains it. `block` is null for an entry in the mempool. */
interface FoundEntry {
  readonly entry: TransactionView;
  readonly block: BlockView | null;
}

/** One page of results, from either the mempool or the active chain. */
interface Page {
  readonly entries: readonly FoundEntry[];
  readonly blocks: readonly BlockView[];
  /** Whether the page ends with the genesis block, so that nothing is left to read. */
  readonly isLast: boolean;
}

/**
 * Reads a node's mempool and then its newest blocks, newest first. REST has no text search, so the CLI searches on the
 * client side, as the web page does.
 * @param maxBlocks maximum number of blocks to read.
 */
export async function* newestEntries(client: NodeClient, maxBlocks: number): AsyncGenerator<Page> {
  for await (const entries of mempoolPages(async (query) => (await client.ask('GET /mempool', { query })).body)) {
    yield { entries: entries.map((entry) => ({ entry, block: null })), blocks: [], isLast: false };
  }
  let end: number | undefined;
  for (let left = maxBlocks; left > 0;) {
    const limit = Math.min(PAGE_BLOCKS, left);
    const from = end === undefined ? undefined : Math.max(0, end - limit + 1);
    const query = from === undefined ? { limit } : { from, limit: end! - from + 1 };
    const { body: page } = await client.ask('GET /chain', { query });
    const blocks = page.blocks.toReversed();
    yield {
      entries: blocks.flatMap((block) => block.transactions.map((entry) => ({ entry, block }))),
      blocks,
      isLast: page.from === 0,
    };
    left -= blocks.length;
    end = page.from - 1;
    if (end < 0 || blocks.length === 0) return;
  }
}
