import { Module } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { CoreModule } from '../../../../node/core/core.module.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { Faults } from '../../../../node/base/common/faults.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { mirrorGauge } from '../../../../node/base/common/mirror-metrics.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, REGISTRY } from '../../../../node/base/common/injection-keys.js';
import { Turns } from '../../../../node/base/common/time/turns.js';
import { Warnings } from '../../../../node/base/common/logging/warnings.js';
import type { NodeConfig } from '../../../../node/base/config/node-config.js';
import { fingerprintOf } from '../../../../consensus/ssh-signature.js';
import { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { PeersService } from '../../../../node/core/peers/peers.service.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { OwnChain } from './own-chain.js';
import { StatementIndex } from './statement-index.js';
import { StatementStore } from './statement.store.js';
import { witnessMemory } from './witness-memory.store.js';
import { WitnessQueries } from './witness-queries.js';
import { WitnessService } from './witness.service.js';
import { WitnessesController } from './witnesses.controller.js';

const turnsOf = (clock: Clock): Turns => new Turns((task) => void clock.after(0, task));

const index = {
  provide: StatementIndex,
  useFactory: (chain: ChainService, store: StatementStore, clock: Clock) =>
    new StatementIndex(chain, store, turnsOf(clock)),
  inject: [ChainService, StatementStore, CLOCK],
};

const signer = {
  provide: 'WITNESS_SIGNER',
  useFactory: (
    { witness: { key } }: NodeConfig,
    database: Database,
    chain: ChainService,
    mempool: MempoolService,
    witnesses: WitnessQueries,
    clock: Clock,
  ) =>
    key && {
      key,
      memory: witnessMemory(database, fingerprintOf(key.publicKey)),
      chain: new OwnChain(chain, mempool, witnesses, turnsOf(clock)),
    },
  inject: [NODE_CONFIG, DATABASE, ChainService, MempoolService, WitnessQueries, CLOCK],
};

const service = {
  provide: WitnessService,
  useFactory: (
    own: ReturnType<typeof signer.useFactory>,
    chain: ChainService,
    statements: StatementIndex,
    clock: Clock,
    logger: Logger,
    faults: Faults,
    registry: Registry,
  ) => {
    const log = logger.child({ module: 'witness' });
    const witness = new WitnessService({ signer: own, chain, index: statements, clock, log, faults });
    const help = '1 while the chain lacks a block that the witness of this node has signed.';
    mirrorGauge(registry, 'minichain_witness_alarm', help, () => Number(witness.isAlarmed));
    return witness;
  },
  inject: ['WITNESS_SIGNER', ChainService, StatementIndex, CLOCK, LOGGER, Faults, REGISTRY],
};

/** Indexes the witnesses' signatures of settled blocks, and signs blocks if this node is a witness. */
@Module({
  imports: [CoreModule],
  controllers: [WitnessesController],
  providers: [StatementStore, index, WitnessQueries, signer, service],
  exports: [WitnessService, WitnessQueries],
})
export class WitnessModule {
  constructor(witness: WitnessService, peers: PeersService, warnings: Warnings) {
    peers.events.on('majority', (isInMajority) => witness.setInMajority(isInMajority));
    warnings.register('witness', () => witness.problem);
  }
}
