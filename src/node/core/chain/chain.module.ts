// The chain module stores blocks and decides which branch is the active chain. Nest loads the stored chain from SQLite
// before it creates ChainService. The queries and the controller serve the REST routes.
import { Module } from '@nestjs/common';
import type { Clock } from '../../base/common/time/clock.js';
import { CLOCK, CONSENSUS_PARAMS, DATABASE, LOADING_REPORT, TREE_SIZES_KEY } from '../../base/common/injection-keys.js';
import type { ConsensusParams } from '../../../consensus/params.js';
import type { Database } from '../../base/storage/database.js';
import { Ledger, openLedger } from '../coins/ledger.js';
import { ChainQueries } from './rest/chain-queries.js';
import { ChainController } from './rest/chain.controller.js';
import { ChainMetrics } from './reports/chain.metrics.js';
import { ChainService } from './chain.service.js';
import { ForkQueries } from './rest/fork-queries.js';
import type { StoredChain } from './loading/load-chain.js';
import { STORED_CHAIN, loadChainIncrementally, type LoadingReport } from './loading/load-incrementally.js';
import { StartingTip } from './branches/starting-tip.js';
import type { TreeSizes } from './tree/tree-sizes.js';

const stored = {
  provide: STORED_CHAIN,
  useFactory: (
    database: Database,
    params: ConsensusParams,
    clock: Clock,
    report: LoadingReport,
    sizes: TreeSizes | undefined,
  ) => loadChainIncrementally(database, params, clock.nowMs(), report, sizes),
  inject: [DATABASE, CONSENSUS_PARAMS, CLOCK, LOADING_REPORT, { token: TREE_SIZES_KEY, optional: true }],
};

const ledger = {
  provide: Ledger,
  useFactory: (database: Database, { coins }: ConsensusParams, { state }: StoredChain) =>
    openLedger(database, coins, state),
  inject: [DATABASE, CONSENSUS_PARAMS, STORED_CHAIN],
};

@Module({
  providers: [ChainMetrics, stored, ledger, ChainService, StartingTip, ChainQueries, ForkQueries],
  controllers: [ChainController],
  exports: [ChainService, StartingTip, ChainQueries, ForkQueries],
})
export class ChainModule {}
