/* The mempool holds the entries that wait for a block. Start at MempoolService.submit, then Admission.#admit. */
import { Module } from '@nestjs/common';
import { turnsProvider } from '../../base/common/time/turns.js';
import { ChainModule } from '../chain/chain.module.js';
import { Admission } from './admission.js';
import { ChainFollower } from './follow-chain.js';
import { MempoolSpace } from './intake/capacity.js';
import { EntryChecks } from './intake/entry-checks.js';
import { EntryMaker } from './intake/entry-maker.js';
import { MempoolEvents } from './mempool.events.js';
import { MempoolService } from './mempool.service.js';
import { MiningOrder } from './order/mining-order.js';
import { DropStore } from './payments/drop.store.js';
import { Drops } from './payments/drops.js';
import { LostBlocks } from './payments/lost-blocks.js';
import { pendingPaymentsProvider, PoolPayments } from './payments/pool-payments.js';
import { Pool } from './pool.js';
import { EntrySelection } from './reorg/entry-selection.js';
import { Reconciler } from './reorg/reconciler.js';
import { MempoolMetrics } from './reports/mempool.metrics.js';
import { MempoolController } from './rest/mempool.controller.js';
import { TransactionQueries } from './rest/transaction-queries.js';
import { MempoolStore } from './store/mempool.store.js';
import { PoolStorage } from './store/pool-storage.js';

@Module({
  imports: [ChainModule],
  providers: [
    MempoolService,
    MempoolEvents,
    Pool,
    Admission,
    ChainFollower,
    // From the subfolders:
    MiningOrder,
    MempoolMetrics,
    MempoolSpace,
    EntryChecks,
    EntryMaker,
    MempoolStore,
    PoolStorage,
    Reconciler,
    EntrySelection,
    pendingPaymentsProvider,
    PoolPayments,
    Drops,
    DropStore,
    LostBlocks,
    TransactionQueries,
    turnsProvider,
  ],
  controllers: [MempoolController],
  exports: [MempoolService, PoolStorage, TransactionQueries],
})
export class MempoolModule {}
