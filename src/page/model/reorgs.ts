import { computed, signal } from '@preact/signals';
import { announce } from './announce.js';
import type { KnownBlock } from './block-store.js';
import { t } from './format.js';
import { tell } from './news.js';
import type { TreeBlock } from '../tree/tree-block.js';
import type { Place, Reorg, TipEvent } from './wire.js';

/** A reorganisation that the page saw. */
export interface ReorgRecord {
  /** Those that went the same way, the first one first. */
  readonly nodeIds: readonly string[];
  /** When it began and when it was over, by the clock of the first one: milliseconds since the epoch. */
  readonly atMs: number;
  readonly endMs: number;
  readonly fork: Place;
  readonly previous: Place;
  readonly tip: Place;
  /** Blocks that left the active chain of the node. */
  readonly depth: number;
  /** Entries that went back to the mempool. */
  readonly returned: number | null;
  /** The blocks of that time, where the page does not have them from the nodes: of a replay that is older than the page. */
  readonly tree?: readonly TreeBlock[];
}

const MOST_KEPT = 20;
/** What a node connects within this time after a reorganisation belongs to it. */
const CATCH_UP_MS = 1_000;
/** Long enough to explain it to a class. */
const NEWS_MS = 300_000;

/** Newest first. */
export const reorgs = signal<readonly ReorgRecord[]>([]);

/** What belongs to one healing of the network comes within this time. */
const TOGETHER_MS = 30_000;

/** The one to tell of: the deepest of the latest ones. Others often follow it that undo one block. */
export const toldReorg = computed(() => {
  const [newest] = reorgs.value;
  if (newest === undefined) return undefined;
  const latest = reorgs.value.filter(({ atMs }) => newest.atMs - atMs < TOGETHER_MS);
  return latest.reduce((deepest, record) => (record.depth > deepest.depth ? record : deepest));
});

export function recordReorg(nodeId: string, { tip, previous, atMs }: TipEvent, reorg: Reorg): ReorgRecord {
  return keep({ nodeIds: [nodeId], atMs, endMs: atMs, tip, previous, ...reorg });
}

/**
 * A node connects a long branch in several steps, the first of which is the reorganisation.
 * @param miner of the new tip: what the node mines itself is no part of it.
 */
export function extendReorg(nodeId: string, { tip, previous, atMs }: TipEvent, miner: string | undefined): void {
  const record = reorgs.value.find(({ nodeIds, tip: last }) => nodeIds[0] === nodeId && last.hash === previous.hash);
  if (record === undefined || miner === nodeId || atMs > record.atMs + CATCH_UP_MS) return;
  reorgs.value = reorgs.value.filter((other) => other !== record);
  keep({ ...record, tip, endMs: atMs });
}

/** Nodes that go from the same block to the same block share a record. */
function keep(record: ReorgRecord): ReorgRecord {
  const same = reorgs.value.find(
    ({ previous, tip }) => previous.hash === record.previous.hash && tip.hash === record.tip.hash,
  );
  const kept = same === undefined ? record : { ...same, nodeIds: [...same.nodeIds, ...record.nodeIds] };
  reorgs.value = [kept, ...reorgs.value.filter((other) => other !== same)].slice(0, MOST_KEPT);
  tell('reorg', NEWS_MS);
  announce(describeReorg(kept));
  return kept;
}

/** "node-1 changed branch after block 9: 2 blocks disconnected, 3 connected. 1 entry went back to the mempool." */
export function describeReorg({ nodeIds, fork, tip, depth, returned }: ReorgRecord): string {
  const added = tip.height - fork.height;
  const changed = t('reorg.changed', { who: nodeIds.toSorted(), fork: fork.height, n: depth, added });
  return returned ? `${changed} ${t('reorg.returned', { n: returned })}` : changed;
}

/** The blocks that there were when the reorganisation was over. */
export function blocksThen(
  all: readonly KnownBlock[],
  { nodeIds, endMs, fork, previous, tip }: ReorgRecord,
): KnownBlock[] {
  const top = Math.max(previous.height, tip.height);
  return all.filter(({ height, receivedMs }) => {
    if (height <= fork.height) return true;
    // Of a run only its height is known.
    if (receivedMs.size === 0) return height <= top;
    return (receivedMs.get(nodeIds[0]!) ?? Math.min(...receivedMs.values())) <= endMs;
  });
}
