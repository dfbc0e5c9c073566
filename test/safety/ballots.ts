import { MIRRORED, type Block } from './blocks.js';
import { Memo } from './memo.js';
import type { Scenario } from './scenario.js';

/** What a vote is for: one block in one round. */
export interface Ballot {
  readonly id: number;
  readonly round: number;
  readonly hash: Block;
}

/** A set of ballots with one bit for each id, which makes it cheap to compare and to use as a key. */
export type BallotSet = number;

export const NO_BALLOTS: BallotSet = 0;
const MAX_BALLOTS = 30;

export const setOf = (ballot: Ballot | undefined): BallotSet => (ballot === undefined ? NO_BALLOTS : 1 << ballot.id);
export const union = (one: BallotSet, other: BallotSet): BallotSet => one | other;
export const intersection = (one: BallotSet, other: BallotSet): BallotSet => one & other;
export const overlaps = (one: BallotSet, other: BallotSet): boolean => intersection(one, other) !== NO_BALLOTS;
export const has = (set: BallotSet, ballot: Ballot): boolean => overlaps(set, setOf(ballot));

/** The ballots that a scenario allows. */
export class Ballots {
  readonly all: BallotSet;
  /** Whether swapping `left` and `right` gives the same scenario. */
  readonly isSymmetric: boolean;
  readonly #ballots: readonly Ballot[];
  readonly #lists = new Memo<readonly Ballot[]>();

  constructor(rounds: Scenario['rounds']) {
    this.#ballots = rounds
      .flatMap((blocks, index) => blocks.map((hash) => ({ round: index + 1, hash })))
      .map((ballot, id) => ({ ...ballot, id }));
    if (this.#ballots.length > MAX_BALLOTS) throw new Error(`a scenario may allow at most ${MAX_BALLOTS} ballots`);
    this.all = this.where(() => true);
    this.isSymmetric = this.#ballots.every((ballot) => this.mirror(ballot) !== undefined);
  }

  find(wanted: { round: number; hash: string }): Ballot | undefined {
    return this.#ballots.find(({ round, hash }) => round === wanted.round && hash === wanted.hash);
  }

  where(isWanted: (ballot: Ballot) => boolean): BallotSet {
    return this.#ballots.filter(isWanted).map(setOf).reduce(union, NO_BALLOTS);
  }

  list(set: BallotSet): readonly Ballot[] {
    return this.#lists.get(set, () => this.#ballots.filter((ballot) => has(set, ballot)));
  }

  /** Returns the ballots that are in at least `count` of the sets. */
  sharedBy(sets: readonly BallotSet[], count: number, start = 0): BallotSet {
    if (count <= 0) return this.all;
    const first = sets[start];
    if (first === undefined || sets.length - start < count) return NO_BALLOTS;
    const withFirst = intersection(first, this.sharedBy(sets, count - 1, start + 1));
    return union(withFirst, this.sharedBy(sets, count, start + 1));
  }

  mirror(ballot: Ballot | undefined): Ballot | undefined {
    return ballot && this.find({ round: ballot.round, hash: MIRRORED[ballot.hash] });
  }

  mirrorSet(set: BallotSet): BallotSet {
    return this.list(set).reduce((mirrored, ballot) => union(mirrored, setOf(this.mirror(ballot))), NO_BALLOTS);
  }
}
