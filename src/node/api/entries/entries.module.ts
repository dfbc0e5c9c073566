import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { LogModule } from '../../members/log/log.module.js';
import { MembersModule } from '../../members/members.module.js';
import { MempoolModule } from '../../core/mempool/mempool.module.js';
import { TokensModule } from '../tokens/tokens.module.js';
import { EntriesController } from './entries.controller.js';
import { EntryPoster } from './entry-poster.js';
import { WaitingService } from './waiting.service.js';

/** The routes that post and read an entry, and can wait until it is confirmed, final or signed. */
@Module({
  imports: [ChainModule, MempoolModule, MembersModule, LogModule, TokensModule],
  controllers: [EntriesController],
  providers: [EntryPoster, WaitingService],
  exports: [WaitingService],
})
export class WaitingModule {}
