import { Module } from '@nestjs/common';
import { CoreModule } from '../../../node/core/core.module.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { Faults } from '../../../node/base/common/faults.js';
import { CLOCK, DATABASE } from '../../../node/base/common/injection-keys.js';
import type { Database } from '../../../node/base/storage/database.js';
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
  imports: [CoreModule],
  controllers: [HistoryController],
  providers: [index, HistoryQueries, HistoryPages],
  exports: [HistoryQueries],
})
export class HistoryModule {}
