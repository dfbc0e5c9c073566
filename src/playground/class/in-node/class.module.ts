import { Module } from '@nestjs/common';
import { CoreModule } from '../../../node/core/core.module.js';
import { DeskModule } from './desk/desk.module.js';
import { EventsModule } from '../../../node/api/events/events.module.js';
import { LabModule } from '../../lab/in-node/lab.module.js';
import { ClassController } from './class.controller.js';
import { ClassService } from './class.service.js';

/**
 * Lets phones join and mine. A node loads this module only if `class.port` is set. Phones connect through
 * room-server.ts.
 */
@Module({
  imports: [CoreModule, DeskModule, EventsModule, LabModule],
  controllers: [ClassController],
  providers: [ClassService],
  exports: [ClassService],
})
export class ClassModule {}
