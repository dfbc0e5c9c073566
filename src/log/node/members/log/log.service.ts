import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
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
  readonly signedLog: SignedLog;

  constructor(
    @Inject(DATABASE) database: Database,
    @Inject(CLOCK) clock: Clock,
    faults: Faults,
    chain: ChainService,
    private readonly members: MembersService,
  ) {
    const log = new ChainLog(chain, openLogStore(database));
    this.signedLog = new SignedLog(log, clock, faults, chain, members.membership);
  }

  start(): void {
    const { signedLog } = this;
    this.members.events.on('final', () => signedLog.schedule.noteFinal());
    for (const event of ['final', 'overdue', 'recordComplete'] as const)
      this.members.events.on(event, () => signedLog.wake());
    this.members.events.on('version', () => signedLog.onVersion());
    signedLog.onVersion();
  }

  stop(): void {
    this.signedLog.stop();
  }
}
