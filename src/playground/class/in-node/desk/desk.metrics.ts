import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';
import { mirrorCounter, mirrorGauge } from '../../../../node/base/common/mirror-metrics.js';
import { REGISTRY } from '../../../../node/base/common/injection-keys.js';
import { LOSS_REASONS } from '../../../../node/core/miner/reports/miner.metrics.js';

export const SUBMIT_RESULTS = ['block', 'share', 'late', 'duplicate', 'too-weak', 'refused'] as const;

interface DeskReadings {
  readonly miners: number;
  readonly hashes: number;
}

@Injectable()
export class DeskMetrics {
  readonly finds: Counter<'result'>;
  readonly blocksMined: Counter;
  readonly blocksLost: Counter<'reason'>;
  #read: () => DeskReadings = () => ({ miners: 0, hashes: 0 });

  constructor(@Inject(REGISTRY) registry: Registry) {
    const registers = [registry];
    this.finds = new Counter({
      name: 'minichain_desk_finds_total',
      help: 'Nonces submitted by external miners, by result.',
      labelNames: ['result'],
      registers,
    });
    this.blocksMined = new Counter({
      name: 'minichain_desk_blocks_total',
      help: 'Blocks that external miners found for this node and that became the tip.',
      registers,
    });
    this.blocksLost = new Counter({
      name: 'minichain_desk_blocks_lost_total',
      help: 'Blocks that external miners found for this node and that did not become the tip, by reason.',
      labelNames: ['reason'],
      registers,
    });
    for (const result of SUBMIT_RESULTS) this.finds.inc({ result }, 0);
    for (const reason of LOSS_REASONS) this.blocksLost.inc({ reason }, 0);
    const hashesHelp = 'Hashes that external miners computed for this node, estimated from their shares.';
    mirrorCounter(registry, 'minichain_desk_hashes_total', hashesHelp, () => this.#read().hashes);
    mirrorGauge(
      registry,
      'minichain_desk_miners',
      'External miners that are currently mining for this node.',
      () => this.#read().miners,
    );
  }

  watch(read: () => DeskReadings): void {
    this.#read = read;
  }
}
