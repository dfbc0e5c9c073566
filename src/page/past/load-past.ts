import type { Block } from '../../consensus/block.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { loadConsensus, loadParams, type Consensus } from '../browser/load-consensus.js';
import { t } from '../model/format.js';
import { home, HOME_URL } from '../model/network.js';
import { request, getBytes } from '../model/rest.js';

/**
 * Maximum number of blocks after the edited one to load and mine again. This is more than enough to demonstrate
 * rewriting the past.
 */
const MAX_LATER_BLOCKS = 40;
const CONCURRENT_REQUESTS = 5;

/** A range of the active chain that the user can rewrite in the browser. */
export interface Past {
  readonly rules: Consensus;
  readonly params: ConsensusParams;
  readonly firstHeight: number;
  readonly entryId: string;
  readonly text: string;
  /** The block that contains the entry, followed by later blocks. */
  readonly blocks: readonly Block[];
  /** Ids of all transactions in `blocks`. The node has already validated them. */
  readonly checked: Set<string>;
  /** Number of active-chain blocks above the last of `blocks`. */
  readonly more: number;
  /** Hash of the first block's parent, as reported by the node. */
  readonly parentHash: string;
}

/** @param place a route id of the form `<height>/<entry id>`. */
export async function loadPast(place: string): Promise<Past> {
  const [height, entryId = ''] = place.split('/');
  const firstHeight = Number(height);
  const [rules, params, first] = await Promise.all([
    loadConsensus(),
    loadParams(),
    request(HOME_URL, 'GET /blocks/:id', { params: { id: firstHeight } }),
  ]);
  const entry = first.transactions.find(({ id }) => id === entryId);
  if (typeof entry?.data !== 'string') throw new Error(t('past.noEntry', { height: firstHeight }));
  const tip = home.peek()?.tip?.height ?? firstHeight;
  const last = Math.min(tip, firstHeight + MAX_LATER_BLOCKS);
  const blocks: Block[] = [];
  for (let from = firstHeight; from <= last; from += CONCURRENT_REQUESTS) {
    const heights = Array.from({ length: Math.min(CONCURRENT_REQUESTS, last - from + 1) }, (_, i) => from + i);
    const raw = await Promise.all(heights.map((at) => getBytes(`${HOME_URL}/blocks/${at}?format=raw`)));
    blocks.push(...raw.map((bytes) => rules.decodeBlock(bytes)));
  }
  return {
    rules,
    params,
    firstHeight,
    entryId,
    text: entry.data,
    blocks,
    checked: new Set(blocks.flatMap(({ transactions }) => transactions.map(({ id }) => id))),
    more: tip - last,
    parentHash: first.previousHash,
  };
}
