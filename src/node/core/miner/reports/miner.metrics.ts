import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';
import { mirrorCounter, mirrorGauge } from '../../../base/common/mirror-metrics.js';
import { REGISTRY } from '../../../base/common/injection-keys.js';
import type { MineEmptyBlocks } from '../../../base/config/node-config.js';
import { SEARCH_ENDS } from '../miner.events.js';

/**
 * Why a found block did not become the tip. `stale`: the tip had just changed. `refused`: the block broke a rule.
 * `fault`: this node failed.
 */
export const LOSS_REASONS = ['stale', 'refused', 'fault'] as const;

export interface MinerStatus {
  /** Whether the node mines mempool entries automatically. */
  readonly auto: boolean;
  /** Whether a nonce search is running. */
  readonly active: boolean;
  /**
   * Hashes per second over the last 10 s of searching. Time spent waiting because of the rate limit counts as
   * searching.
   */
  readonly hashRate: number;
  /** Maximum hashes per second; 0 = no limit. */
  readonly maxHashRate: number;
  readonly emptyBlocks: MineEmptyBlocks;
  /** Whether the node mines empty blocks until the newest entry has 6 confirmations. */
  readonly settles: boolean;
}

/** The values that the metrics read from the miner at each scrape. */
type MinerReadings = Pick<MinerStatus, 'hashRate' | 'maxHashRate' | 'active'> & { readonly hashesDone: number };

@Injectable()
export class MinerMetrics {
  readonly searches: Counter<'result'>;
  readonly blocksMined: Counter;
  readonly blocksLost: Counter<'reason'>;
  #read: () => MinerReadings = () => ({ hashesDone: 0, hashRate: 0, maxHashRate: 0, active: false });

  constructor(@Inject(REGISTRY) registry: Registry) {
    const registers = [registry];
    const read = (): MinerReadings => this.#read();
    this.searches = new Counter({
      name: 'minichain_miner_searches_total',
      help: 'Searches for a nonce, by how they ended.',
      labelNames: ['result'],
      registers,
    });
    this.blocksMined = new Counter({
      name: 'minichain_miner_blocks_mined_total',
      help: 'Blocks that this node found and that became the tip.',
      registers,
    });
    this.blocksLost = new Counter({
      name: 'minichain_miner_blocks_lost_total',
      help: 'Blocks that this node found and that did not become the tip, by reason.',
      labelNames: ['reason'],
      registers,
    });
    for (const result of SEARCH_ENDS) this.searches.inc({ result }, 0);
    for (const reason of LOSS_REASONS) this.blocksLost.inc({ reason }, 0);
    mirrorCounter(registry, 'minichain_miner_hashes_total', 'Block hashes tried.', () => read().hashesDone);
    mirrorGauge(
      registry,
      'minichain_miner_hashes_per_second',
      'Hashes per second over the last 10 s of searching.',
      () => read().hashRate,
    );
    mirrorGauge(
      registry,
      'minichain_miner_max_hashes_per_second',
      'Maximum hashes per second that this node may try; 0 = no limit.',
      () => read().maxHashRate,
    );
    mirrorGauge(registry, 'minichain_miner_active', '1 while a search for a nonce runs.', () => Number(read().active));
  }

  /** Sets the function that supplies the readings. */
  watch(read: () => MinerReadings): void {
    this.#read = read;
  }
}
