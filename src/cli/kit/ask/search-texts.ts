import type { BlockView, Forks, TransactionView } from '../../../client/answers.js';
import { hasContents, mempoolCandidates, sideBlocksFrom, type MempoolFilter } from '../../../common/text/search.js';
import type { NodeClient } from './node-client.js';

const PAGE_BLOCKS = 500;
/** How many of the newest blocks a search covers by default. */
export const SEARCHED_BLOCKS = 2_000;

type SideBlock = Forks['blocks'][number];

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
 * Reads pending entries and then the node's newest blocks, newest first. The caller searches them, as the web page does.
 * @param maxBlocks maximum number of blocks to read.
 * @param pending selects the pending entries to read (see mempoolCandidates).
 */
export async function* newestEntries(
  client: NodeClient,
  maxBlocks: number,
  pending: readonly MempoolFilter[],
): AsyncGenerator<Page> {
  for await (const entries of mempoolCandidates(
    async (query) => (await client.ask('GET /mempool', { query })).body,
    pending,
  )) {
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

/** Lists the side blocks at the heights of the newest `maxBlocks` blocks, newest first. */
export async function newestSideBlocks(client: NodeClient, maxBlocks = SEARCHED_BLOCKS): Promise<SideBlock[]> {
  if (maxBlocks === 0) return [];
  const read = async (query: { from?: number; limit?: number }): Promise<Forks> =>
    (await client.ask('GET /forks', { query })).body;
  const { tip } = await read({ limit: 1 });
  return sideBlocksFrom(read, Math.max(0, tip.height - maxBlocks + 1));
}

/** Reads the entries of these blocks. An entry may also be pending, or on the active chain. */
export async function* sideEntries(
  client: NodeClient,
  blocks: readonly SideBlock[],
): AsyncGenerator<{ readonly entry: TransactionView; readonly block: BlockView }> {
  for (const { hash } of blocks.filter(hasContents)) {
    const { body: block } = await client.ask('GET /blocks/:id', { params: { id: hash } });
    for (const entry of block.transactions.slice(1)) yield { entry, block };
  }
}
