import { Module } from '@nestjs/common';
import { ChainModule } from '../../../node/core/chain/chain.module.js';
import { DeskModule } from './desk/desk.module.js';
import { EventsModule } from '../../../node/api/events/events.module.js';
import { LabModule } from '../../lab/in-node/lab.module.js';
import { MempoolModule } from '../../../node/core/mempool/mempool.module.js';
import { ClassController } from './class.controller.js';
import { ClassService } from './class.service.js';

/**
 * Lets phones join and mine. A node loads this module only if `class.port` is set. Phones connect through
 * room-server.ts.
 */
@Module({
  imports: [ChainModule, DeskModule, EventsModule, LabModule, MempoolModule],
  controllers: [ClassController],
  providers: [ClassService],
  exports: [ClassService],
})
export class ClassModule {}
