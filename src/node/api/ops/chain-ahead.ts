import type { ChainService } from '../../core/chain/chain.service.js';
import { earliestBlockTime } from '../../../consensus/check-header.js';
import type { Status } from './status-schemas.js';

const NEW_CHAIN = 'start an empty chain: `minichain lab new-chain` in a cluster, or restart with another --data-dir';
const RECOVER = 'see "Final blocks from the future" in docs/log/recovery.md';

/**
 * A block's time may be neither before the median of the last blocks nor far ahead of the clock. If the clock was set
 * back after those blocks were mined, no time meets both rules until the clock has caught up.
 * @returns undefined if the clock allows a next block.
 */
export function chainAheadOf(
  { tip, params, finalBlock }: Pick<ChainService, 'tip' | 'params' | 'finalBlock'>,
  nowMs: number,
): Status['chainAhead'] {
  const untilMs = (earliestBlockTime(tip, params) - params.maxFutureSeconds) * 1000;
  if (untilMs <= nowMs) return undefined;
  const until = new Date(untilMs).toISOString().replace('T', ' ').replace('.000Z', ' UTC');
  return {
    waitSeconds: Math.ceil((untilMs - nowMs) / 1000),
    text:
      `the chain is ahead of this node's clock, so no block can be mined before ${until}. ` +
      `If the clock is wrong, correct it. Otherwise wait, or ${finalBlock ? RECOVER : NEW_CHAIN}`,
  };
}
