import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { HistoryModule } from '../../history/history.module.js';
import { MembersModule } from '../members.module.js';
import { MempoolModule } from '../../core/mempool/mempool.module.js';
import { Answerer } from './answerer.js';
import { HistoryProofsController } from './history-proofs.controller.js';
import { HistoryProofsService } from './history-proofs.service.js';
import { HistoryReader } from './history-reader.js';
import { ProofCollector } from './proof-collector.js';
import { Requester } from './requester.js';

/** Proofs that a history is complete: requests, this member's statements, and the routes. */
@Module({
  imports: [ChainModule, MempoolModule, MembersModule, HistoryModule],
  controllers: [HistoryProofsController],
  providers: [Answerer, HistoryProofsService, HistoryReader, ProofCollector, Requester],
})
export class HistoryProofsModule {}
