import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { Faults } from '../common/faults.js';
import { CLOCK } from '../common/tokens.js';
import { DATABASE } from '../storage/database-token.js';
import type { Database } from '../storage/database.js';
import { HistoryIndex } from './history-index.js';
import { HistoryPages } from './history-pages.js';
import { HistoryQueries } from './history-queries.js';
import { HistoryController } from './history.controller.js';

const index = {
  provide: HistoryIndex,
  useFactory: (chain: ChainService, database: Database, clock: Clock, faults: Faults) =>
    new HistoryIndex({ chain, database, clock, fault: faults.report }),
  inject: [ChainService, DATABASE, CLOCK, Faults],
};

/** Finds entries by key, author and time. */
@Module({
  imports: [ChainModule],
  controllers: [HistoryController],
  providers: [index, HistoryQueries, HistoryPages],
  exports: [HistoryQueries],
})
export class HistoryModule {}
