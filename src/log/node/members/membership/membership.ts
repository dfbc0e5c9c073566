/*
 * How the member list changes. The list has numbered versions, and each version has its own votes, rounds and `Voting`.
 * An operator edits members.txt, `ListWatch` notices, and `Approver` posts a signed approval of that list as an ordinary
 * entry. Every node's `ApprovalScan` counts the approvals along the active chain. The first block at which a proposal has
 * enough of them is the handover block. The old members vote for no block beyond it, so no height can become final
 * under two lists. Once the handover block is final, `#handOver` saves the new version and `#enter` replaces the parts.
 * The new members start at round 1, with the handover block as their final block. Votes sign the version's id, so none
 * counts in another version.
 *
 * A node that was away gets the commits that ended its version from a peer, and hands over in the same way. It may also
 * adopt the versions that a quorum of its list has endorsed (`acceptOffer`). A new node relies on endorsements by the
 * keys in its members.txt, because retired keys may have been stolen. If no quorum is left, the operators install a
 * version on stopped nodes with `member recover`. Before the list is in the log, the rules of `VersionZero` apply.
 */
import { VERSION } from '../../../../common/version.js';
import type { Endorsement } from '../../../consensus/membership/endorsement.js';
import { intentOf, type MemberFileIntent } from '../../../consensus/membership/intent.js';
import { votersIn } from '../../../consensus/membership/member-file.js';
import { rosterOfFile, rosterOfVersions, type Roster } from '../../../consensus/membership/roster.js';
import { hasKey, inForce, lastRecoveryTime, readVersions } from '../../../consensus/membership/version.js';
import { versionOf, versionZero } from '../../../consensus/membership/version.js';
import type { ListVersions, MemberKey, Version } from '../../../consensus/membership/version.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import { openStoredText } from '../../../../node/base/storage/stored-text.js';
import { WriteBatch } from '../record/write-batch.js';
import { Alarms } from '../alarms.js';
import { ApprovalScan } from '../list/approval-scan.js';
import { Endorsements } from '../list/endorsements.js';
import type { ListFile } from '../list/list-file.js';
import { VersionKeeper, type KeptVersions } from '../list/version-keeper.js';
import { Voters } from '../list/voters.js';
import type { MemberDeps } from '../member-deps.js';
import { Presence, type MemberState, type ReportedList } from '../proposer/presence.js';
import { RoleLosses } from '../proposer/role-losses.js';
import { RuleSwitch } from '../proposer/rule-switch.js';
import { openRecord } from '../record/open-record.js';
import { openPastVotes, type PastVotes } from '../record/past-votes.store.js';
import type { RecordKeeper } from '../record/record-keeper.js';
import { RecordRebuild, type RebuildState } from '../record/record-rebuild.js';
import { SigningGate } from '../record/signing-gate.js';
import { VersionZero } from '../version-zero/version-zero.js';
import { Obstacles } from '../voting/obstacles.js';
import { Voting } from '../voting/voting.js';

/** The components that belong to one version of the member list. They are recreated for each new version. */
interface Parts {
  readonly gate: SigningGate;
  readonly obstacles: Obstacles;
  readonly pastVotes: PastVotes;
  readonly rebuild: RecordRebuild;
  readonly scan: ApprovalScan;
  readonly voters: Voters;
  readonly voting: Voting;
}

/** A member's signed response to this node's request for votes. */
export interface MemberResponse extends ReportedList {
  readonly key: MemberKey;
  /** The id of the list version in force on the member's node. */
  readonly versionId: string;
}

/**
 * Decides which version of the member list is in force on this node. Its parts can be replaced during any `await` or
 * voting step, so other classes read them when they need them, and never keep one.
 */
