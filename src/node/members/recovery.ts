import { quorumOf } from '../../consensus/finality.js';
import type { Voters } from './voters.js';

/** Why the vote record may lack votes of this member. A new key may have replaced one that has voted. */
export type RecordGap = 'new' | 'missing or old';

export type RecoveryState =
  /** The record is complete, or this node has no member. */
  | { readonly name: 'complete' }
  /** The record looks complete. One response from another member can still reveal that it is an old copy. */
  | { readonly name: 'confirming' }
  /** The member may have cast votes that the record lacks. Other members have to supply them. */
  | { readonly name: 'recovering'; readonly gap: RecordGap };

/** Decides when a member knows all its earlier votes. Until then a new vote could contradict one of them. */
export class Recovery {
  #state: RecoveryState = { name: 'complete' };
  /** Members that have sent their votes since this node started. */
  readonly #responded = new Set<string>();

  constructor(private readonly voters: Voters) {}

  get isComplete(): boolean {
    return this.#state.name === 'complete';
  }

  /** Does the record lack votes, as far as this node knows? */
  get hasGap(): boolean {
    return this.#state.name === 'recovering';
  }

  /** Why `member` does not vote, and what it waits for. */
  problemOf(member: string): string | undefined {
    if (this.#state.name !== 'recovering') return undefined;
    const what = `${member} does not vote: the record of its votes is ${this.#state.gap}`;
    const others = this.voters.names.length - 1;
    const advice = 'move members.folder away, then give the line of `minichain member key` to `minichain member add`';
    if (others === 0) return `${what}, and no other member knows them. It needs a new key: ${advice}`;
    return `${what}. It votes once ${this.#responsesNeeded} of the ${others} others have answered`;
  }

  /** Sets the state in which a member starts. */
  start(gap: RecordGap | undefined): void {
    const isAlone = this.voters.names.length === 1;
    if (gap === 'missing or old' || (gap === 'new' && !isAlone)) this.#state = { name: 'recovering', gap };
    else if (!isAlone) this.#state = { name: 'confirming' };
  }

  /** A peer has sent a vote of this member that the record lacks. */
  noteUnknownVote(): void {
    this.#state = { name: 'recovering', gap: 'missing or old' };
  }

  noteResponse(member: string): void {
    if (!this.isComplete) this.#responded.add(member);
  }

  /**
   * Moves to `complete` if enough members have responded.
   * @param lacksBlocks without the blocks that the others certified, the member would ignore its own commits.
   * @returns the state that it left; undefined if the state did not change.
   */
  tryToComplete(lacksBlocks: boolean): RecoveryState | undefined {
    if (this.isComplete || this.#responded.size < this.#responsesNeeded) return undefined;
    if (this.hasGap && lacksBlocks) return undefined;
    const left = this.#state;
    this.#state = { name: 'complete' };
    return left;
  }

  /** While recovering: enough that one of them is in every quorum, and therefore knows this member's last commit. */
  get #responsesNeeded(): number {
    const members = this.voters.names.length;
    return this.hasGap ? members - quorumOf(members) + 1 : 1;
  }
}
