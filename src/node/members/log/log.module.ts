import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { MembersModule } from '../members.module.js';
import { LogQueries } from './log-queries.js';
import { LogController } from './log.controller.js';
import { LogMetrics } from './log.metrics.js';
import { LogService } from './log.service.js';

/** The final blocks as a transparency log that the members sign. */
@Module({
  imports: [ChainModule, MembersModule],
  controllers: [LogController],
  providers: [LogMetrics, LogService, LogQueries],
  exports: [LogService, LogQueries],
})
export class LogModule {}
