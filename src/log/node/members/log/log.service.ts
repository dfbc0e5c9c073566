import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/clock.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import { Faults } from '../../../../node/base/common/faults.js';
import { CLOCK, DATABASE } from '../../../../node/base/common/injection-keys.js';
import { MembersService } from '../members.service.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { ChainLog } from './chain-log.js';
import { openLogStore } from './log.store.js';
import { SignedLog } from './signed-log.js';

/** Starts and stops the signed log. */
@Injectable()
export class LogService implements Service {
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

  start(): void {
    const { signedLog } = this;
    if (signedLog === undefined) return;
    this.members.events.on('final', () => signedLog.schedule.noteFinal());
    for (const event of ['final', 'overdue', 'recordComplete'] as const)
      this.members.events.on(event, () => signedLog.wake());
    this.members.events.on('version', () => signedLog.onVersion());
    signedLog.onVersion();
  }

  stop(): void {
    this.signedLog?.stop();
  }
}
