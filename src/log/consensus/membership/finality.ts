import { ancestorAt, type BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';

/*
 * Finality on top of proof of work, for a network with known members. Members vote in rounds. In each round, a member
 * `prepare`s one block. A block that a quorum has prepared in one round is certified: all nodes
 * follow its branch, and members `commit` to it. A quorum of commits makes the block and all its ancestors final.
 */

export interface Vote {
  /** The member's name. The caller has already verified the vote's signature. */
  readonly member: string;
  readonly kind: 'prepare' | 'commit';
  readonly round: number;
  readonly hash: Hash;
  /**
   * The round of the latest certificate that the member knew when it voted. For a commit, this is the vote's own round.
   */
  readonly source: number;
}

/** Votes of a quorum for one block in one round. */
export interface Certificate<V extends Vote> {
  readonly round: number;
  readonly hash: Hash;
  readonly votes: readonly V[];
}

/** The state that must be on disk before a vote is sent. */
export interface VoteRecord<V extends Vote> {
  /** This member's last votes, one of each kind. */
  readonly own: readonly V[];
  /** The certificate with the highest round. */
  readonly certified: Certificate<V>;
  readonly final: Certificate<V>;
  /** The highest round in which this member may have cast a vote that it has since lost (see assumeLostVotes). */
  readonly forgotten: number;
  /** A certificate that conflicts with the final block. */
  readonly contradiction?: Certificate<V> | undefined;
}

/** The view of the node's block tree that voting needs. */
export interface VotedChain {
  /** The highest block of the active chain that members may vote for. */
  readonly tip: BlockNode;
  node(hash: Hash): BlockNode | undefined;
  /** Reports whether `ancestor` is `block` or one of its ancestors. */
  contains(block: BlockNode, ancestor: BlockNode): boolean;
}

export interface FinalityOptions<V extends Vote> {
  /**
   * The member lists whose quorums count, starting with the current one. After a change of one member, the previous
   * list is included too, until a block is final under the new list.
   */
  readonly lists: readonly (readonly string[])[];
  /** The name of this node's member, or undefined if the node does not vote. */
  readonly self: string | undefined;
  readonly chain: VotedChain;
  /** The block at which this member list takes effect. It counts as final. */
  readonly genesis: Hash;
  readonly record?: VoteRecord<V> | undefined;
}

/** What a member needs to know, apart from votes and blocks, to cast its next prepare. */
export interface Turn {
  /** Whether the round has timed out. */
  readonly isOverdue?: boolean;
  /**
   * Returns the block to prepare in `round`, or undefined to wait. Without this function, the member prepares a block of
   * its active chain. Safety does not depend on the choice.
   */
  readonly choose?: ((round: number) => Hash | undefined) | undefined;
}

/**
 * Returns the size of a quorum: the smallest size at which any two groups of members have two members in common. One
 * faulty member then cannot make two conflicting blocks final. A network of three members is an exception, because this
 * rule would require all three, so its quorum is two. proto/voting.md has the safety argument.
 */
export function quorumOf(members: number): number {
  return Math.floor(members / 2) + (members > 3 && members % 2 === 1 ? 2 : 1);
}

/** Returns how many dishonest members cannot make two conflicting blocks final: one fewer than two quorums share. */
export function toleratedDishonest(members: number): number {
  return 2 * quorumOf(members) - members - 1;
}

/** Reports whether two votes prove that the member who signed both broke the voting rules. */
export function provesEquivocation(one: Vote, other: Vote): boolean {
  if (one.member !== other.member) return false;
  if (one.kind === other.kind) return one.round === other.round && one.hash !== other.hash;
  const [prepare, commit] = one.kind === 'prepare' ? [one, other] : [other, one];
  return prepare.source < commit.round && commit.round < prepare.round;
}

/**
 * Votes that are more than this many rounds ahead of the other members are implausible. Each failed round takes
 * seconds, so no honest member gets this far ahead.
 */
const MAX_ROUNDS_AHEAD = 1_000;

/** A vote's round has 32 bits in the signed bytes and on the wire. */
export const MAX_ROUND = 0xffff_ffff;

export class Finality<V extends Vote> {
  readonly #options: FinalityOptions<V>;
  #lists: FinalityOptions<V>['lists'];
  /** The last vote of each kind and member. No other votes are kept, except in certificates. */
  #last = { prepare: new Map<string, V>(), commit: new Map<string, V>() };
  /** The round of each member's last prepare, highest first. It is read far more often than it changes, as is `#reached`. */
  #preparedRounds: readonly number[] = [];
  #reached = 0;
  #certified: Certificate<V>;
  #final: Certificate<V>;
  #forgotten: number;
  /** A certificate whose block the node has to fetch. */
  #missing: Certificate<V> | undefined;
  /** The newest commit certificate whose block was missing. Unlike `#missing`, no prepare certificate replaces it. */
  #committed: Certificate<V> | undefined;
  /** Two conflicting votes for each member that has equivocated. */
  readonly evidence = new Map<string, readonly [V, V]>();
  /** A certificate that conflicts with this node's final block. The operators must resolve the conflict. */
  contradiction: Certificate<V> | undefined;

  constructor(options: FinalityOptions<V>) {
    this.#options = options;
    this.#lists = options.lists;
    const { genesis, record } = options;
    const start = { round: 0, hash: genesis, votes: [] };
    this.#certified = record?.certified ?? start;
    this.#final = record?.final ?? start;
    this.#forgotten = record?.forgotten ?? 0;
    this.contradiction = record?.contradiction;
    for (const vote of [...(record?.own ?? []), ...this.#certified.votes, ...this.#final.votes]) this.#recordVote(vote);
    // The node's chain may lack the certified block, because the chain may be older than the vote record or may have
    // been deleted.
    if (options.chain.node(this.#certified.hash) === undefined) this.#missing = this.#certified;
    this.#updateRounds();
  }

  get record(): VoteRecord<V> {
    const own = [this.#own('prepare'), this.#own('commit')].filter((vote) => vote !== undefined);
    const { certified, final, contradiction } = this;
    return { own, certified, final, forgotten: this.#forgotten, contradiction };
  }

  /** The member lists whose quorums count, starting with the current one. */
  get lists(): FinalityOptions<V>['lists'] {
    return this.#lists;
  }

  /** Call this once a block is final under the current list. */
  dropPreviousList(): void {
    this.#lists = this.#lists.slice(0, 1);
    this.#updateRounds();
  }

  get final(): Certificate<V> {
    return this.#final;
  }

  get certified(): Certificate<V> {
    return this.#certified;
  }

  get missing(): Certificate<V> | undefined {
    return this.#missing;
  }

  /** The highest plausible round in which another member has prepared. */
  get othersRound(): number {
    const votes = this.#prepared((round) => this.#isPlausibleRound(round));
    return Math.max(0, ...votes.filter(({ member }) => member !== this.#options.self).map(({ round }) => round));
  }

  /** The highest round r for which a quorum has prepared in round r or later. */
  get reachedRound(): number {
    return this.#reached;
  }

  /** The newest block that is known to be final, if the node lacks it. */
  get missingFinal(): Hash | undefined {
    const { hash } = this.#committed && this.#committed.round > this.#final.round ? this.#committed : this.#final;
    return this.#options.chain.node(hash) === undefined ? hash : undefined;
  }

  /** The votes that bring another node up to date. Sent on a new connection and to a peer that is behind. */
  get view(): V[] {
    return [...new Set([...this.#final.votes, ...this.#certified.votes, ...this.#lastVotes()])];
  }

  /** Returns the member's last vote of each kind. */
  votesOf(member: string): V[] {
    return [this.#last.prepare.get(member), this.#last.commit.get(member)].filter((vote) => vote !== undefined);
  }

  /**
   * Chooses between two branches by the members' votes. If exactly one branch contains the final block, returns that
   * branch. Otherwise, if exactly one contains the certified block, returns that one. Otherwise returns undefined, and
   * the caller compares their work.
   */
  decides(one: BlockNode, other: BlockNode): 'one' | 'other' | undefined {
    for (const { hash } of [this.#final, this.#certified]) {
      const has = this.#has(one, hash);
      if (has !== this.#has(other, hash)) return has ? 'one' : 'other';
    }
    return undefined;
  }

  /**
   * Fork choice: prefers the branch with the final block, then the one with the certified block, then the one with more
   * work. The smaller hash breaks a tie, so that nodes agree without waiting for another block.
   */
  isBetter(one: BlockNode, other: BlockNode): boolean {
    const decided = this.decides(one, other);
    if (decided !== undefined) return decided === 'one';
    return one.chainWork === other.chainWork ? one.hash < other.hash : one.chainWork > other.chainWork;
  }

  /**
   * Records and counts votes. Afterwards the caller must choose the tip again and then call next().
   * @returns the votes that were new and should be relayed.
   */
  addVotes(votes: readonly V[]): V[] {
    const members = new Set(this.#lists.flat());
    const known = votes.filter(({ member }) => members.has(member));
    const unseen = known.filter((vote) => this.#recordVote(vote));
    for (const vote of known) this.#count(vote, [...known, ...this.#last[vote.kind].values()]);
    this.#updateRounds();
    return unseen;
  }

  /** Records evidence of equivocation if `vote` conflicts with one of `others`. */
  compare(vote: V, others: Iterable<V>): void {
    for (const other of others) if (provesEquivocation(vote, other)) this.evidence.set(vote.member, [vote, other]);
  }

  /** Must be called after blocks are stored, because a certificate may be waiting for one of them. */
  onBlocks(): void {
    const missing = this.#missing;
    if (missing === undefined || this.#options.chain.node(missing.hash) === undefined) return;
    this.#missing = undefined;
    this.addVotes(missing.votes);
  }

  /**
   * Makes a member that has lost its own votes skip the rounds in which it may have voted. Call it once other members
   * have sent their `view`. The member cannot have voted more than one round beyond the highest round in those views.
   */
  assumeLostVotes(): void {
    const rounds = this.#lastVotes().map(({ round }) => round);
    const highest = Math.max(0, ...rounds.filter((round) => this.#isPlausibleRound(round)));
    this.#forgotten = Math.max(this.#forgotten, Math.min(highest + 1, MAX_ROUND));
  }

  /** Casts and counts this member's votes. Call it after any change. `record` must be on disk before the votes are sent. */
  next(sign: (vote: Vote) => V, { isOverdue = false, choose }: Turn = {}): V[] {
    const unsigned = this.#commit() ?? this.#prepare(isOverdue, choose);
    if (unsigned === undefined) return [];
    const vote = sign(unsigned);
    this.addVotes([vote]);
    return [vote, ...this.next(sign, { choose })];
  }

  /** Returns a function that restores the current state, to undo votes that could not be saved. */
  savepoint(): () => void {
    const last = { prepare: new Map(this.#last.prepare), commit: new Map(this.#last.commit) };
    const { certified, final, missing } = this;
    return () => {
      this.#last = last;
      this.#certified = certified;
      this.#final = final;
      this.#missing = missing;
      this.#updateRounds();
    };
  }

  /** Commits to the certified block, unless this member has prepared in a later round. */
  #commit(): Vote | undefined {
    const { round, hash } = this.#certified;
    if (round <= Math.max(this.#own('commit')?.round ?? 0, this.#forgotten)) return undefined;
    if (round < (this.#own('prepare')?.round ?? 0) || !this.#follows(hash)) return undefined;
    return this.#vote('commit', round, hash);
  }

  /**
   * Prepares a block in a new round once this member's last round is over. A round is over as soon as it has produced a
   * certificate or the other members have moved on. Waiting for the timeout in these cases would make the members
   * advance one at a time. A timeout ends a round only if a quorum has reached that round. Without this condition, a
   * disconnected member would run ahead and could not vote with the others later.
   */
  #prepare(isOverdue: boolean, choose: Turn['choose']): Vote | undefined {
    const { chain } = this.#options;
    if (!this.#follows(this.#certified.hash)) return undefined;
    const last = this.#own('prepare')?.round ?? 0;
    const decided = Math.max(this.#certified.round, this.#forgotten);
    const reached = this.reachedRound;
    const open = Math.max(reached, this.#firstOpen());
    const isOver = decided >= last || open > last || (isOverdue && reached === last);
    if (!isOver) return undefined;
    const round = Math.max(last + 1, decided + 1, open);
    const hash = choose ? choose(round) : this.#chooseByWork(round, { isOverdue, hasFailed: last > decided });
    const block = hash === undefined ? undefined : chain.node(hash);
    return block !== undefined && this.#keepsLocks(block) ? this.#vote('prepare', round, block.hash) : undefined;
  }

  #chooseByWork(round: number, { isOverdue, hasFailed }: { isOverdue: boolean; hasFailed: boolean }): Hash | undefined {
    const { tip } = this.#options.chain;
    if (tip.hash === this.#final.hash || (tip.hash === this.#certified.hash && !isOverdue)) return undefined;
    return this.#choice(round, hasFailed ? this.#behindTip() : tip);
  }

  /**
   * Returns the blocks that this member's prepares must extend: the certified block, and the block of a later commit. A
   * member has such a commit if it has lost its record, and got the commit back without its certificate.
   */
  #locks(): Hash[] {
    const { round, hash } = this.#certified;
    const commit = this.#own('commit');
    return commit !== undefined && commit.round > round ? [hash, commit.hash] : [hash];
  }

  #keepsLocks(block: BlockNode): boolean {
    return this.#locks().every((hash) => this.#has(block, hash));
  }

  /**
   * Returns the block to propose after a failed round. If blocks are mined faster than votes propagate, no two members
   * have the same tip. Each member therefore steps back to a height that is a multiple of a power of two, where the
   * members are likely to pick the same block.
   */
  #behindTip(): BlockNode {
    const { chain } = this.#options;
    const { height } = chain.tip;
    const lockedHeight = Math.max(...this.#locks().map((hash) => chain.node(hash)?.height ?? height));
    const step = 2 ** Math.floor(Math.log2(Math.max(0, height - lockedHeight) / 4));
    return step < 1 ? chain.tip : ancestorAt(chain.tip, height - (height % step) - step)!;
  }

  /**
   * Returns the first round that can still succeed. In every earlier round, so many members have moved on that the rest
   * cannot form a quorum.
   */
  #firstOpen(): number {
    const { length } = this.#lists[0]!;
    const round = this.#preparedRounds[length - quorumOf(length)] ?? 0;
    return this.#isPlausibleRound(round) ? round : 0;
  }

  #isPlausibleRound(round: number): boolean {
    // Measure from the second highest round that a member has prepared in. One faulty member could raise the highest
    // round, but not the second highest. Honest members raise both with each failed round.
    const secondHighest = this.#preparedRounds[1] ?? 0;
    return round <= Math.max(this.#certified.round, this.#missing?.round ?? 0, secondHighest) + MAX_ROUNDS_AHEAD;
  }

  #updateRounds(): void {
    const { prepare } = this.#last;
    const roundsOf = (members: readonly string[]): number[] =>
      members.map((member) => prepare.get(member)?.round ?? 0).sort((one, other) => other - one);
    this.#preparedRounds = roundsOf([...prepare.keys()]);
    const reachedBy = (list: readonly string[]): number =>
      roundsOf(list).filter((round) => this.#isPlausibleRound(round))[quorumOf(list.length) - 1] ?? 0;
    this.#reached = Math.max(...this.#lists.map(reachedBy));
  }

  /**
   * Returns the block on the active chain that has the most prepare votes in `round`. If no eligible block has such a
   * vote, returns `own`, this member's own proposal.
   */
  #choice(round: number, own: BlockNode): Hash {
    const { chain } = this.#options;
    const there = this.#prepared((at) => at === round).flatMap(({ hash }) => {
      const node = chain.node(hash);
      const isEligible = node !== undefined && hash !== this.#final.hash && this.#follows(hash);
      return isEligible && this.#keepsLocks(node) ? node : [];
    });
    let choice = own;
    let maxCount = 0;
    for (const node of there) {
      const count = there.filter(({ hash }) => hash === node.hash).length;
      if (count > maxCount || (count === maxCount && chain.contains(node, choice))) [choice, maxCount] = [node, count];
    }
    return choice.hash;
  }

  #isQuorum(votes: readonly Vote[]): boolean {
    const there = new Set(votes.map(({ member }) => member));
    return this.#lists.some((list) => list.filter((name) => there.has(name)).length >= quorumOf(list.length));
  }

  #prepared(isWanted: (round: number) => boolean): V[] {
    return [...this.#last.prepare.values()].filter(({ round }) => isWanted(round));
  }

  #lastVotes(): V[] {
    return [...this.#last.prepare.values(), ...this.#last.commit.values()];
  }

  #own(kind: Vote['kind']): V | undefined {
    const { self } = this.#options;
    return self === undefined ? undefined : this.#last[kind].get(self);
  }

  #vote(kind: Vote['kind'], round: number, hash: Hash): Vote | undefined {
    const { self } = this.#options;
    if (self === undefined || !this.#lists[0]!.includes(self)) return undefined;
    if (round > MAX_ROUND) return undefined;
    return {
      member: self,
      kind,
      round,
      hash,
      source: Math.max(this.#certified.round, this.#own('commit')?.round ?? 0),
    };
  }

  #follows(hash: Hash): boolean {
    return this.#has(this.#options.chain.tip, hash);
  }

  /** Reports whether `hash` is the final block or one of its ancestors. Also true if the node lacks its final block. */
  #isFinal(hash: Hash): boolean {
    const final = this.#options.chain.node(this.#final.hash);
    return final === undefined || this.#has(final, hash);
  }

  /** Reports whether `ancestor` is on the branch that ends at `block`. False if the node lacks `ancestor`. */
  #has(block: BlockNode, ancestor: Hash): boolean {
    const node = this.#options.chain.node(ancestor);
    return node !== undefined && this.#options.chain.contains(block, node);
  }

  #recordVote(vote: V): boolean {
    const { kind, member, round } = vote;
    this.compare(vote, this.votesOf(member));
    if (round <= (this.#last[kind].get(member)?.round ?? 0)) return false;
    this.#last[kind].set(member, vote);
    return true;
  }

  /**
   * Builds a certificate from the votes in `among` that have the given kind, round and hash, if they form a quorum and
   * add new information.
   */
  #count({ kind, round, hash }: V, among: readonly V[]): void {
    const isOld = round <= (kind === 'prepare' ? this.#certified : this.#final).round;
    if (isOld && (kind === 'prepare' || this.#isFinal(hash))) return;
    const same = among.filter((vote) => vote.kind === kind && vote.round === round && vote.hash === hash);
    const votes = [...new Map(same.map((vote) => [vote.member, vote])).values()];
    if (!this.#isQuorum(votes)) return;
    const found = { round, hash, votes };
    const node = this.#options.chain.node(hash);
    if (isOld) this.contradiction ??= found;
    else if (node === undefined) {
      // Commits outrank the prepares of their round, so that the block is final as soon as it arrives.
      const missingRound = this.#missing?.round ?? 0;
      if (round > missingRound || (round === missingRound && kind === 'commit')) this.#missing = found;
      if (kind === 'commit' && round > (this.#committed?.round ?? 0)) this.#committed = found;
    } else if (!this.#has(node, this.#final.hash)) this.contradiction ??= found;
    else {
      if (round > this.#certified.round) this.#certified = found;
      if (kind === 'commit') this.#final = found;
      // Stop waiting for a missing block that was only prepared, in an earlier round. The members may have abandoned
      // that block, in which case no peer will ever send it.
      if (this.#missing?.votes[0]?.kind === 'prepare' && this.#missing.round < round) this.#missing = undefined;
    }
  }
}
