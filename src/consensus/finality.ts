import { ancestorAt, type BlockNode } from './block-tree.js';
import type { Hash } from './codec.js';

/*
 * Finality over proof of work, for a network whose members are known. Members vote in rounds. In each they `prepare` one
 * block of the chain that they follow. A block that a quorum has prepared in one round is certified: all nodes follow its
 * branch, and members `commit` to it. A quorum of commits makes it final, with all blocks before it.
 */

export interface Vote {
  /** The name of a member; its signature was checked before the vote came in here. */
  readonly member: string;
  readonly kind: 'prepare' | 'commit';
  readonly round: number;
  readonly hash: Hash;
  /** The highest round of which the member knew a certificate. A commit names its own round. */
  readonly source: number;
}

/** Votes of a quorum for one block in one round. */
export interface Certificate<V extends Vote> {
  readonly round: number;
  readonly hash: Hash;
  readonly votes: readonly V[];
}

/** What has to be on disk before a vote leaves the node. */
export interface VoteRecord<V extends Vote> {
  /** This member's last votes, one of each kind. */
  readonly own: readonly V[];
  /** The prepared block with the highest round. */
  readonly certified: Certificate<V>;
  readonly final: Certificate<V>;
  /** The member may have voted up to this round, and no longer knows how (see recover). */
  readonly forgotten: number;
  /** What a quorum has voted for against the final block. */
  readonly contradiction?: Certificate<V> | undefined;
}

/** The node's blocks. */
export interface VotedChain {
  /** The highest block of the active chain that members may vote for. */
  readonly tip: BlockNode;
  node(hash: Hash): BlockNode | undefined;
  /** Is `ancestor` the block itself, or one before it? */
  contains(block: BlockNode, ancestor: BlockNode): boolean;
}

export interface FinalityOptions<V extends Vote> {
  /** The members; then, after a change by one member, the list before it, until a block is final by the new one. */
  readonly lists: readonly (readonly string[])[];
  /** The name of this node's member; undefined for a node that only follows. */
  readonly self: string | undefined;
  readonly chain: VotedChain;
  /** The block at which this list of members starts. It is final. */
  readonly genesis: Hash;
  readonly record?: VoteRecord<V> | undefined;
}

/**
 * The fewest members of whom any two groups share two: then one faulty member cannot make two contradicting blocks final. Of three
 * members that would be all; there it is two, and a contradiction proves who equivocated.
 */
export function quorumOf(members: number): number {
  return Math.floor(members / 2) + (members > 3 && members % 2 === 1 ? 2 : 1);
}

/** Do two votes prove that the member who signed both broke the rules? */
export function convicts(one: Vote, other: Vote): boolean {
  if (one.member !== other.member) return false;
  if (one.kind === other.kind) return one.round === other.round && one.hash !== other.hash;
  const [prepare, commit] = one.kind === 'prepare' ? [one, other] : [other, one];
  return prepare.source < commit.round && commit.round < prepare.round;
}

/** Each failed round takes seconds, so no honest member is this far ahead of the others. */
const MAX_ROUNDS_AHEAD = 1_000;

export class Finality<V extends Vote> {
  readonly #options: FinalityOptions<V>;
  /** The last vote of each member and kind: besides the certificates, all that is kept of votes. */
  #last = new Map<string, V>();
  #certified: Certificate<V>;
  #final: Certificate<V>;
  #forgotten: number;
  /** A certificate whose block the node has to fetch. */
  #missing: Certificate<V> | undefined;
  /** Two votes of each member that broke the rules. */
  readonly evidence = new Map<string, readonly [V, V]>();
  /** What a quorum has voted for against this node's final block. People have to decide. */
  contradiction: Certificate<V> | undefined;

