import { Module } from '@nestjs/common';
import { Warnings } from '../../base/common/warnings.js';
import { CoreModule } from '../../core/core.module.js';
import { MembersModule } from '../../../log/node/members/members.module.js';
import { CounterWatch } from './counter-watch.js';
import { DatabasePagesStore } from './database-pages.store.js';

@Module({
  imports: [CoreModule, MembersModule],
  providers: [CounterWatch, DatabasePagesStore],
  exports: [CounterWatch],
})
export class CountersModule {
  constructor(watch: CounterWatch, warnings: Warnings) {
    warnings.register('counters', () => watch.warnings.map((text) => `counters: ${text}`));
  }
}
