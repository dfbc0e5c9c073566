import { Module } from '@nestjs/common';
import type { Addition } from '../../node/addition.js';
import { AuthorsModule } from './api/authors/authors.module.js';
import { AuthorsService } from './api/authors/authors.service.js';
import { IngestModule } from './api/ingest/ingest.module.js';
import { PrivateFiles } from './api/ingest/private-files.js';
import { PrivateFolder } from './api/ingest/private-folder.js';
import { HistoryIndex } from './history/history-index.js';
import { HistoryModule } from './history/history.module.js';
import { MEMBER_SERVICES, MembersModule } from './members/members.module.js';
import { AnchorService } from './work-proofs/anchors/anchor.service.js';
import { WitnessService } from './work-proofs/witness/witness.service.js';

@Module({ imports: [HistoryModule, MembersModule, IngestModule, AuthorsModule] })
class SharedLogModule {}

/** What the shared log adds to every node. Its settings decide which parts do anything. */
export const SHARED_LOG = {
  module: SharedLogModule,
  // The members extend the core before it mines or dials.
  servicesBeforeMining: [HistoryIndex, ...MEMBER_SERVICES],
  services: [WitnessService, AnchorService, PrivateFolder, PrivateFiles, AuthorsService],
} satisfies Addition;
