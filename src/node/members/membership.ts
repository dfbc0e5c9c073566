import { VERSION } from '../../common/version.js';
import { confirmersOf, type Endorsement } from '../../consensus/membership/endorsement.js';
import { votersIn } from '../../consensus/membership/member-file.js';
import { rosterOfFile, rosterOfVersions, type Roster } from '../../consensus/membership/roster.js';
import { hasKey, inForce, lastRecoveryTime, readVersions } from '../../consensus/membership/version.js';
import { versionOf, versionZero } from '../../consensus/membership/version.js';
import type { ListVersions, MemberKey, Version } from '../../consensus/membership/version.js';
import { intentOf, type MemberFileIntent } from '../../consensus/membership/intent.js';
import type { SignedVote } from '../../consensus/vote.js';
import { Alarms } from './alarms.js';
import { assembleMembers, type MemberDeps, type MemberParts } from './assemble-members.js';
import { Endorsements } from './list/endorsements.js';
import { VersionKeeper, type KeptVersions } from './list/version-keeper.js';
import type { ListFile } from './list/list-file.js';
import { Migration } from './version-zero/migration.js';
import { MiningClaims } from './mining/mining-claims.js';
import { RoleLosses } from './proposer/role-losses.js';
import { RuleSwitch } from './proposer/rule-switch.js';
import { Presence, type MemberState, type ReportedList } from './voting/presence.js';
import { openRecord } from './record/open-record.js';
import type { RecordKeeper } from './record/record-keeper.js';
import type { RebuildState } from './record/record-rebuild.js';
import { differsByOneMember, digestOf, isPinned, pinnedListOf, type PinnedList } from './version-zero/pinned-list.js';

/** A member's signed response to this node's request for votes. */
export interface MemberResponse extends ReportedList {
  readonly key: MemberKey;
  /** The id of the list version in force on the member's node. */
  readonly versionId: string;
}

/**
 * Decides which version of the member list is in force on this node, and replaces the voting components when the
 * version changes.
 */
export class Membership {
  readonly alarms: Alarms;
  readonly migration: Migration;
  readonly claims: MiningClaims;
  readonly losses: RoleLosses;
  readonly presence: Presence;
  readonly ruleSwitch: RuleSwitch;
  readonly #deps: MemberDeps;
  readonly #versionKeeper: VersionKeeper;
  readonly #keeper: RecordKeeper;
  readonly #endorsements = new Endorsements();
  /** The keys of members whose nodes have reported the same member list as this node has. Used only in version 0. */
  readonly #confirmers = new Set<MemberKey>();
  #kept: KeptVersions;
  #isReleased = false;
  /**
   * Whether a key in members.txt has endorsed a later version of the member list than this node has. If so, the network
   * already has versions of the list, and nodes with new keys must not start a second series among themselves.
   */
  #hasSeenLaterVersion = false;
  #parts: MemberParts;
  #wish: MemberFileIntent;
  #uninstalledRecovery: number | undefined;
  #hasRepairFailed = false;

