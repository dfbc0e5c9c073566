import { Module } from '@nestjs/common';
import { CoreModule } from '../../../../node/core/core.module.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { Faults } from '../../../../node/base/common/faults.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../../node/base/common/injection-keys.js';
import { longAnswerTurns } from '../../../../node/base/common/http/long-answer-turns.js';
import type { NodeConfig } from '../../../../node/base/config/node-config.js';
import { AnchorQueries } from './anchor-queries.js';
import { AnchorService } from './anchor.service.js';
import { AnchorsController } from './anchors.controller.js';
import { AnchorStore } from './anchors.store.js';
import { BlockHashTree } from './block-hash-tree.js';
import { Calendar } from './calendar.js';

const queries = {
  provide: AnchorQueries,
  useFactory: (chain: ChainService, store: AnchorStore, tree: BlockHashTree, { anchor }: NodeConfig) =>
    new AnchorQueries({ chain, store, tree, calendars: anchor.calendars }),
  inject: [ChainService, AnchorStore, BlockHashTree, NODE_CONFIG],
};

const service = {
  provide: AnchorService,
  useFactory: (
    chain: ChainService,
    store: AnchorStore,
    tree: BlockHashTree,
    { anchor }: NodeConfig,
    clock: Clock,
    logger: Logger,
    faults: Faults,
  ) => {
    const calendars = anchor.calendars.map((url) => new Calendar(url));
    const log = logger.child({ module: 'anchors' });
    return new AnchorService({ chain, store, tree, calendars, clock, turns: longAnswerTurns, log, faults });
  },
  inject: [ChainService, AnchorStore, BlockHashTree, NODE_CONFIG, CLOCK, LOGGER, Faults],
};

/** Timestamps the hashes of all blocks in Bitcoin through OpenTimestamps calendars. */
@Module({
  imports: [CoreModule],
  controllers: [AnchorsController],
  providers: [
    AnchorStore,
    {
      provide: BlockHashTree,
      useFactory: (chain: ChainService) => new BlockHashTree(chain, longAnswerTurns),
      inject: [ChainService],
    },
    queries,
    service,
  ],
  exports: [AnchorQueries],
})
export class AnchorsModule {}
