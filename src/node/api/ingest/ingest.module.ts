import { Module } from '@nestjs/common';
import { EntriesModule } from '../entries/entries.module.js';
import { IngestController } from './ingest.controller.js';
import { IngestService } from './ingest.service.js';

/** The routes for log shippers, which cannot be taught the format of POST /blocks. */
@Module({ imports: [EntriesModule], controllers: [IngestController], providers: [IngestService] })
export class IngestModule {}
