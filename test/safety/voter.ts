import type { Turn as Options, Vote } from '../../src/log/consensus/membership/finality.js';
import { has, NO_BALLOTS, setOf, union, type Ballot, type BallotSet } from './ballots.js';
import { Chain, extendsBlock, fullChain, partialAndFullChains, type Block } from './blocks.js';
import { ascending, combinations, Interner, Memo, type Interned } from './memo.js';
import {
  keyOfCertificates,
  KINDS,
  SELF,
  voteOf,
  type ByKind,
  type Certificates,
  type Model,
  type SavedRecord,
} from './model.js';

interface TurnFields {
  readonly record: SavedRecord;
  readonly cast: ByKind<BallotSet>;
  /** Whether the member prepared a block that does not extend its own commit, without a certificate that frees it. */
  readonly leavesCommit: boolean;
}

/** The result of one step of a member that has its record. */
export type Turn = Interned<TurnFields>;

/** The messages that can reach a member. */
export interface Inbox {
  readonly certificates: Certificates;
  /** The member's own votes, which are news to it after a loss. */
  readonly own: ByKind<BallotSet>;
  /** The prepares of each other honest member. */
  readonly prepares: readonly BallotSet[];
}

/** Runs `Finality` to find everything that an honest member may do next. */
export class Voter {
  readonly #model: Model;
  readonly #tips: readonly Block[];
  readonly #turns = new Interner<TurnFields>(({ record, cast, leavesCommit }) =>
    [record.id, cast.prepare, cast.commit, leavesCommit].join(),
  );
  readonly #afterMessages = new Memo<SavedRecord[]>();
  readonly #afterMessage = new Memo<SavedRecord[]>();
  readonly #afterAnyPrepares = new Memo<Turn[]>();
  readonly #afterPrepares = new Memo<Turn[]>();

  constructor(model: Model) {
    this.#model = model;
    this.#tips = [...new Set(model.scenario.rounds.flat())];
  }

  turns(record: SavedRecord, inbox: Inbox): Set<Turn> {
    const turns = new Set<Turn>();
    const prepares = inbox.prepares.toSorted(ascending);
    const preparesKey = prepares.join();
    for (const learnt of this.#learn(record, inbox)) {
      const key = `${learnt.id} ${preparesKey}`;
      for (const turn of this.#afterAnyPrepares.get(key, () => this.#voteAfterAny(learnt, prepares))) turns.add(turn);
    }
    return turns;
  }

  /** Returns the records that result from any sequence of certificates and own votes. */
  #learn(start: SavedRecord, { certificates, own }: Inbox): SavedRecord[] {
    const model = this.#model;
    const key = `${start.id} ${own.prepare} ${own.commit} ${keyOfCertificates(certificates)}`;
    return this.#afterMessages.get(key, () => {
      const messages = KINDS.flatMap((kind) => [
        ...model.ballots.list(certificates.all[kind]).map((ballot) => {
          const isOfOthers = has(certificates.ofOthers[kind], ballot);
          const votes = (): Vote[] => model.certificate(kind, ballot, isOfOthers);
          return { name: `${kind} ${ballot.id} ${isOfOthers}`, votes };
        }),
        ...model.ballots.list(own[kind]).map((ballot) => ({
          name: `own ${kind} ${ballot.id}`,
          votes: (): Vote[] => [voteOf(SELF, kind, ballot)],
        })),
      ]);
      // The loop also visits the records that it adds.
      const records = new Set([start]);
      for (const record of records) {
        for (const { name, votes } of messages) {
          const results = this.#afterMessage.get(`${record.id} ${name}`, () => this.#receive(record, votes()));
          for (const result of results) records.add(result);
        }
      }
      return [...records];
    });
  }

  /** Delivers the votes before or after their block. */
  #receive(record: SavedRecord, votes: readonly Vote[]): SavedRecord[] {
    return partialAndFullChains().flatMap((chain) => {
      const finality = this.#model.start(SELF, record, chain);
      if (finality.addVotes(votes).some(({ member }) => member === SELF)) finality.assumeLostVotes();
      chain.storeAllBlocks();
      finality.onBlocks();
      if (finality.contradiction !== undefined) return [];
      return this.#model.save(finality.record);
    });
  }

  /** Lets the member vote after any one prepare, or none, from each other member. */
  #voteAfterAny(record: SavedRecord, ofHonest: readonly BallotSet[]): Turn[] {
    const { ballots, faulty, scenario } = this.#model;
    const sent = [...ofHonest, ...Array.from({ length: faulty }, () => ballots.all)];
    const turns = combinations(sent.map((set) => [undefined, ...ballots.list(set)])).flatMap((picks) => {
      const seen = picks.filter((ballot) => ballot !== undefined).sort((one, other) => one.id - other.id);
      return this.#afterPrepares.get(`${record.id} ${seen.map(({ id }) => id).join()}`, () => this.#vote(record, seen));
    });
    // A step without a vote can be postponed until the next vote, unless the messages may be gone by then.
    if (scenario.dropsLateVotes) {
      turns.push(this.#turns.of({ record, cast: { prepare: NO_BALLOTS, commit: NO_BALLOTS }, leavesCommit: false }));
    }
    return [...new Set(turns)];
  }

  /** Lets the member vote with any tip, before or after a timeout, with the proposer rule on or off. */
  #vote(record: SavedRecord, seen: readonly Ballot[]): Turn[] {
    const model = this.#model;
    const prepares = model.others.flatMap((name, at) => (seen[at] ? voteOf(name, 'prepare', seen[at]) : []));
    const probe = model.start(SELF, record, fullChain());
    probe.addVotes(prepares);
    // The blocks of another branch matter only if these prepares certify one of them.
    const certifies = probe.certified.round !== (record.certified?.round ?? 0);
    const stores = certifies ? (['all blocks', 'own branch'] as const) : (['all blocks'] as const);
    const chains = stores.flatMap((stored) => this.#tips.map((tip) => new Chain(tip, stored)));
    return chains.flatMap((chain) => {
      const cast = (options: Options): Turn | [] => this.#cast(record, chain, prepares, options) ?? [];
      return [cast({ isOverdue: false }), cast({ isOverdue: true }), ...this.#withAnyChoice(cast)].flat();
    });
  }

  /**
   * Lets the proposer rule choose any block, or wait. It chooses once, because a second prepare can be a step of its own.
   * The round has always timed out, because a timeout only permits a prepare, and waiting is among the choices.
   */
  #withAnyChoice(cast: (options: Options) => Turn | []): (Turn | [])[] {
    let isAsked = false;
    const waiting = cast({ isOverdue: true, choose: () => void (isAsked = true) });
    const choices = (isAsked ? this.#tips : []).map((block) => [block]);
    return [waiting, ...choices.map((choice) => cast({ isOverdue: true, choose: () => choice.pop() }))];
  }

  /** Returns undefined if the member casts no vote, or one that the scenario does not allow. */
  #cast(record: SavedRecord, chain: Chain, prepares: readonly Vote[], options: Options): Turn | undefined {
    const model = this.#model;
    const finality = model.start(SELF, record, chain);
    finality.addVotes(prepares);
    if (finality.contradiction !== undefined) return undefined;
    const { commit } = record;
    const lock = commit !== undefined && commit.round > finality.certified.round ? commit.hash : undefined;
    const votes = finality.next((vote) => vote, options);
    if (votes.length === 0) return undefined;
    const cast = { prepare: NO_BALLOTS, commit: NO_BALLOTS };
    let leavesCommit = false;
    for (const vote of votes) {
      const ballot = model.ballots.find(vote);
      if (ballot === undefined) return undefined;
      cast[vote.kind] = union(cast[vote.kind], setOf(ballot));
      leavesCommit ||= vote.kind === 'prepare' && lock !== undefined && !extendsBlock(ballot.hash, lock);
    }
    return this.#turns.of({ record: model.save(finality.record), cast, leavesCommit });
  }
}
