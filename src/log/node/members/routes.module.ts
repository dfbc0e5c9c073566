import { Global, Module } from '@nestjs/common';
import { noSignedLog } from '../../../node/api/optional/member-signatures.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { HistoryProofsController } from './history-proofs/history-proofs.controller.js';
import { LogController } from './log/log.controller.js';
import type { Members } from './members-schemas.js';
import { MembersController } from './members.controller.js';
import { HISTORY_PROOFS, LOG_FILES, MEMBERS_VIEW } from './route-keys.js';

/** Every node has the members' routes. Either the members or WithoutMembersModule provide the services behind them. */
@Module({ controllers: [MembersController, LogController, HistoryProofsController] })
export class MemberRoutesModule {}

const NO_LIST = 'this node has no member list (members.list)';

function view(): Members {
  return { summary: null, final: null, list: null, members: [], miner: null, problem: null, obstacles: [], alarms: [] };
}

function noExport(): never {
  throw new HttpProblem(409, 'no-members', NO_LIST);
}

function noLog(): never {
  throw noSignedLog();
}

function noProof(): never {
  throw new HttpProblem(409, 'no-members', `${NO_LIST}, so nobody can sign that a history is complete`);
}

@Global()
@Module({
  providers: [
    { provide: MEMBERS_VIEW, useValue: { view, export: noExport } },
    { provide: LOG_FILES, useValue: { checkpoint: noLog, tile: noLog } },
    { provide: HISTORY_PROOFS, useValue: { request: noProof, find: noProof } },
  ],
  exports: [MEMBERS_VIEW, LOG_FILES, HISTORY_PROOFS],
})
export class WithoutMembersModule {}
