import type { FileKey } from '../../consensus/membership/member-file.js';
import { inForce, type ListVersions } from '../../consensus/membership/version.js';
import type { ChainService } from '../core/chain/chain.service.js';
import type { MempoolService } from '../core/mempool/mempool.service.js';
import type { MinerService } from '../core/miner/miner.service.js';
import type { Clock } from '../base/common/clock.js';
import type { Faults } from '../base/common/faults.js';
import type { Logger } from '../base/common/logger.js';
import type { NodeConfig } from '../base/config/node-config.js';
import type { Database } from '../base/storage/database.js';
import type { Alarms } from './alarms.js';
import { ApprovalScan } from './list/approval-scan.js';
import { openStoredText } from '../base/storage/stored-text.js';
import type { MembersEvents } from './members.events.js';
import { Obstacles } from './voting/obstacles.js';
import { openPastVotes, type PastVotes } from './voting/past-votes.store.js';
import type { RecordKeeper } from './record/record-keeper.js';
import { RecordRebuild, type RebuildState } from './record/record-rebuild.js';
import type { Presence } from './voting/presence.js';
import type { RoleLosses } from './proposer/role-losses.js';
import type { RuleSwitch } from './proposer/rule-switch.js';
import { SigningGate } from './record/signing-gate.js';
import type { PinnedList } from './version-zero/pinned-list.js';
import { Voters } from './voting/voters.js';
import { Voting } from './voting/voting.js';

export interface MemberDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly config: NodeConfig;
  readonly database: Database;
  readonly events: MembersEvents;
  readonly faults: Faults;
  readonly log: Logger;
  readonly mempool: MempoolService;
  readonly miner: MinerService;
}

/** The components that belong to one version of the member list. They are recreated for each new version. */
export interface MemberParts {
  readonly gate: SigningGate;
  readonly obstacles: Obstacles;
  readonly pastVotes: PastVotes;
  readonly rebuild: RecordRebuild;
  readonly scan: ApprovalScan;
  readonly voters: Voters;
  readonly voting: Voting;
}

export interface VersionContext {
  readonly alarms: Alarms;
  readonly file: readonly FileKey[];
  readonly versions: ListVersions;
  readonly keeper: RecordKeeper;
  readonly losses: RoleLosses;
  readonly presence: Presence;
  readonly ruleSwitch: RuleSwitch;
  /** Called when voting has processed all changes. */
  readonly onIdle: () => void;
  readonly rebuildState: RebuildState;
  /** The members of version 0, which the next save pins in the vote record. Undefined from version 1 on. */
  readonly zero: PinnedList | undefined;
}

export function assembleMembers(deps: MemberDeps, context: VersionContext): MemberParts {
  const { chain, clock, config, database } = deps;
  const { file, versions, keeper, presence, rebuildState, zero } = context;
  const network = chain.genesis.hash;
  const version = inForce(versions);
  const voters = new Voters(version, file);
  const { key } = config.members;
  const member = key && voters.voterOf(Buffer.from(key.publicKey).toString('hex'));
  const rebuild = new RecordRebuild(voters, member, rebuildState);
  const gate = new SigningGate({ key, member, network, versionId: version.id, zero, keeper, rebuild });
  const pastVotes = openPastVotes(database, version.id, network);
  const scan = new ApprovalScan(chain, versions, voters.digest, openStoredText(database, 'member_approvals'));
  const record = keeper.record?.genesis === version.id ? keeper.record : undefined;
  const voting = new Voting({ ...deps, ...context, gate, pastVotes, rebuild, scan, voters }, record);
  const obstacles = new Obstacles({ chain, clock, gate, presence, rebuild, voting });
  return { gate, obstacles, pastVotes, rebuild, scan, voters, voting };
}
