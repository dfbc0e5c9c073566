import { intersection, NO_BALLOTS, union, type BallotSet } from './ballots.js';
import { fullChain } from './blocks.js';
import { KINDS, voteOf, type ByKind, type Kind, type Model } from './model.js';

/** With `honest` votes of this kind, and those of the faulty members, a node takes any of `ballots` as final. */
interface Threshold {
  readonly kind: Kind;
  readonly honest: number;
  readonly ballots: BallotSet;
}

/** Asks `Finality` which blocks a node without a vote would take as final. The check assumes no rule of its own. */
export class Follower {
  readonly #model: Model;
  readonly #thresholds: Threshold[] = [];

  constructor(model: Model) {
    this.#model = model;
    for (const kind of KINDS) {
      for (let count = model.faulty; count <= model.names.length; count++) {
        const ballots = model.ballots.where((ballot) => {
          const finality = model.start('follower', model.emptyRecord, fullChain());
          finality.addVotes(model.names.slice(0, count).map((name) => voteOf(name, kind, ballot)));
          return finality.final.hash === ballot.hash;
        });
        if (ballots !== NO_BALLOTS) this.#thresholds.push({ kind, honest: count - model.faulty, ballots });
      }
    }
  }

  finalAfter(members: readonly { readonly sent: ByKind<BallotSet> }[]): BallotSet {
    let final = NO_BALLOTS;
    for (const { kind, honest, ballots } of this.#thresholds) {
      const votes = members.map(({ sent }) => sent[kind]);
      final = union(final, intersection(ballots, this.#model.ballots.sharedBy(votes, honest)));
    }
    return final;
  }
}
