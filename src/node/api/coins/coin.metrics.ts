import { Inject, Injectable } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { CENTS_PER_COIN } from '../../../consensus/coins/amount.js';
import { rewardAt, supplyAt, type CoinRules } from '../../../consensus/coins/money.js';
import { REGISTRY } from '../../base/common/injection-keys.js';
import { mirrorGauge } from '../../base/common/mirror-metrics.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { unlessDamaged } from '../../core/chain/store/block-damaged-error.js';

@Injectable()
export class CoinMetrics {
  constructor(
    @Inject(REGISTRY) registry: Registry,
    private readonly chain: ChainService,
  ) {
    const { coins } = chain.params;
    if (coins === undefined) return;
    mirrorGauge(
      registry,
      'minichain_coins_supply',
      'Coins that the rewards up to the active tip allow.',
      () => supplyAt(chain.tip.height, coins) / CENTS_PER_COIN,
    );
    mirrorGauge(
      registry,
      'minichain_coins_tip_fees',
      'Coins that the miner of the active tip has claimed beyond its reward.',
      () => this.#tipFeesCents(coins) / CENTS_PER_COIN,
    );
  }

  #tipFeesCents(rules: CoinRules): number {
    const { tip, blocks } = this.chain;
    const claimedCents = unlessDamaged(() => {
      const [first] = Iterator.from(blocks.transactionsOf(tip));
      return first?.kind === 'coinbase' ? (first.output?.amountCents ?? 0) : 0;
    });
    // An error here would fail the whole scrape, including the metric that reports the damage.
    return claimedCents === undefined ? Number.NaN : Math.max(0, claimedCents - rewardAt(tip.height, rules));
  }
}
