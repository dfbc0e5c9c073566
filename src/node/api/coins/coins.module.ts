import { Module } from '@nestjs/common';
import { CoreModule } from '../../core/core.module.js';
import { EntriesModule } from '../entries/entries.module.js';
import { TokensModule } from '../tokens/tokens.module.js';
import { ActivityQueries } from './activity-queries.js';
import { CoinMetrics } from './coin.metrics.js';
import { CoinsController } from './coins.controller.js';
import { PaymentPoster } from './payment-poster.js';
import { WalletQueries } from './wallet-queries.js';
import { WalletState } from './wallet-state.js';

/** The routes that post a payment and read a wallet. Every node has them, so that it can say that it has no coins. */
@Module({
  imports: [CoreModule, EntriesModule, TokensModule],
  controllers: [CoinsController],
  providers: [PaymentPoster, WalletState, WalletQueries, ActivityQueries, CoinMetrics],
})
export class CoinRoutesModule {}
