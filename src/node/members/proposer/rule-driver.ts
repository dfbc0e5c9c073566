import type { Finality, Turn, Vote } from '../../../consensus/finality.js';
import type { ListVersions } from '../../../consensus/membership/version.js';
import type { Clock } from '../../base/common/clock.js';
import { Deadline } from '../../base/common/deadline.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import type { MempoolService } from '../../core/mempool/mempool.service.js';
import type { MinerService } from '../../core/miner/miner.service.js';
import type { ApprovalScan } from '../list/approval-scan.js';
import { blockTimeoutMs } from '../mining/mining-time.js';
import type { RecordRebuild } from '../record/record-rebuild.js';
import type { SigningGate } from '../record/signing-gate.js';
import { barredBlocks } from '../voting/fork-rule.js';
import type { Presence } from '../voting/presence.js';
import type { Voters } from '../voting/voters.js';
import { ProposerRule } from './proposer-rule.js';
import type { RoleLosses } from './role-losses.js';
import type { RuleSwitch } from './rule-switch.js';
import { WaitingEntries } from './waiting-entries.js';

export interface RuleDriverDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly gate: SigningGate;
  readonly losses: RoleLosses;
  readonly mempool: MempoolService;
  readonly miner: MinerService;
  readonly presence: Presence;
  readonly rebuild: RecordRebuild;
  readonly ruleSwitch: RuleSwitch;
  readonly scan: ApprovalScan;
  readonly versions: ListVersions;
  readonly voters: Voters;
}

/** The part of each voting step that belongs to the proposer rule. It also requests the steps that only the rule needs. */
export class RuleDriver {
  readonly rule: ProposerRule;
  readonly #deps: RuleDriverDeps;
  readonly #finality: Finality<Vote>;
  readonly #entries: WaitingEntries;
  readonly #deadline: Deadline;
  readonly #requestStep: () => void;
  /** Whether the next step must choose the tip again. */
  #isTipDue = false;
  /** Whether the mempool had entries in the last step. */
  #sawEntries = false;
  #unsubscribe: (() => void)[] = [];

  constructor(deps: RuleDriverDeps, finality: Finality<Vote>, requestStep: () => void) {
    const { chain, clock, gate, mempool, miner, scan, versions, voters } = deps;
    this.#deps = deps;
    this.#finality = finality;
    this.#requestStep = requestStep;
    this.#deadline = new Deadline(clock, requestStep);
    this.#entries = new WaitingEntries(chain, mempool, clock);
    this.rule = new ProposerRule({
      ...deps,
      entries: this.#entries,
      finality,
      names: voters.names,
      self: gate.member,
      handover: () => scan.handover?.block,
      isBarred: (block) => barredBlocks(chain, versions).some(({ hash }) => hash === block.hash),
      isOwnBlock: (block) => miner.isLastFound(block),
      timeoutMs: () => blockTimeoutMs(chain, miner),
    });
  }

  start(): void {
    const { mempool, ruleSwitch } = this.#deps;
    const unsubscribe = mempool.events.on('added', ({ transactions, isReturned }) => {
      if (isReturned) this.#entries.noteReturned(transactions);
      // Entries that join others change no decision.
      if (ruleSwitch.isOn && !this.#sawEntries) this.#requestStep();
    });
    this.#unsubscribe = [
      unsubscribe,
      mempool.events.on('removed', () => (this.#sawEntries &&= mempool.size > 0)),
      // The mempool may have turned out to be empty, which ends the wait for a proposal.
      mempool.events.on('reconciled', this.#requestStep),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#deadline.cancel();
  }

  /** Requests a step that also chooses the tip again. */
  review(): void {
    this.#isTipDue = this.#deps.ruleSwitch.isOn;
    this.#requestStep();
  }

  /** Turns the rule on or off. Call this first in each step. */
  beginStep(): void {
    const { chain, presence, rebuild, ruleSwitch, voters } = this.#deps;
    const wasOn = ruleSwitch.isOn;
    ruleSwitch.update(voters.version, presence.live());
    // A proposer that has left a branch to mine its entries again must not return to it. `begin` resets `needsOwnBlock`.
    const isMining = ruleSwitch.isOn && this.rule.needsOwnBlock;
    this.rule.begin();
    const isTipDue = (this.#isTipDue && !isMining) || wasOn !== ruleSwitch.isOn;
    this.#isTipDue = false;
    if (isTipDue && !rebuild.hasGap) chain.follow();
    this.#entries.update();
    this.#sawEntries = this.#deps.mempool.size > 0;
  }

  /** The argument for `Finality.next`, or undefined while the rule is off. */
  get turn(): Turn | undefined {
    return this.#deps.ruleSwitch.isOn ? { isOverdue: this.rule.isOverdue, choose: this.rule.choose } : undefined;
  }

  afterVotes(cast: readonly Vote[]): void {
    const { chain, gate, rebuild, ruleSwitch } = this.#deps;
    if (ruleSwitch.isOn && gate.member === undefined) this.rule.observe();
    this.#deadline.set(this.rule.dueMs);
    if (!ruleSwitch.isOn) return;
    if (!rebuild.hasGap && this.rule.prefersOtherTip) chain.follow();
    // A block arrives while its proposer is still saving the proposal, so this sync costs the round no time.
    const isNext = chain.tip.parent?.hash === this.#finality.certified.hash;
    if (isNext && gate.member !== undefined && gate.diskFailure === undefined) gate.syncBlocks();
    // This member's own vote may have completed a quorum, which starts a timeout.
    if (cast.length > 0) this.#requestStep();
  }
}
