import { isDeepStrictEqual } from 'node:util';
import type { BlockNode } from '../../consensus/block-tree.js';
import { Finality, quorumOf, type Vote } from '../../consensus/finality.js';
import type { SignedVote } from '../../consensus/vote.js';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import type { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import type { Alarms } from './alarms.js';
import type { MembersEvents } from './members.events.js';
import type { PastVotes } from './past-votes.store.js';
import type { Recovery } from './recovery.js';
import { RoundTimers } from './round-timers.js';
import type { SigningGate, VotingState } from './signing-gate.js';
import type { KeptVotes } from './vote-file.js';
import type { Voters } from './voters.js';

export interface VotingDeps {
  readonly alarms: Alarms;
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly events: MembersEvents;
  readonly faults: Pick<Faults, 'report'>;
  readonly gate: SigningGate;
  readonly log: Logger;
  readonly pastVotes: PastVotes;
  readonly recovery: Recovery;
  readonly voters: Voters;
}

/** Runs `Finality` in a node: passes it blocks, votes and timeouts, and emits the resulting votes and final blocks. */
export class Voting {
  readonly #deps: VotingDeps;
  readonly #finality: Finality<SignedVote>;
  readonly #timers: RoundTimers;
  /** Two lists while a change of members is not final yet. `Finality` sees each change of this array. */
  readonly #lists: (readonly string[])[];
  /** The round of the final block at start-up, which says nothing about a list that was read at start-up. */
  readonly #firstRound: number;
  #announcedFinal: BlockNode;
  #update: 'idle' | 'running' | 'run again' = 'idle';
  #unsubscribe: (() => void)[] = [];

  constructor(deps: VotingDeps, kept: KeptVotes | 'new' | undefined) {
    this.#deps = deps;
    const { chain, gate, pastVotes, voters } = deps;
    const record = kept === 'new' ? undefined : kept;
    this.#lists = listsOf(voters.names, record);
    const genesis = chain.genesis.hash;
    const finality = new Finality<SignedVote>({ lists: this.#lists, self: gate.voter, chain, genesis, record });
    this.#finality = finality;
    // Without its record the node still knows what was final, and does not leave that block for more work.
    if (kept === undefined) finality.take(pastVotes.lastFinal());
    this.#announcedFinal = this.finalBlock;
    this.#firstRound = finality.final.round;
    this.#timers = new RoundTimers(deps.clock, { onTimeout: () => this.#onTimeout(), onPauseEnd: () => this.#run() });
    chain.forkRule = {
      isBetter: (candidate, tip) => finality.isBetter(candidate, tip),
      isDecided: (candidate, tip) => finality.decides(candidate, tip) === 'one',
      final: () => this.finalBlock,
    };
  }

  get finalBlock(): BlockNode {
    const { chain } = this.#deps;
    return chain.node(this.#finality.final.hash) ?? chain.genesis;
  }

  get isTipFinal(): boolean {
    return this.#deps.chain.tip.hash === this.#announcedFinal.hash;
  }

  /** The hash of a block that the members follow and this node still has to fetch, whatever its work. */
  get missingBlock(): string | undefined {
    return this.#finality.missing?.hash;
  }

  /** True until a block is final by this node's present list. */
  get isChangingList(): boolean {
    return this.#lists.length > 1;
  }

  get state(): VotingState {
    return { ...this.#finality.record, lists: this.#lists.map((list) => [...list]) };
  }

  /** The votes that a peer needs to know as much as this node. */
  get view(): readonly SignedVote[] {
    const { contradiction, view, final, evidence } = this.#finality;
    if (contradiction === undefined) return view;
    return [...view, ...this.#deps.pastVotes.from(final.round), ...[...evidence.values()].flat()];
  }

  /** Two votes that prove that the member equivocated. */
  evidenceAgainst(member: string): readonly SignedVote[] | undefined {
    return this.#finality.evidence.get(member);
  }

  /** Was the signature of exactly this vote checked before? */
  isKnown(vote: SignedVote): boolean {
    return this.#finality.votesOf(vote.member).some((known) => isDeepStrictEqual(known, vote));
  }

  start(): void {
    const { chain, recovery } = this.#deps;
    this.#unsubscribe = [
      chain.events.on('tip', () => this.#run()),
      chain.events.on('block', () => {
        if (this.missingBlock !== undefined) this.#run();
      }),
    ];
    // Without its votes the node may not know all final blocks, and must not leave them for a branch with more work.
    if (!recovery.hasGap) chain.follow();
    this.#run();
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#timers.stop();
  }

  /** Takes votes whose signatures were checked. @returns those that were new, to be relayed. */
  take(votes: readonly SignedVote[]): readonly SignedVote[] {
    if (votes.length === 0) return [];
    const { chain, gate, pastVotes } = this.#deps;
    const unseen = this.#finality.take(votes);
    if (this.#finality.contradiction !== undefined) {
      for (const vote of votes) this.#finality.compare(vote, [...votes, ...pastVotes.from(vote.round)]);
    }
    const own = unseen.filter(({ member }) => member === gate.member);
    if (own.some(({ key }) => gate.isOwnKey(key))) this.#onUnknownOwnVote();
    // They are votes of the key that this one has replaced.
    else if (own.length > 0) this.#finality.recover();
    chain.follow();
    this.#run();
    return unseen;
  }

  /** Another member has sent all the votes that it knows. */
  noteResponse(member: string): void {
    if (member === this.#deps.gate.member) return;
    this.#deps.recovery.noteResponse(member);
    this.#tryToRecover();
  }

  #onUnknownOwnVote(): void {
    const { alarms, gate, recovery } = this.#deps;
    if (recovery.isComplete) {
      alarms.raise(`another node votes with the key of ${gate.member}, or its record of votes here is an old copy`);
    }
    recovery.noteUnknownVote();
    this.#tryToRecover();
  }

  #tryToRecover(): void {
    const { chain, events, gate, log, recovery } = this.#deps;
    const left = recovery.tryToComplete(this.missingBlock !== undefined);
    if (left === undefined) return;
    if (left.name === 'recovering') this.#finality.recover();
    log.info(`${gate.member} votes: other members have shown their votes`);
    events.emit('recovered', undefined);
    // Their votes may have made a block of another branch final.
    chain.follow();
    this.#run();
  }

  #onTimeout(): void {
    const { alarms, chain, events } = this.#deps;
    if (this.missingBlock !== undefined && chain.brokenCheckpoint !== undefined) {
      alarms.raise(`a checkpoint of this node contradicts the members: ${chain.brokenCheckpoint}`);
    }
    events.emit('overdue', undefined);
    this.#run(true);
  }

  /** Repeats `#step` until nothing changes. A step moves the tip, whose event calls this method again. */
  #run(isOverdue = false): void {
    const { chain, faults, recovery } = this.#deps;
    const isNested = this.#update !== 'idle';
    this.#update = 'run again';
    if (isNested) return;
    try {
      while (this.#update === 'run again') {
        this.#update = 'running';
        this.#step(isOverdue);
        this.#keepCertificates();
      }
    } catch (error) {
      faults.report(error as Error);
    } finally {
      this.#update = 'idle';
    }
    this.#timers.watch(chain.tip.hash === this.#finality.final.hash && recovery.isComplete);
  }

  #step(isOverdue: boolean): void {
    const { chain, events, gate } = this.#deps;
    if (this.missingBlock !== undefined) {
      this.#finality.onBlocks();
      chain.follow();
      this.#tryToRecover();
    }
    const votes = gate.isOpen ? this.#finality.next(isOverdue, this.#timers.isPaused) : [];
    const final = this.finalBlock;
    const isNewFinal = final.hash !== this.#announcedFinal.hash;
    const isListFinal = this.isChangingList && this.#isFinalByNewList();
    if (isListFinal) this.#lists.length = 1;
    // After a crash the member must not vote differently, and the node must not leave a block that it called final.
    if (votes.length > 0) this.#saveVotes();
    else if (isNewFinal || isListFinal) gate.save(this.state);
    if (votes.length > 0) events.emit('votes', votes);
    this.#raiseAlarms();
    if (!isNewFinal) return;
    this.#announcedFinal = final;
    this.#timers.resetTimeout();
    events.emit('final', final);
  }

  #saveVotes(): void {
    const { chain, clock, gate } = this.#deps;
    const startMs = clock.monotonicMs();
    gate.save(this.state);
    this.#timers.pauseAfterVote(clock.monotonicMs() - startMs, chain.tip.height - this.#announcedFinal.height);
  }

  #keepCertificates(): void {
    const { chain, pastVotes } = this.#deps;
    for (const certificate of [this.#finality.certified, this.#finality.final]) {
      // After a restore the record may name blocks that the database lacks.
      if (chain.node(certificate.hash) !== undefined) pastVotes.keep(certificate);
    }
  }

  /** The smaller of the two lists may have made a block final before a quorum of the new list voted for it. */
  #isFinalByNewList(): boolean {
    const { final } = this.#finality;
    const { names } = this.#deps.voters;
    if (final.round === this.#firstRound) return false;
    const isCommit = (vote: Vote): boolean =>
      vote.kind === 'commit' && vote.round === final.round && vote.hash === final.hash;
    return names.filter((name) => this.#finality.votesOf(name).some(isCommit)).length >= quorumOf(names.length);
  }

  #raiseAlarms(): void {
    const { contradiction, evidence } = this.#finality;
    for (const member of evidence.keys()) this.#deps.alarms.raiseEquivocation(member);
    if (contradiction !== undefined) this.#deps.alarms.raiseContradiction(contradiction.hash);
  }
}

/** The present list, followed by the previous one if the change has not become final yet. */
function listsOf(names: readonly string[], record: KeptVotes | undefined): (readonly string[])[] {
  const before = record?.lists[0];
  if (record === undefined || before === undefined) return [names];
  return isDeepStrictEqual(before.toSorted(), names.toSorted()) ? [...record.lists] : [names, before];
}
