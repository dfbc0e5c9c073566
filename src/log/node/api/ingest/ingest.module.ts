import { Module } from '@nestjs/common';
import { CoreModule } from '../../../../node/core/core.module.js';
import { EntriesModule } from '../../../../node/api/entries/entries.module.js';
import { TokensModule } from '../../../../node/api/tokens/tokens.module.js';
import { IngestController } from './ingest.controller.js';
import { IngestService } from './ingest.service.js';
import { PrivateFiles } from './private-files.js';
import { PrivateFolder } from './private-folder.js';

/** The routes for log shippers, which cannot be taught the format of POST /blocks. */
@Module({
  imports: [CoreModule, EntriesModule, TokensModule],
  controllers: [IngestController],
  providers: [IngestService, PrivateFiles, PrivateFolder],
})
export class IngestModule {}