  /** @throws ConfigError if the vote record or the stored versions are corrupt. */
  constructor(
    deps: MemberDeps,
    readonly file: ListFile,
  ) {
    this.#deps = deps;
    const { chain, clock, config, database, events, log } = deps;
    this.alarms = new Alarms(log, events);
    this.migration = new Migration(clock);
    this.claims = new MiningClaims({ clock, events, network: chain.genesis.hash, parts: () => this.#parts });
    this.losses = new RoleLosses(clock, log);
    this.presence = new Presence({ clock, parts: () => this.#parts, ownState: () => this.ownState });
    this.ruleSwitch = new RuleSwitch(clock, (isOn) => {
      log.info(`The proposer rule is ${isOn ? 'on' : 'off'}`);
      events.emit('rule', isOn);
    });
    this.#versionKeeper = new VersionKeeper(database, chain.genesis.hash, config.members.votesPath);
    const stored = this.#versionKeeper.load();
    const { keeper, state } = openRecord(deps, stored?.versions);
    this.#keeper = keeper;
    const pinned = pinnedListOf(keeper.record, file.keys);
    this.#isReleased = pinned?.isReleased ?? false;
    this.#kept = stored ?? this.#versionZero(pinned?.members ?? votersIn(file.keys));
    this.#wish = intentOf(this.versions, file.keys);
    this.#parts = this.#assemble(state);
  }

  get parts(): MemberParts {
    return this.#parts;
  }

  get versions(): ListVersions {
    return this.#kept.versions;
  }

  get version(): Version {
    return inForce(this.versions);
  }

  /** What this node's member says about itself in heartbeats and responses. */
  get ownState(): MemberState {
    const { chain, clock, miner } = this.#deps;
    const { gate, rebuild, voters, voting } = this.#parts;
    return {
      digest: voters.digest,
      hasFinalBlock: !voting.isChangingList && !rebuild.hasGap,
      hasLostVotes: rebuild.hasLostVotes,
      fileFingerprint: this.file.fingerprint,
      clockMs: Math.floor(clock.nowMs()),
      release: VERSION,
      finalHeight: voting.finalBlock.height,
      lastVoteRound: voting.lastVoteRoundOf(gate.member ?? '') ?? 0,
      canVote: voting.canVote,
      mines: miner.settings.autoMine,
      isRuleOn: this.ruleSwitch.isOn,
      hasBacklog: chain.tip.height > (chain.node(voting.certifiedHash)?.height ?? Infinity) + 1,
    };
  }

  /** The list that members.txt asks for, and how it relates to the list in force. */
  get wish(): MemberFileIntent {
    return this.#wish;
  }

  /** All member lists whose checkpoint signatures count. */
  get roster(): Roster {
    if (this.version.number > 0) return rosterOfVersions(this.versions);
    const dated = rosterOfFile(this.file.keys);
    return { ...dated, lists: [...dated.lists.slice(0, -1), this.version.members] };
  }

  get isMigrationWaiting(): boolean {
    return this.version.number === 0 && this.#isReleased && this.migration.isWaiting;
  }

  /**
   * Whether the node is in version 0 and its vote record does not yet pin the members. In that state, version 0 changes
   * whenever members.txt does.
   */
  get isProvisional(): boolean {
    return this.version.number === 0 && !isPinned(this.#keeper.record);
  }

  /**
   * Whether this node has a new key that cannot take part in version 0, because the other members have a different
   * list.
   */
  get isNewcomer(): boolean {
    return this.isProvisional && !this.#parts.rebuild.isComplete;
  }

  /**
   * Whether the node must ignore votes until other members confirm its member list. Confirmation is needed if
   * members.txt has retired keys. Such a file cannot belong to a new network, so a later list may already be in force.
   */
  get needsConfirmation(): boolean {
    if (!this.isProvisional || votersIn(this.file.keys).length === this.file.keys.length) return false;
    return this.#confirmers.size < confirmersOf(this.file.keys, this.#parts.gate.key).needed;
  }

  /** The number of a version that other members have installed with `member recover`, and this node has not. */
  get uninstalledRecovery(): number | undefined {
    return this.#uninstalledRecovery;
  }

  /** The endorsements of the version in force, including the one by this node's member. */
  get endorsements(): Endorsement[] {
    const { gate } = this.#parts;
    if (this.version.number === 0) return [];
    const isKnown = this.#endorsements.of(this.version.id).some(({ key }) => key === gate.key);
    const own = isKnown ? undefined : gate.endorse();
    if (own !== undefined) this.#endorsements.accept(this.version.id, [own], () => {});
    return this.#endorsements.of(this.version.id);
  }

  /** Returns the commits that made the handover block of an earlier version final. */
  commitsThatEnded(versionId: string): readonly SignedVote[] {
    return this.#kept.commits[versionId] ?? [];
  }

  start(): void {
    this.#repairVersions();
    this.#deps.chain.useForkRule(this.#parts.voting.forkRule);
    this.#parts.voting.start();
  }

  stop(): void {
    this.#parts.voting.stop();
  }

  /** Checks members.txt for changes, and retries a handover or a copy of the versions that could not be saved. */
  poll(): void {
    if (this.version.number === 0) this.migration.poll();
    if (this.file.poll()) {
      this.#deps.log.info(`${this.file.path} has changed`);
      this.#wish = intentOf(this.versions, this.file.keys);
      if (this.isProvisional) this.#enter(this.#versionZero(votersIn(this.file.keys)));
      // Request votes again. The responses show whether members on minichain 0.2 have already changed their list.
      else if (this.version.number === 0) this.#deps.events.emit('version', this.version);
    }
    this.#handOver();
    this.#repairVersions();
  }

  acceptResponse(response: MemberResponse): void {
    const { voters, voting } = this.#parts;
    const member = voters.voterOf(response.key);
    if (member === undefined) return;
    this.presence.noteReport(response.key, response);
    if (response.versionId !== this.version.id || response.key === this.#parts.gate.key) return;
    if (this.isProvisional && this.#hasSeenLaterVersion) return;
    const hasSameList = response.digest === voters.digest;
    if (this.needsConfirmation) {
      if (hasSameList) this.#confirmers.add(response.key);
      if (!this.needsConfirmation) this.#deps.events.emit('version', this.version);
    } else if (!hasSameList && this.#isOvertakenBy(response)) {
      this.#enter(this.#versionZero(votersIn(this.file.keys)));
    } else if (hasSameList || (this.version.number === 0 && !this.isProvisional)) {
      voting.noteResponse(member, response.hasLostVotes);
    }
  }

  /**
   * Stores a peer's endorsements, and adopts the peer's versions if enough trusted keys have endorsed them.
   * @param texts the texts of the peer's versions, or an empty list if the peer sent only endorsements.
   * @param onCheck called before each signature check.
   */
  acceptOffer(
    versionId: string,
    texts: readonly string[],
    endorsements: readonly Endorsement[],
    onCheck: () => void,
  ): void {
    const fileKeys = this.isProvisional ? this.file.keys : votersIn(this.file.keys);
    const isTrusted = ({ key }: Endorsement): boolean => hasKey(this.version.members, key) || hasKey(fileKeys, key);
    const isPast = this.versions.slice(0, -1).some(({ id }) => id === versionId);
    if (!isPast) this.#endorsements.accept(versionId, endorsements.filter(isTrusted), onCheck);
    if (isPast || texts.length === 0 || this.#endorsements.of(versionId).length === 0) return;
    const offered = readVersions(this.versions[0], texts);
    if (offered === undefined || inForce(offered).id !== versionId) return;
    this.#hasSeenLaterVersion ||= offered.length > this.versions.length;
    // Look for a recovery that this node has not installed. Version numbers alone are not enough, so times are compared
    // too: if the recovery abandoned this node's branch, this node may have the higher version number.
    const installedAt = lastRecoveryTime(this.versions);
    const recovery = offered.find(
      (version) =>
        version.recovery !== undefined && (version.number > this.version.number || version.time > installedAt),
    );
    // A recovery may undo final blocks, so only the operator can install it.
    if (recovery !== undefined && !this.isProvisional) this.#uninstalledRecovery = recovery.number;
    else if (this.#endorsements.vouchFor(offered, this.versions, this.file.keys, this.#parts.gate.key)) {
      this.#saveAndEnter({ versions: offered, commits: this.#kept.commits });
    }
  }

  /**
   * Reports whether the responding member already uses the changed list in this node's members.txt, while this node
   * still uses the old list. This happens because a member on minichain 0.2 switches lists when it restarts. If this
   * node kept the old list, the two nodes could lock on different certificates.
   */
  #isOvertakenBy({ digest }: MemberResponse): boolean {
    if (this.version.number > 0 || this.#parts.voting.isChangingList) return false;
    const wished = votersIn(this.file.keys);
    return digest === digestOf(wished) && differsByOneMember(this.version.members, wished);
  }

  /** Moves to the next version once the handover block is final. */
  #handOver(): void {
    const { scan, voting } = this.#parts;
    const { handover } = scan;
    if (handover?.block.hash !== voting.finalBlock.hash || voting.contradiction !== undefined) return;
    this.#saveAndEnter({
      versions: [...this.versions, versionOf(handover.proposal, handover.block.hash, handover.block.time)],
      commits: { ...this.#kept.commits, [this.version.id]: voting.finalCommits },
    });
  }

  #repairVersions(): void {
    if (this.version.number === 0) return;
    const { log } = this.#deps;
    try {
      if (this.#versionKeeper.repair()) log.info('Rewrote a lost or stale copy of the list versions');
      this.#hasRepairFailed = false;
    } catch (error) {
      // The other copy is enough to carry on.
      if (!this.#hasRepairFailed)
        log.warn(`A copy of the list versions cannot be written: ${(error as Error).message}`);
      this.#hasRepairFailed = true;
    }
  }

  #saveAndEnter(kept: KeptVersions): void {
    const { pastVotes, voting } = this.#parts;
    try {
      pastVotes.saveEnd(voting.finalBlock.hash);
      this.#versionKeeper.save(kept);
    } catch (error) {
      this.#deps.faults.report(error as Error);
      return;
    }
    this.#enter(kept);
  }

  #enter(kept: KeptVersions): void {
    const { chain, events, log } = this.#deps;
    const { rebuild, voting } = this.#parts;
    voting.stop();
    this.#kept = kept;
    this.#confirmers.clear();
    this.#uninstalledRecovery = undefined;
    this.#wish = intentOf(this.versions, this.file.keys);
    this.#parts = this.#assemble(rebuild.state);
    this.presence.onVersion();
    const { voters, voting: next } = this.#parts;
    log.info(`Version ${this.version.number} of the member list is in force: ${voters.names.join(', ')}`);
    chain.useForkRule(next.forkRule);
    // A node that has just learnt of the version may have the version's first block only on a side branch.
    if (!chain.isActive(next.finalBlock)) chain.follow();
    events.emit('version', this.version);
    if (next.finalBlock.height > voting.finalBlock.height) events.emit('final', next.finalBlock);
    next.start();
  }

  #assemble(rebuildState: RebuildState): MemberParts {
    const { members, number } = this.version;
    const zero: PinnedList | undefined =
      number === 0 ? { members: [...members], isReleased: this.#isReleased } : undefined;
    return assembleMembers(this.#deps, {
      alarms: this.alarms,
      file: this.file.keys,
      versions: this.versions,
      keeper: this.#keeper,
      losses: this.losses,
      presence: this.presence,
      ruleSwitch: this.ruleSwitch,
      onIdle: () => this.#handOver(),
      rebuildState,
      zero,
    });
  }

  #versionZero(members: Version['members']): KeptVersions {
    return { versions: [versionZero(this.#deps.chain.genesis.hash, members)], commits: {} };
  }
}
