import { NO_BALLOTS, setOf, union, type BallotSet } from './ballots.js';
import { Follower } from './follower.js';
import { ascending, Interner, Memo, type Interned } from './memo.js';
import type { ByKind, Certificates, Kind, Model, SavedRecord } from './model.js';
import { Rebuilder, type Rebuilt } from './rebuilder.js';
import { Voter, type Turn } from './voter.js';

interface MemberFields {
  readonly record: SavedRecord;
  /** The member's votes. Each can arrive anywhere, at any time and any number of times. */
  readonly sent: ByKind<BallotSet>;
  readonly hasLeftCommit: boolean;
  /** With slow responses: the number of the loss after which the member is rebuilding. */
  readonly loss: number | undefined;
  /** With slow responses: the member's record at the time of each loss whose rebuild has not ended. */
  readonly recordAtLoss: readonly (SavedRecord | undefined)[];
}

type Member = Interned<MemberFields>;

export interface State {
  /** The honest members. The faulty ones need no state, because they have signed everything. */
  readonly members: readonly Member[];
  readonly losses: number;
  /** The ballots that were final before some of their votes were dropped. */
  readonly finalEarlier: BallotSet;
}

export type Action =
  | { readonly name: 'vote'; readonly turn: Turn }
  | { readonly name: 'lose' }
  | { readonly name: 'rebuild'; readonly rebuilt: Rebuilt };

export interface Step {
  /** An index into `members`. */
  readonly member: number;
  readonly action: Action;
  readonly state: State;
}

const NOTHING_SENT = { prepare: NO_BALLOTS, commit: NO_BALLOTS };

