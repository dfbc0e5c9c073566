import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { ChainService } from '../chain/chain.service.js';
import { longAnswerTurns } from '../common/write-json.js';
import { LogModule } from '../log/log.module.js';
import { MembersModule } from '../members/members.module.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { WaitingModule } from '../waiting/waiting.module.js';
import { AnchorQueries } from './anchors/anchor-queries.js';
import { AnchorsModule } from './anchors/anchors.module.js';
import { ProofQueries } from './proof-queries.js';
import { ProofsController } from './proofs.controller.js';
import { WitnessModule } from './witness/witness.module.js';
import { WitnessQueries } from './witness/witness-queries.js';

const queries = {
  provide: ProofQueries,
  useFactory: (chain: ChainService, mempool: MempoolService, witnesses: WitnessQueries, anchors: AnchorQueries) =>
    new ProofQueries({ chain, mempool, witnesses, anchors, turns: longAnswerTurns }),
  inject: [ChainService, MempoolService, WitnessQueries, AnchorQueries],
};

/** Creates proofs of entries for third parties. Verification is in consensus/proofs and needs no node. */
@Module({
  imports: [ChainModule, LogModule, MembersModule, MempoolModule, WaitingModule, WitnessModule, AnchorsModule],
  providers: [queries],
  controllers: [ProofsController],
})
export class ProofsModule {}
