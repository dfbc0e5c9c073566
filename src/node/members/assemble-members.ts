import { join } from 'node:path';
import type { SignerLine } from '../../consensus/proofs/allowed-signers.js';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import type { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import type { NodeConfig } from '../config/node-config.js';
import type { Database } from '../storage/database.js';
import { Alarms } from './alarms.js';
import type { MembersEvents } from './members.events.js';
import { openPastVotes } from './past-votes.store.js';
import { Recovery, type RecordGap } from './recovery.js';
import { RollCall } from './roll-call.js';
import { SigningGate, type OwnMember } from './signing-gate.js';
import { VoteFile, type KeptVotes } from './vote-file.js';
import { Voters } from './voters.js';
import { Voting } from './voting.js';

export interface MemberDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly config: NodeConfig;
  readonly database: Database;
  readonly events: MembersEvents;
  readonly faults: Faults;
  readonly log: Logger;
}

/** The parts of a node that exist only in a network with members. */
export interface MemberParts {
  readonly alarms: Alarms;
  readonly gate: SigningGate;
  readonly recovery: Recovery;
  readonly rollCall: RollCall;
  readonly voters: Voters;
  readonly voting: Voting;
}

/** @throws ConfigError if the vote record is corrupt. */
export function assembleMembers(lines: readonly SignerLine[], deps: MemberDeps): MemberParts {
  const { chain, clock, config, database, events, log } = deps;
  const genesis = chain.genesis.hash;
  const voters = new Voters(lines, genesis);
  const member = ownMember(config, voters);
  const file = voteFileOf(config);
  const kept = file?.load(genesis);
  const recovery = new Recovery(voters);
  if (member !== undefined) {
    recovery.start(gapOf(kept));
    if (recovery.hasGap) log.warn(recovery.problemOf(member.name));
  }
  const lastCheckpoint = kept === 'new' ? undefined : kept?.signed;
  const gate = new SigningGate({ member, genesis, file, lastCheckpoint, recovery });
  const alarms = new Alarms(log, events);
  const voting = new Voting({ ...deps, alarms, gate, pastVotes: openPastVotes(database), recovery, voters }, kept);
  const rollCall = new RollCall(voters, member?.name, clock, () => !voting.isChangingList && !recovery.hasGap);
  events.on('overdue', () => rollCall.noteRequest());
  return { alarms, gate, recovery, rollCall, voters, voting };
}

function ownMember({ members: { key } }: NodeConfig, voters: Voters): OwnMember | undefined {
  if (key === undefined) return undefined;
  const name = voters.voterOf(Buffer.from(key.publicKey).toString('hex'));
  return name === undefined ? undefined : { name, key };
}

/** A follower keeps its record in the data directory. */
function voteFileOf({ members: { votesPath }, node: { dataDir } }: NodeConfig): VoteFile | undefined {
  if (votesPath !== undefined) return new VoteFile(votesPath);
  return dataDir === ':memory:' ? undefined : new VoteFile(join(dataDir, 'final.json'));
}

function gapOf(kept: KeptVotes | 'new' | undefined): RecordGap | undefined {
  if (kept === 'new') return 'new';
  return kept === undefined || kept.own.length === 0 ? 'missing or old' : undefined;
}
