import { Module } from '@nestjs/common';
import { CoreModule } from '../../core/core.module.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { longAnswerTurns } from '../../base/common/long-answer-turns.js';
import { MembersModule } from '../../../log/node/members/members.module.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { EntriesModule } from '../entries/entries.module.js';
import { AnchorQueries } from '../../../log/node/work-proofs/anchors/anchor-queries.js';
import { AnchorsModule } from '../../../log/node/work-proofs/anchors/anchors.module.js';
import { ProofQueries } from '../../work-proofs/proof-queries.js';
import { ProofsController } from './proofs.controller.js';
import { WitnessModule } from '../../../log/node/work-proofs/witness/witness.module.js';
import { WitnessQueries } from '../../../log/node/work-proofs/witness/witness-queries.js';

const queries = {
  provide: ProofQueries,
  useFactory: (chain: ChainService, mempool: MempoolService, witnesses: WitnessQueries, anchors: AnchorQueries) =>
    new ProofQueries({ chain, mempool, witnesses, anchors, turns: longAnswerTurns }),
  inject: [ChainService, MempoolService, WitnessQueries, AnchorQueries],
};

/** Creates proofs of entries for third parties. Verification is in consensus/proofs and needs no node. */
@Module({
  imports: [CoreModule, MembersModule, EntriesModule, WitnessModule, AnchorsModule],
  providers: [queries],
  controllers: [ProofsController],
})
export class ProofsModule {}