  constructor(options: FinalityOptions<V>) {
    this.#options = options;
    const { genesis, record } = options;
    const start = { round: 0, hash: genesis, votes: [] };
    this.#certified = record?.certified ?? start;
    this.#final = record?.final ?? start;
    this.#forgotten = record?.forgotten ?? 0;
    this.contradiction = record?.contradiction;
    for (const vote of [...(record?.own ?? []), ...this.#certified.votes, ...this.#final.votes]) this.#note(vote);
    // The chain may be older than the record, or gone.
    if (options.chain.node(this.#certified.hash) === undefined) this.#missing = this.#certified;
  }

  get record(): VoteRecord<V> {
    const own = [this.#own('prepare'), this.#own('commit')].filter((vote) => vote !== undefined);
    const { certified, final, contradiction } = this;
    return { own, certified, final, forgotten: this.#forgotten, contradiction };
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

  /** All that another node needs to know as much: for a new connection, and for a peer that is behind. */
  get view(): V[] {
    return [...new Set([...this.#final.votes, ...this.#certified.votes, ...this.#last.values()])];
  }

  /** The last votes of a member. */
  votesOf(member: string): V[] {
    return (['prepare', 'commit'] as const).flatMap((kind) => this.#last.get(`${kind} ${member}`) ?? []);
  }

  /** Does only one of two branches have what members agreed on, and which? Undefined: both or neither, so work decides. */
  decides(one: BlockNode, other: BlockNode): 'one' | 'other' | undefined {
    for (const { hash } of [this.#final, this.#certified]) {
      const has = this.#has(one, hash);
      if (has !== this.#has(other, hash)) return has ? 'one' : 'other';
    }
    return undefined;
  }

  /** Fork choice: the final block, then the certified one, then work. The hash ends a tie without another block. */
  isBetter(one: BlockNode, other: BlockNode): boolean {
    const decided = this.decides(one, other);
    if (decided !== undefined) return decided === 'one';
    return one.chainWork === other.chainWork ? one.hash < other.hash : one.chainWork > other.chainWork;
  }

  /**
   * Takes votes. Afterwards the node chooses its tip again, and then calls next().
   * @returns those that were new, to be relayed.
   */
  take(votes: readonly V[]): V[] {
    const members = new Set(this.#options.lists.flat());
    const known = votes.filter(({ member }) => members.has(member));
    const news = known.filter((vote) => this.#note(vote));
    for (const vote of known) this.#count(vote, [...known, ...this.#last.values()]);
    return news;
  }

  /** Notes the evidence if one of the other votes contradicts this one. */
  compare(vote: V, others: Iterable<V>): void {
    for (const other of others) if (convicts(vote, other)) this.evidence.set(vote.member, [vote, other]);
  }

  /** Call this when blocks were stored: a certificate may have waited for one of them. */
  onBlocks(): void {
    const missing = this.#missing;
    if (missing === undefined || this.#options.chain.node(missing.hash) === undefined) return;
    this.#missing = undefined;
    this.take(missing.votes);
  }

  /**
   * For a member that does not know all of its votes, once n - q + 1 others have answered with their views: one of them knows
   * the last certificate that it committed to, and it has voted in no round that is more than one higher than theirs.
   */
  recover(): void {
    const rounds = [...this.#last.values()].map(({ round }) => round);
    this.#forgotten = Math.max(0, ...rounds.filter((round) => this.#isInReach(round))) + 1;
  }

  /**
   * Casts and counts this member's votes; call it after any change. `record` must be on disk before they leave the node.
   * @param timing `isOverdue`: the round has timed out.
   */
  next(sign: (vote: Vote) => V, { isOverdue = false } = {}): V[] {
    const unsigned = this.#commit() ?? this.#prepare(isOverdue);
    if (unsigned === undefined) return [];
    const vote = sign(unsigned);
    this.take([vote]);
    return [vote, ...this.next(sign)];
  }

  /** @returns a function that restores the present state, to undo votes that could not be saved. */
  savepoint(): () => void {
    const last = new Map(this.#last);
    const { certified, final, missing } = this;
    return () => {
      this.#last = last;
      this.#certified = certified;
      this.#final = final;
      this.#missing = missing;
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
   * Prepares in the next round, once the last one has come to something, or a quorum has gone on: to wait then would let each
   * member go on alone, one after the other. When overdue, a quorum in its own round is enough; without one, a member that is
   * cut off would run ahead, and could not vote with the others later.
   */
  #prepare(isOverdue: boolean): Vote | undefined {
    const { tip } = this.#options.chain;
    if (tip.hash === this.#final.hash || !this.#follows(this.#certified.hash)) return undefined;
    // A member that lost its record may have known a certificate that nobody else has seen.
    const commit = this.#own('commit');
    if (commit !== undefined && commit.round > this.#certified.round && !this.#follows(commit.hash)) return undefined;
    const last = this.#own('prepare')?.round ?? 0;
    const decided = Math.max(this.#certified.round, this.#forgotten);
    const reached = this.#reached();
    const open = Math.max(reached, this.#firstOpen());
    const isOver = decided >= last || open > last || (isOverdue && reached === last);
    if (!isOver || (tip.hash === this.#certified.hash && !isOverdue)) return undefined;
    const round = Math.max(last + 1, decided + 1, open);
    return this.#vote('prepare', round, this.#choice(round, last > decided ? this.#behindTip() : tip));
  }

  /**
   * What to offer after a round that failed. Where blocks come faster than votes travel, no two members have the same tip, but
   * they share an older block with a round height.
   */
  #behindTip(): BlockNode {
    const { chain } = this.#options;
    const { height } = chain.tip;
    const step = 2 ** Math.floor(Math.log2((height - chain.node(this.#certified.hash)!.height) / 4));
    return step < 1 ? chain.tip : ancestorAt(chain.tip, height - (height % step) - step)!;
  }

  /** The highest round in which, or after which, a quorum has prepared. */
  #reached(): number {
    const votes = this.#prepared((round) => this.#isInReach(round));
    const isShared = (from: number): boolean => this.#isQuorum(votes.filter(({ round }) => round >= from));
    return Math.max(0, ...votes.map(({ round }) => round).filter(isShared));
  }

  /** The first round that can still succeed: too many members have left the earlier ones. */
  #firstOpen(): number {
    const { length } = this.#options.lists[0]!;
    const round = this.#preparedRounds()[length - quorumOf(length)] ?? 0;
    return this.#isInReach(round) ? round : 0;
  }

  #isInReach(round: number): boolean {
    // One faulty member cannot raise the second highest round. Honest members raise it with each failed round.
    const [, secondHighest = 0] = this.#preparedRounds();
    return round <= Math.max(this.#certified.round, this.#missing?.round ?? 0, secondHighest) + MAX_ROUNDS_AHEAD;
  }

  /** The round of each member's last prepare, the highest first. */
  #preparedRounds(): number[] {
    return this.#prepared(() => true)
      .map(({ round }) => round)
      .sort((one, other) => other - one);
  }

  /** What most others have prepared in this round, if the node's own chain goes through it; otherwise `own`. */
  #choice(round: number, own: BlockNode): Hash {
    const { chain } = this.#options;
    const there = this.#prepared((at) => at === round).flatMap(({ hash }) => {
      const node = chain.node(hash);
      const isFit = node !== undefined && hash !== this.#final.hash && this.#follows(hash);
      return isFit && this.#has(node, this.#certified.hash) ? node : [];
    });
    let choice = own;
    let most = 0;
    for (const node of there) {
      const many = there.filter(({ hash }) => hash === node.hash).length;
      if (many > most || (many === most && chain.contains(node, choice))) [choice, most] = [node, many];
    }
    return choice.hash;
  }

  #isQuorum(votes: readonly Vote[]): boolean {
    const there = new Set(votes.map(({ member }) => member));
    return this.#options.lists.some((list) => list.filter((name) => there.has(name)).length >= quorumOf(list.length));
  }

  #prepared(isWanted: (round: number) => boolean): V[] {
    return [...this.#last.values()].filter(({ kind, round }) => kind === 'prepare' && isWanted(round));
  }

  #own(kind: Vote['kind']): V | undefined {
    return this.#last.get(`${kind} ${this.#options.self}`);
  }

  #vote(kind: Vote['kind'], round: number, hash: Hash): Vote | undefined {
    const { lists, self } = this.#options;
    if (self === undefined || !lists[0]!.includes(self)) return undefined;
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

  /** True, too, where the node lacks its final block. */
  #isFinal(hash: Hash): boolean {
    const final = this.#options.chain.node(this.#final.hash);
    return final === undefined || this.#has(final, hash);
  }

  /** False where the node lacks `ancestor`. */
  #has(block: BlockNode, ancestor: Hash): boolean {
    const node = this.#options.chain.node(ancestor);
    return node !== undefined && this.#options.chain.contains(block, node);
  }

  #note(vote: V): boolean {
    const { kind, member, round } = vote;
    this.compare(vote, this.#last.values());
    if (round <= (this.#last.get(`${kind} ${member}`)?.round ?? 0)) return false;
    this.#last.set(`${kind} ${member}`, vote);
    return true;
  }

  /** Makes a certificate of the votes that say the same as this one, if they are a quorum and that is news. */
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
      if (round >= (this.#missing?.round ?? 0)) this.#missing = found;
    } else if (!this.#has(node, this.#final.hash)) this.contradiction ??= found;
    else {
      if (round > this.#certified.round) this.#certified = found;
      if (kind === 'commit') this.#final = found;
      // The members may have left that block behind. Then no peer ever sends it.
      if (this.#missing?.votes[0]?.kind === 'prepare' && this.#missing.round < round) this.#missing = undefined;
    }
  }
}
