import { Inject, Injectable, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { Faults } from '../common/faults.js';
import { CLOCK } from '../common/tokens.js';
import { MembersService } from '../members/members.service.js';
import { DATABASE } from '../storage/database-token.js';
import type { Database } from '../storage/database.js';
import { ChainLog } from './chain-log.js';
import { openLogStore } from './log.store.js';
import { SignedLog } from './signed-log.js';

/** Starts and stops the signed log. */
@Injectable()
export class LogService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  /** The signed log, or undefined in a network without members. */
  readonly signedLog: SignedLog | undefined;

  constructor(
    @Inject(DATABASE) database: Database,
    @Inject(CLOCK) clock: Clock,
    faults: Faults,
    chain: ChainService,
    private readonly members: MembersService,
  ) {
    const { membership } = members;
    this.signedLog =
      membership && new SignedLog(new ChainLog(chain, openLogStore(database)), clock, faults, chain, membership);
  }

  onApplicationBootstrap(): void {
    const { signedLog } = this;
    if (signedLog === undefined) return;
    this.members.events.on('final', () => signedLog.schedule.noteFinal());
    for (const event of ['final', 'overdue', 'recovered'] as const)
      this.members.events.on(event, () => signedLog.wake());
    this.members.events.on('version', () => signedLog.onVersion());
    signedLog.onVersion();
  }

  beforeApplicationShutdown(): void {
    this.signedLog?.stop();
  }
}
