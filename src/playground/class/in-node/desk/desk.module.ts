import { Module } from '@nestjs/common';
import { CoreModule } from '../../../../node/core/core.module.js';
import { DeskMetrics } from './desk.metrics.js';
import { WorkDesk } from './work-desk.js';

/** A node loads this module only if external miners can mine for it. */
@Module({
  imports: [CoreModule],
  providers: [DeskMetrics, WorkDesk],
  exports: [WorkDesk],
})
export class DeskModule {}
