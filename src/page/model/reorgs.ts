import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { contentsText } from '../../common/chain-words/contents-text.js';
import { announce } from './announce.js';
import type { KnownBlock } from './block-store.js';
import { t } from './format.js';
import { endNews, showNews } from './news.js';
import type { TreeBlock } from './tree-block.js';
import type { BlockRef, Reorg, TipEvent } from './wire.js';

export interface ReorgRecord {
  /** The nodes that switched from the same old tip to the same new tip, earliest first. */
  readonly nodeIds: readonly string[];
  /** Start and end of the reorganisation, in milliseconds since the epoch by the first node's clock. */
  readonly atMs: number;
  readonly endMs: number;
  readonly fork: BlockRef;
  readonly previous: BlockRef;
  readonly tip: BlockRef;
  /** Number of blocks that left the node's active chain. */
  readonly depth: number;
  /** Number of entries that returned to the mempool. */
  readonly returned: number | null;
  readonly returnedPayments?: number | undefined;
  /**
   * The blocks that existed when the reorganisation ended. Set only on records restored after a reload, because the
   * nodes may no longer report those blocks.
   */
  readonly tree?: readonly TreeBlock[];
}

const MAX_RECORDS = 20;
/** Blocks that a node connects within this time after a reorganisation count as part of it. */
const CATCH_UP_MS = 1_000;
/** How long the news line shows a reorganisation: long enough to explain it to a class. */
const NEWS_MS = 300_000;

const ownReorgs = signal<readonly ReorgRecord[]>([]);
/** Newest first. */
export const reorgs: ReadonlySignal<readonly ReorgRecord[]> = ownReorgs;

export function setReorgs(records: readonly ReorgRecord[]): void {
  ownReorgs.value = records.slice(0, MAX_RECORDS);
}

/**
 * If reorganisations occur within this time of each other, the page assumes that they have one cause: a network
 * partition that has healed.
 */
const TOGETHER_MS = 30_000;

/** The time of the latest reorganisation that is no longer news. */
const staleUntilMs = signal(-Infinity);

/** When the latest split ended. It is Infinity during a split. */
const splitUntilMs = signal(-Infinity);

/** Keeps the reorganisations so far from being featured in place of a later, shallower one. */
function retireReorgs(): void {
  staleUntilMs.value = Math.max(...reorgs.peek().map(({ atMs }) => atMs));
}

/** The reader of a new split waits for the reorganisation that ends it, so earlier ones are retired. */
export function noteSplit(isSplit: boolean): void {
  if (isSplit) retireReorgs();
  splitUntilMs.value = isSplit ? Infinity : Math.min(splitUntilMs.peek(), Date.now());
}

/** Clears the news line, and keeps the reorganisations so far from returning to it. */
export function dropOldNews(): void {
  retireReorgs();
  endNews();
}

/**
 * The reorganisation to show. It is the deepest recent one rather than the newest, because the end of a split is often
 * followed by ties that undo only a single block. Among equally deep ones, a recent split's has the lowest fork point.
 */
export const featuredReorg = computed(() => {
  const fresh = reorgs.value.filter(({ atMs }) => atMs > staleUntilMs.value);
  const [newest] = fresh;
  if (newest === undefined) return undefined;
  const latest = fresh.filter(({ atMs }) => newest.atMs - atMs < TOGETHER_MS);
  const followsSplit = newest.atMs - splitUntilMs.value < TOGETHER_MS;
  return latest.toSorted((a, b) => b.depth - a.depth || (followsSplit ? a.fork.height - b.fork.height : 0))[0];
});

export function recordReorg(nodeId: string, { tip, previous, atMs }: TipEvent, reorg: Reorg): ReorgRecord {
  return keep({ nodeIds: [nodeId], atMs, endMs: atMs, tip, previous, ...reorg });
}

/**
 * Extends a recorded reorganisation to a new tip. This is needed because a node connects a long branch in several
 * steps, and reports only the first step as a reorganisation.
 * @param miner the miner of the new tip. Blocks that the node mines itself are not part of the reorganisation.
 */
export function extendReorg(nodeId: string, { tip, previous, atMs }: TipEvent, miner: string | undefined): void {
  const record = reorgs.value.find(({ nodeIds, tip: last }) => nodeIds[0] === nodeId && last.hash === previous.hash);
  if (record === undefined || miner === nodeId || atMs > record.atMs + CATCH_UP_MS) return;
  ownReorgs.value = reorgs.value.filter((other) => other !== record);
  keep({ ...record, tip, endMs: atMs });
}

/** Stores a record. Nodes that switch from the same old tip to the same new tip share one record. */
function keep(record: ReorgRecord): ReorgRecord {
  const same = reorgs.value.find(
    ({ previous, tip }) => previous.hash === record.previous.hash && tip.hash === record.tip.hash,
  );
  const kept = same === undefined ? record : { ...same, nodeIds: [...same.nodeIds, ...record.nodeIds] };
  setReorgs([kept, ...reorgs.value.filter((other) => other !== same)]);
  showNews('reorg', NEWS_MS);
  announce(describeReorg(kept));
  return kept;
}

/** Returns a text such as "node-1 changed branch after block 9: 2 blocks disconnected, 3 connected." */
export function describeReorg(record: ReorgRecord): string {
  const { nodeIds, fork, tip, depth } = record;
  const added = tip.height - fork.height;
  const changed = t(added === 0 ? 'reorg.wentBack' : 'reorg.changed', {
    who: nodeIds.toSorted(),
    fork: fork.height,
    n: depth,
    added,
  });
  return withReturned(changed, record);
}

/** Appends a sentence about what went back to the mempool, if anything did. */
export function withReturned(text: string, { returned, returnedPayments: payments }: ReorgRecord): string {
  const entries = returned ?? 0;
  if (payments) return `${text} ${t('reorg.returnedPayments', { contents: contentsText({ entries, payments }) })}`;
  return entries > 0 ? `${text} ${t('reorg.returned', { n: entries })}` : text;
}

/** Returns the blocks that existed when the reorganisation ended. */
export function blocksThen(
  all: readonly KnownBlock[],
  { nodeIds, endMs, fork, previous, tip }: ReorgRecord,
): KnownBlock[] {
  const top = Math.max(previous.height, tip.height);
  return all.filter(({ height, receivedMs }) => {
    if (height <= fork.height) return true;
    // A run (one item that summarises consecutive blocks) has no arrival times, so decide by its height.
    if (receivedMs.size === 0) return height <= top;
    return (receivedMs.get(nodeIds[0]!) ?? Math.min(...receivedMs.values())) <= endMs;
  });
}
