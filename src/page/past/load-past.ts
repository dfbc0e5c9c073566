import { hexToBytes } from '@noble/hashes/utils.js';
import { undefinedIfMissing } from '../../client/minichain-error.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import type { Block } from '../../consensus/block.js';
import type { BlockHeader } from '../../consensus/header.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { loadConsensus, loadParams, type Consensus } from '../browser/load-consensus.js';
import { t } from '../model/format.js';
import { loadNetwork } from '../model/network-params.js';
import { homeUrl } from '../model/network.js';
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
  /** The first block's parent, with the ancestors that the rules for later times and targets read. */
  readonly parent: BlockNode;
  /** The most blocks that the node will disconnect. */
  readonly maxReorgDepth: number;
}

/** @param place a route id of the form `<height>/<entry id>`. */
export async function loadPast(place: string): Promise<Past> {
  const [height, entryId = ''] = place.split('/');
  const firstHeight = Number(height);
  const [rules, params, network, first] = await Promise.all([
    loadConsensus(),
    loadParams(),
    loadNetwork(),
    request(homeUrl(), 'GET /blocks/:id', { params: { id: firstHeight } }).catch(undefinedIfMissing),
  ]);
  // The block is missing if the link is about another branch, which is longer.
  const entry = first?.transactions.find(({ id }) => id === entryId);
  if (!first || typeof entry?.data !== 'string') throw new Error(t('past.noEntry', { height: firstHeight }));
  const tip = firstHeight + first.confirmations - 1;
  const last = Math.min(tip, firstHeight + MAX_LATER_BLOCKS);
  const blocks: Block[] = [];
  for (let from = firstHeight; from <= last; from += CONCURRENT_REQUESTS) {
    const heights = Array.from({ length: Math.min(CONCURRENT_REQUESTS, last - from + 1) }, (_, i) => from + i);
    const raw = await Promise.all(heights.map((at) => getBytes(`${homeUrl()}/blocks/${at}?format=raw`)));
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
    parent: await loadParent(rules, params, firstHeight - 1),
    maxReorgDepth: network.maxReorgDepth ?? Infinity,
  };
}

/** Returns headers of the home node's active chain. */
export async function loadHeaders(rules: Consensus, from: number, limit: number): Promise<BlockHeader[]> {
  const { headers } = await request(homeUrl(), 'GET /headers', { query: { from, limit } });
  return headers.map((hex) => rules.decodeHeader(hexToBytes(hex)));
}

/**
 * Loads the headers for the median time, and the first header of the retarget interval. The links skip the headers in
 * between, which no rule reads. Only the work of the returned node is set.
 */
export async function loadParent(rules: Consensus, params: ConsensusParams, height: number): Promise<BlockNode> {
  const from = Math.max(0, height - params.medianTimeSpan + 1);
  const intervalStart = params.retargetInterval === 0 ? from : height - (height % params.retargetInterval);
  const ranges = [
    ...(intervalStart < from ? [{ start: intervalStart, limit: 1 }] : []),
    { start: from, limit: height - from + 1 },
  ];
  let parent: BlockNode | undefined;
  for (const { start, limit } of ranges) {
    for (const [i, header] of (await loadHeaders(rules, start, limit)).entries()) {
      const { time, bits } = header;
      parent = { hash: rules.hashHeader(header), parent, height: start + i, time, bits, chainWork: 0n, id: 0 };
    }
  }
  const { blocks } = await request(homeUrl(), 'GET /forks', { query: { from: height, to: height } });
  const chainWork = blocks.find(({ hash }) => hash === parent?.hash)?.chainWork;
  if (parent === undefined || chainWork == null) throw new Error(t('past.noEntry', { height: height + 1 }));
  return { ...parent, chainWork: BigInt(`0x${chainWork}`) };
}
