import type { KnownBlock } from '../../../page/model/block-store.js';
import { staleShare } from '../../measure/formulas.js';
import { miningMs, type Rest } from './rests.js';

export type FoundBlock = Pick<KnownBlock, 'hash' | 'height' | 'miner' | 'receivedMs'>;

export interface Tally {
  /** The blocks of each height, from the lowest. The chain's block comes first, and the others are stale. */
  readonly heights: readonly (readonly FoundBlock[])[];
  readonly found: number;
  readonly stale: number;
  /** The mean mining time between two blocks, stale or not. Undefined before the second block. */
  readonly intervalMs: number | undefined;
}

/**
 * @param blocks those of all nodes. One node alone would miss many, because nodes do not pass stale blocks on.
 * @param chain the hashes of the best chain.
 */
export function tallyOf(blocks: readonly FoundBlock[], chain: ReadonlySet<string>, rests: readonly Rest[] = []): Tally {
  const ordered = blocks.toSorted((a, b) => a.height - b.height || +chain.has(b.hash) - +chain.has(a.hash));
  const heights = [...new Set(ordered.map(({ height }) => height))].map((height) =>
    ordered.filter((block) => block.height === height),
  );
  const foundMs = blocks.map(({ receivedMs }) => Math.min(...receivedMs.values()));
  const spanMs = miningMs(Math.min(...foundMs), Math.max(...foundMs), rests);
  return {
    heights,
    found: blocks.length,
    stale: blocks.length - heights.length,
    intervalMs: blocks.length < 2 ? undefined : spanMs / (blocks.length - 1),
  };
}

export const stalePercent = ({ stale, found }: Tally): number => Math.round((100 * stale) / Math.max(1, found));

export function estimatedPercent(delayMs: number, intervalMs: number): number {
  return Math.round(100 * staleShare(delayMs, intervalMs));
}
