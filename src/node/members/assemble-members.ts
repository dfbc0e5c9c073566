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
import { Obstacles } from './obstacles.js';
import { openPastVotes, type PastVotes } from './past-votes.store.js';
import { RecordKeeper } from './record-keeper.js';
import { Recovery, type RecordGap } from './recovery.js';
import { RollCall } from './roll-call.js';
import { openSaveCounter, type SaveCounter } from './save-counter.store.js';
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
  readonly obstacles: Obstacles;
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
  const record = kept === 'new' ? undefined : kept;
  const counter = openSaveCounter(database);
  const pastVotes = openPastVotes(database);
  const recovery = new Recovery(voters);
  if (member !== undefined) {
    recovery.start(gapOf(kept, counter, pastVotes));
    if (recovery.hasGap) log.warn(recovery.problemOf(member.name));
  }
  const keeper = new RecordKeeper({ chain, counter, file, log }, record?.saves ?? 0);
  const gate = new SigningGate({ member, genesis, keeper, lastCheckpoint: record?.signed, recovery });
  const alarms = new Alarms(log, events);
  const voting = new Voting({ ...deps, alarms, gate, pastVotes, recovery, voters }, record);
  const rollCall = new RollCall(voters, member?.name, clock, () => !voting.isChangingList && !recovery.hasGap);
  events.on('overdue', () => rollCall.noteRequest());
  const obstacles = new Obstacles({ chain, clock, gate, recovery, rollCall, voting });
  return { alarms, gate, obstacles, recovery, rollCall, voters, voting };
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

function gapOf(kept: KeptVotes | 'new' | undefined, counter: SaveCounter, pastVotes: PastVotes): RecordGap | undefined {
  if (kept === 'new') return 'new';
  if (kept === undefined || kept.own.length === 0) return 'missing or old';
  // Version 0.2 wrote no counter, but its database has the last final block.
  const isOld =
    (kept.saves ?? 0) < counter.load() || pastVotes.lastFinal().some(({ round }) => round > kept.final.round);
  return isOld ? 'missing or old' : undefined;
}
