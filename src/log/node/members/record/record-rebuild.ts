import { list } from '../../../../common/text/words.js';
import { quorumOf } from '../../../consensus/membership/finality.js';

/**
 * The reason why the vote record may lack votes of this member. Even the record of a new key may lack votes, because
 * the member may have voted with an earlier key.
 */
export type RecordGap = 'new' | 'missing or old';

export type RebuildState =
  /** The record is complete, or this node has no member. */
  | { readonly name: 'complete' }
  /**
   * The record looks complete, but the member waits for one response from another member, which could reveal that the
   * record is an old copy.
   */
  | { readonly name: 'confirming' }
  /** The member may have cast votes that the record lacks. Other members have to supply them. */
  | { readonly name: 'rebuilding'; readonly gap: RecordGap };

/** What the node has learnt from the other members' votes. */
export interface KnownVotes {
  /** Whether it lacks a certified block. Without that block, the member would ignore its own earlier commit. */
  readonly lacksBlocks: boolean;
  readonly certifiedRound: number;
  /** The highest round in which another member has prepared. */
  readonly othersRound: number;
}

/** Decides when a member knows enough of its earlier votes. Until then a new vote could contradict one of them. */
export class RecordRebuild {
  #state: RebuildState;
  #waitsFor: 'responses' | 'blocks' | 'certificate' = 'responses';
  /** Members that have sent their votes of this version since this node started. */
  readonly #responded = new Set<string>();
  /** Those of them that had not lost votes themselves when they last responded. */
  readonly #reliable = new Set<string>();
  /** The others' round when enough of them had responded. A busy network always has a newer round open. */
  #lastRoundOfLoss: number | undefined;

  /** @param member undefined if this node's key is not in the list. */
  constructor(
    private readonly voters: { readonly names: readonly string[] },
    private readonly member: string | undefined,
    state: RebuildState,
  ) {
    this.#state = state;
  }

  get state(): RebuildState {
    return this.#state;
  }

  get isComplete(): boolean {
    return this.#state.name === 'complete';
  }

  /** Whether the record is known or assumed to lack votes. */
  get hasGap(): boolean {
    return this.#state.name === 'rebuilding';
  }

  /** Whether this key may have cast votes that the record lacks. A new key has cast none. */
  get hasLostVotes(): boolean {
    return this.#state.name === 'rebuilding' && this.#state.gap === 'missing or old';
  }

  /** Whether the member waits for the others to certify a block, which they do only if there is a new block. */
  get awaitsCertificate(): boolean {
    return this.hasGap && this.#waitsFor === 'certificate';
  }

  /** Why the member does not vote, and what it waits for. */
  get problem(): string | undefined {
    if (this.#state.name !== 'rebuilding' || this.member === undefined) return undefined;
    const what = `${this.member} does not vote: its vote record is ${this.#state.gap}`;
    if (this.#others.length === 0)
      return `${what}, and no other member knows its votes: run \`minichain member recover\``;
    return `${what}. It waits ${this.#awaited}${this.hasLostVotes ? ' (see docs/log/recovery.md)' : ''}`;
  }

  /** Records that a peer sent a vote by this member that the record lacks. */
  noteUnknownVote(): void {
    this.#state = { name: 'rebuilding', gap: 'missing or old' };
    this.#lastRoundOfLoss = undefined;
  }

  /** @param hasLostVotes whether the responding member is itself rebuilding a lost record. */
  noteResponse(member: string, hasLostVotes: boolean): void {
    if (this.isComplete) return;
    this.#responded.add(member);
    if (hasLostVotes) this.#reliable.delete(member);
    else this.#reliable.add(member);
  }

  /**
   * Moves to `complete` if the member has nothing more to wait for.
   * @returns the previous state, or undefined if the state did not change.
   */
  tryToComplete({ lacksBlocks, certifiedRound, othersRound }: KnownVotes): RebuildState | undefined {
    if (this.isComplete) return undefined;
    if (!this.#hasEnoughResponses) {
      this.#waitsFor = 'responses';
      return undefined;
    }
    this.#lastRoundOfLoss ??= othersRound;
    const hasOpenRound = certifiedRound < this.#lastRoundOfLoss;
    if (this.hasGap && lacksBlocks) this.#waitsFor = 'blocks';
    else if (hasOpenRound && this.#mustSitOutOpenRound) this.#waitsFor = 'certificate';
    else {
      const left = this.#state;
      this.#state = { name: 'complete' };
      return left;
    }
    return undefined;
  }

  get #others(): string[] {
    return this.voters.names.filter((name) => name !== this.member);
  }

  /** Every quorum contains one of this many members, so one of them knows each block that may be final. */
  get #reliableNeeded(): number {
    const members = this.voters.names.length;
    return members - quorumOf(members) + 1;
  }

  get #hasEnoughResponses(): boolean {
    if (this.#others.length === 0) return !this.hasLostVotes;
    if (!this.hasGap) return this.#responded.size > 0;
    // Once everybody has responded, nobody is left who could know more.
    return this.#reliable.size >= this.#reliableNeeded || this.#others.every((name) => this.#responded.has(name));
  }

  /**
   * In an open round, the member may have committed to a certificate that nobody else has seen yet. Among three
   * members, that late commit and one more would make its block final. The other two are a quorum, so the member lets
   * them close the round. Larger networks tolerate one such commit, and smaller ones have no quorum without the member.
   */
  get #mustSitOutOpenRound(): boolean {
    return this.hasLostVotes && this.voters.names.length === 3 && this.#reliable.size === 2;
  }

  get #awaited(): string {
    if (this.#waitsFor === 'blocks') return 'for the blocks that the members have voted for';
    if (this.#waitsFor === 'certificate') return `for ${list(this.#others)} to agree on a block`;
    const silent = this.#others.filter((name) => !this.#responded.has(name));
    const count = this.#reliableNeeded - this.#reliable.size;
    const awaited = `for ${count < silent.length ? `${count} of ` : ''}${list(silent)} to respond`;
    const lost = [...this.#responded].filter((name) => !this.#reliable.has(name)).sort();
    return lost.length === 0 ? awaited : `${awaited}, because ${list(lost)} lost votes too`;
  }
}
