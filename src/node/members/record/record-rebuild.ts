import { quorumOf } from '../../../consensus/finality.js';
import type { Voters } from '../voting/voters.js';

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

/** Decides when a member knows all its earlier votes. Until then a new vote could contradict one of them. */
export class RecordRebuild {
  #state: RebuildState;
  /** Members that have sent their votes of this version since this node started. */
  readonly #responded = new Set<string>();

  /** @param member undefined if this node's key is not in the list. */
  constructor(
    private readonly voters: Voters,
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

  /** Why the member does not vote, and what it waits for. */
  get problem(): string | undefined {
    if (this.#state.name !== 'rebuilding' || this.member === undefined) return undefined;
    const what = `${this.member} does not vote: its vote record is ${this.#state.gap}`;
    const others = this.voters.names.length - 1;
    if (others === 0) return `${what}, and no other member knows them: run \`minichain member recover\``;
    return `${what}. It votes once ${this.#responsesNeeded} of the ${others} others have responded`;
  }

  /** Records that a peer sent a vote by this member that the record lacks. */
  noteUnknownVote(): void {
    this.#state = { name: 'rebuilding', gap: 'missing or old' };
  }

  noteResponse(member: string): void {
    if (!this.isComplete) this.#responded.add(member);
  }

  /**
   * Moves to `complete` if enough members have responded.
   * @param lacksBlocks whether this node lacks blocks that the other members have certified. Without those blocks, the
   * member would ignore its own earlier commits.
   * @returns the previous state, or undefined if the state did not change.
   */
  tryToComplete(lacksBlocks: boolean): RebuildState | undefined {
    if (this.isComplete || this.#responded.size < this.#responsesNeeded) return undefined;
    if (this.hasGap && lacksBlocks) return undefined;
    const left = this.#state;
    this.#state = { name: 'complete' };
    return left;
  }

  /**
   * The number of responses required before this member may vote. While the record has a gap, every possible quorum must include
   * at least one responder, so that some responder knows this member's last commit.
   */
  get #responsesNeeded(): number {
    const members = this.voters.names.length;
    const isAlone = members === 1 && this.member !== undefined;
    const mayHaveVoted = this.#state.name === 'rebuilding' && this.#state.gap === 'missing or old';
    if (isAlone && !mayHaveVoted) return 0;
    return this.hasGap ? members - quorumOf(members) + 1 : 1;
  }
}
