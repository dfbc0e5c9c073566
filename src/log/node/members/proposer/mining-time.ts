import { workOf } from '../../../../consensus/target.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { MinerService } from '../../../../node/core/miner/miner.service.js';

/** Covers sending an entry to another member over a slow link, that member's own pauses, and sending the block back. */
const BASE_TIMEOUT_MS = 1_000;
/** The timeout includes this multiple of the expected search time. Fewer than 1 % of searches take longer than that. */
const MINING_TIMES = 5;
/** The hash rate of a modest machine, assumed because the other members' rates are unknown. */
const ASSUMED_HASHES_PER_SECOND = 2_000_000;
/** The measured rate is used only for searches of at least this many hashes. Shorter ones measure mostly overhead. */
const MIN_MEASURED_HASHES = 200_000;

export function expectedMiningMs(chain: ChainService, miner: Pick<MinerService, 'status'>): number {
  const { hashRate: measured, maxHashRate: limit } = miner.status;
  const hashes = Number(workOf(chain.tip.bits));
  const hashesPerSecond = measured > 0 && hashes >= MIN_MEASURED_HASHES ? measured : ASSUMED_HASHES_PER_SECOND;
  return (hashes / Math.min(hashesPerSecond, limit || Infinity)) * 1000;
}

/** Returns how long to wait for another member's block. */
export function blockTimeoutMs(chain: ChainService, miner: MinerService): number {
  return Math.round(BASE_TIMEOUT_MS + MINING_TIMES * expectedMiningMs(chain, miner));
}