/** The states of a whole network, and the steps between them. */
export class Network {
  readonly initial: State;
  readonly #model: Model;
  readonly #voter: Voter;
  readonly #rebuilder: Rebuilder;
  readonly #follower: Follower;
  readonly #members = new Interner<MemberFields>(({ record, sent, hasLeftCommit, loss, recordAtLoss }) =>
    [record.id, sent.prepare, sent.commit, hasLeftCommit, loss, ...recordAtLoss.map((early) => early?.id)].join(),
  );
  readonly #afterTurn = new Memo<Memo<Member>>();
  readonly #mirrored = new Memo<Member>();

  constructor(model: Model) {
    this.#model = model;
    this.#voter = new Voter(model);
    this.#rebuilder = new Rebuilder(model);
    this.#follower = new Follower(model);
    const member = this.#members.of({
      record: model.emptyRecord,
      sent: NOTHING_SENT,
      hasLeftCommit: false,
      loss: undefined,
      recordAtLoss: Array.from({ length: model.scenario.losses ?? 0 }, () => undefined),
    });
    const members = Array.from({ length: model.names.length - model.faulty }, () => member);
    this.initial = { members, losses: 0, finalEarlier: NO_BALLOTS };
  }

  /** Returns the ballots that some node may have taken as final. */
  finalIn({ members, finalEarlier }: State): BallotSet {
    return union(finalEarlier, this.#follower.finalAfter(members));
  }

  /** States get the same key if they differ only in the order of the members, or by swapping `left` and `right`. */
  keyOf({ members, losses, finalEarlier }: State): string {
    const { ballots } = this.#model;
    let numbers = [...members.map(({ id }) => id).sort(ascending), losses, finalEarlier];
    if (ballots.isSymmetric) {
      const ids = members.map((member) => this.#mirror(member).id).sort(ascending);
      numbers = smallerOf(numbers, [...ids, losses, ballots.mirrorSet(finalEarlier)]);
    }
    return numbers.join();
  }

  stepsFrom(state: State): Step[] {
    const { members, losses, finalEarlier } = state;
    const steps: Step[] = [];
    const all = this.#certifiedBy(members);
    for (const [at, member] of members.entries()) {
      const peers = members.toSpliced(at, 1);
      const certificates: Certificates = { all, ofOthers: this.#certifiedBy(peers) };
      if (member.record.isLost) {
        const offers = peers.map(({ record, recordAtLoss }) => {
          const early = member.loss === undefined ? undefined : recordAtLoss[member.loss];
          return early === undefined || early === record ? [record] : [early, record];
        });
        for (const rebuilt of this.#rebuilder.results(offers, certificates)) {
          const next = this.#afterRebuild(state, member, at, rebuilt.record);
          steps.push({ member: at, action: { name: 'rebuild', rebuilt }, state: next });
        }
        continue;
      }
      const inbox = { certificates, own: member.sent, prepares: peers.map(({ sent }) => sent.prepare) };
      for (const turn of this.#voter.turns(member.record, inbox)) {
        const next = { members: members.with(at, this.#take(member, turn)), losses, finalEarlier };
        steps.push({ member: at, action: { name: 'vote', turn }, state: next });
      }
      if (losses < (this.#model.scenario.losses ?? 0)) {
        steps.push({ member: at, action: { name: 'lose' }, state: this.#afterLoss(state, at) });
      }
    }
    return steps;
  }

  /** Returns the certificates that these members have stored, or can form with the faulty ones. */
  #certifiedBy(members: readonly Member[]): ByKind<BallotSet> {
    const { ballots, faulty, quorum, scenario } = this.#model;
    const formed = (kind: Kind): BallotSet => {
      const votes = members.map(({ sent }) => sent[kind]);
      return ballots.sharedBy(votes, quorum - faulty);
    };
    const stored = scenario.dropsLateVotes ? members.map(({ record }) => setOf(record.certified)) : [];
    return { prepare: stored.reduce(union, formed('prepare')), commit: formed('commit') };
  }

  #take(member: Member, { id, record, cast, leavesCommit }: Turn): Member {
    const known = this.#afterTurn.get(member.id, () => new Memo());
    return known.get(id, () => {
      const sent = {
        prepare: union(member.sent.prepare, cast.prepare),
        commit: union(member.sent.commit, cast.commit),
      };
      return this.#members.of({ ...member, record, sent, hasLeftCommit: member.hasLeftCommit || leavesCommit });
    });
  }

  #afterLoss(state: State, loser: number): State {
    const { lostRecord, scenario } = this.#model;
    const { dropsLateVotes, hasSlowResponses } = scenario;
    const loss = hasSlowResponses ? state.losses : undefined;
    const members = state.members.map((member, at) => {
      if (at === loser) {
        return this.#members.of({
          ...member,
          record: lostRecord,
          sent: dropsLateVotes ? NOTHING_SENT : member.sent,
          loss,
        });
      }
      if (loss === undefined) return member;
      return this.#members.of({ ...member, recordAtLoss: member.recordAtLoss.with(loss, member.record) });
    });
    return { members, losses: state.losses + 1, finalEarlier: dropsLateVotes ? this.finalIn(state) : NO_BALLOTS };
  }

  #afterRebuild(state: State, { loss }: Member, rebuilder: number, record: SavedRecord): State {
    const members = state.members.map((member, at) => {
      if (at === rebuilder) return this.#members.of({ ...member, record, loss: undefined });
      if (loss === undefined) return member;
      return this.#members.of({ ...member, recordAtLoss: member.recordAtLoss.with(loss, undefined) });
    });
    return { ...state, members };
  }

  #mirror(member: Member): Member {
    return this.#mirrored.get(member.id, () => {
      const model = this.#model;
      const { record, sent, recordAtLoss } = member;
      return this.#members.of({
        ...member,
        record: model.mirror(record),
        sent: { prepare: model.ballots.mirrorSet(sent.prepare), commit: model.ballots.mirrorSet(sent.commit) },
        recordAtLoss: recordAtLoss.map((early) => early && model.mirror(early)),
      });
    });
  }
}

/** Returns the list that comes first in lexicographic order. */
function smallerOf(one: number[], other: number[]): number[] {
  const at = one.findIndex((value, index) => value !== other[index]);
  return (one[at] ?? 0) <= (other[at] ?? 0) ? one : other;
}