export class Membership {
  readonly alarms: Alarms;
  readonly losses: RoleLosses;
  readonly presence: Presence;
  readonly ruleSwitch: RuleSwitch;
  readonly #deps: MemberDeps;
  readonly #versionKeeper: VersionKeeper;
  readonly #keeper: RecordKeeper;
  /** Writes the save counter and the past certificates, which would otherwise take three commits per block. */
  readonly #bookkeeping: WriteBatch;
  readonly #endorsements = new Endorsements();
  readonly #ownKey: MemberKey | undefined;
  readonly #zero: VersionZero;
  #kept: KeptVersions;
  #parts: Parts;
  #wish: MemberFileIntent;
  #uninstalledRecovery: number | undefined;
  #hasRepairFailed = false;

  /** @throws ConfigError if the vote record or the stored versions are corrupt. */
  constructor(
    deps: MemberDeps,
    readonly file: ListFile,
  ) {
    this.#deps = deps;
    const { chain, clock, config, database, events, faults, log } = deps;
    this.alarms = new Alarms(log, events);
    this.losses = new RoleLosses(clock, log);
    this.presence = new Presence(clock, this);
    this.ruleSwitch = new RuleSwitch(clock, (isOn) => log.info(`The proposer rule is ${isOn ? 'on' : 'off'}`));
    this.#versionKeeper = new VersionKeeper(database, chain.genesis.hash, config.members.votesPath);
    const stored = this.#versionKeeper.load();
    this.#bookkeeping = new WriteBatch(database, clock, faults.report);
    const { keeper, state } = openRecord(deps, stored?.versions, this.#bookkeeping.write);
    this.#keeper = keeper;
    this.#ownKey = config.members.key && Buffer.from(config.members.key.publicKey).toString('hex');
    this.#zero = new VersionZero(file, keeper, this.#ownKey);
    this.#kept = stored ?? this.#onlyVersionZero;
    this.#wish = intentOf(this.versions, file.keys);
    this.#parts = this.#assemble(state);
  }

  get gate(): SigningGate {
    return this.#parts.gate;
  }

  get obstacles(): Obstacles {
    return this.#parts.obstacles;
  }

  get rebuild(): RecordRebuild {
    return this.#parts.rebuild;
  }

  get scan(): ApprovalScan {
    return this.#parts.scan;
  }

  get voters(): Voters {
    return this.#parts.voters;
  }

  get voting(): Voting {
    return this.#parts.voting;
  }

  /** Undefined once the member list is in the log. */
  get zero(): VersionZero | undefined {
    return this.version.number === 0 ? this.#zero : undefined;
  }

  get versions(): ListVersions {
    return this.#kept.versions;
  }

  get version(): Version {
    return inForce(this.versions);
  }

  /** What this node's member says about itself in presence messages and responses. */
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
      hasUncertifiedBranch: chain.tip.height > (chain.node(voting.certifiedHash)?.height ?? Infinity) + 1,
      hasOverdueEntries: voting.rule.entries.areOverdue,
      complainsFor: voting.rule.entries.overdueOnlyAt,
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

  /** The number of a version that other members have installed with `member recover`, and this node has not. */
  get uninstalledRecovery(): number | undefined {
    return this.#uninstalledRecovery;
  }

  /** Adds this member's endorsement of the version in force, and returns all known endorsements of that version. */
  endorse(): Endorsement[] {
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
    this.#deps.chain.branches.useRule(this.voting.forkRule);
    this.voting.start();
  }

  stop(): void {
    this.voting.stop();
    this.#bookkeeping.stop();
  }

  /** Checks members.txt for changes, and retries a handover or a copy of the versions that could not be saved. */
  poll(): void {
    if (this.file.poll()) {
      this.#deps.log.info(`${this.file.path} has changed`);
      this.#wish = intentOf(this.versions, this.file.keys);
      if (this.zero?.isProvisional) this.#followFile();
    }
    this.#handOver();
    this.#repairVersions();
  }

  acceptResponse(response: MemberResponse): void {
    const { voters, voting } = this.#parts;
    const member = voters.voterOf(response.key);
    if (member === undefined) return;
    this.presence.noteReport(response.key, response);
    if (response.versionId !== this.version.id || response.key === this.#ownKey) return;
    const byDigest = response.digest === voters.digest ? 'count' : 'ignore';
    const outcome = this.zero?.acceptResponse(response.key, response.digest) ?? byDigest;
    if (outcome === 'count') voting.noteResponse(member, response.hasLostVotes);
    else if (outcome === 'request votes') this.#deps.events.emit('version', this.version);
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
    const fileKeys = this.zero?.isProvisional ? this.file.keys : votersIn(this.file.keys);
    const isTrusted = ({ key }: Endorsement): boolean => hasKey(this.version.members, key) || hasKey(fileKeys, key);
    const isPast = this.versions.slice(0, -1).some(({ id }) => id === versionId);
    if (!isPast) this.#endorsements.accept(versionId, endorsements.filter(isTrusted), onCheck);
    if (isPast || texts.length === 0 || this.#endorsements.of(versionId).length === 0) return;
    const offered = readVersions(this.versions[0], texts);
    if (offered === undefined || inForce(offered).id !== versionId) return;
    if (offered.length > this.versions.length) this.zero?.noteLaterVersion();
    // Look for a recovery that this node has not installed. Version numbers alone are not enough, so times are compared
    // too: if the recovery abandoned this node's branch, this node may have the higher version number.
    const installedAt = lastRecoveryTime(this.versions);
    const recovery = offered.find(
      (version) =>
        version.recovery !== undefined && (version.number > this.version.number || version.time > installedAt),
    );
    // A recovery may undo final blocks, so only the operator can install it.
    if (recovery !== undefined && !this.zero?.isProvisional) this.#uninstalledRecovery = recovery.number;
    else if (this.#endorsements.vouchFor(offered, this.versions, this.file.keys, this.#ownKey)) {
      this.#saveAndEnter({ versions: offered, commits: this.#kept.commits });
    }
  }

  #followFile(): void {
    this.#zero.followFile();
    this.#enter(this.#onlyVersionZero);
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
    this.#uninstalledRecovery = undefined;
    this.#wish = intentOf(this.versions, this.file.keys);
    this.#parts = this.#assemble(rebuild.state);
    this.presence.onVersion();
    const { voters, voting: next } = this.#parts;
    log.info(`Version ${this.version.number} of the member list is in force: ${voters.names.join(', ')}`);
    chain.branches.useRule(next.forkRule);
    // A node that has just learnt of the version may have the version's first block only on a side branch.
    if (!chain.isActive(next.finalBlock)) chain.branches.follow();
    events.emit('version', this.version);
    if (next.finalBlock.height > voting.finalBlock.height) events.emit('final', next.finalBlock);
    next.start();
  }

  #assemble(rebuildState: RebuildState): Parts {
    const { chain, clock, config, database } = this.#deps;
    const { alarms, losses, presence, ruleSwitch, version, versions } = this;
    const { key } = config.members;
    const keeper = this.#keeper;
    const network = chain.genesis.hash;
    const voters = new Voters(version, this.file.keys);
    const member = this.#ownKey && voters.voterOf(this.#ownKey);
    const rebuild = new RecordRebuild(voters, member, rebuildState);
    const zero = this.zero?.list;
    const gate = new SigningGate({ key, member, network, versionId: version.id, zero, keeper, rebuild });
    const pastVotes = openPastVotes(database, version.id, network, this.#bookkeeping.write);
    const scan = new ApprovalScan(chain, versions, voters.digest, openStoredText(database, 'member_approvals'));
    const parts = { gate, pastVotes, rebuild, scan, voters };
    const voting = new Voting(
      { ...this.#deps, ...parts, alarms, losses, presence, ruleSwitch, versions, onIdle: () => this.#handOver() },
      keeper.record?.genesis === version.id ? keeper.record : undefined,
    );
    return { ...parts, voting, obstacles: new Obstacles({ chain, clock, gate, presence, rebuild, voting }) };
  }

  get #onlyVersionZero(): KeptVersions {
    return { versions: [versionZero(this.#deps.chain.genesis.hash, this.#zero.list.members)], commits: {} };
  }
}
