import type { Finality, Vote, VoteRecord } from '../../src/log/consensus/membership/finality.js';
import { Ballots, type Ballot, type BallotSet } from './ballots.js';
import { GENESIS, type Chain } from './blocks.js';
import { Interner, type Interned } from './memo.js';
import type { Rules } from './rules.js';
import type { Scenario } from './scenario.js';

export type Kind = Vote['kind'];
export type ByKind<T> = Readonly<Record<Kind, T>>;
export const KINDS = ['prepare', 'commit'] as const;

/** Honest members are interchangeable, so the one that takes a step always has this name. */
export const SELF = 'self';

interface RecordFields {
  readonly prepare?: Ballot | undefined;
  readonly commit?: Ballot | undefined;
  readonly certified?: Ballot | undefined;
  readonly forgotten: number;
  /** Whether the member has lost its record, and has not rebuilt it yet. */
  readonly isLost?: boolean;
}

/** A vote record without its final block, which a member can learn again in any step. */
export type SavedRecord = Interned<RecordFields>;

/** The certificates that can reach a member. */
export interface Certificates {
  readonly all: ByKind<BallotSet>;
  /** Those that need no vote of the member itself. */
  readonly ofOthers: ByKind<BallotSet>;
}

export function keyOfCertificates({ all, ofOthers }: Certificates): string {
  return `${all.prepare},${all.commit},${ofOthers.prepare},${ofOthers.commit}`;
}

export function voteOf(member: string, kind: Kind, { round, hash }: Ballot): Vote {
  return { member, kind, round, hash, source: kind === 'commit' ? round : 0 };
}

/** Translates between the compact states of a search and the objects of the code under test. */
export class Model {
  readonly ballots: Ballots;
  readonly faulty: number;
  readonly quorum: number;
  readonly others: readonly string[];
  readonly names: readonly string[];
  readonly records = new Interner<RecordFields>(({ prepare, commit, certified, forgotten, isLost = false }) =>
    [prepare?.id, commit?.id, certified?.id, forgotten, isLost].join(),
  );
  readonly emptyRecord = this.records.of({ forgotten: 0 });
  readonly lostRecord = this.records.of({ forgotten: 0, isLost: true });

  constructor(
    readonly rules: Rules,
    readonly scenario: Scenario,
  ) {
    this.ballots = new Ballots(scenario.rounds);
    this.faulty = scenario.faulty ?? 0;
    this.quorum = rules.quorumOf(scenario.members);
    this.others = Array.from({ length: scenario.members - 1 }, (_, index) => `other-${index}`);
    this.names = [SELF, ...this.others];
  }

  /** @param certifiedBy the votes of the record's certificate, which matter only if the member passes them on. */
  start(self: string, saved: SavedRecord, chain: Chain, certifiedBy: readonly Vote[] = []): Finality<Vote> {
    const genesis = { round: 0, hash: GENESIS, votes: [] };
    const record: VoteRecord<Vote> = {
      own: KINDS.flatMap((kind) => (saved[kind] === undefined ? [] : voteOf(self, kind, saved[kind]))),
      certified: saved.certified === undefined ? genesis : { ...saved.certified, votes: certifiedBy },
      final: genesis,
      forgotten: saved.forgotten,
    };
    return new this.rules.Finality({ lists: [this.names], self, chain, genesis: GENESIS, record });
  }

  save({ own, certified, forgotten }: VoteRecord<Vote>): SavedRecord {
    const [prepare, commit] = KINDS.map((kind) => {
      const vote = own.find((each) => each.kind === kind);
      return vote && this.ballots.find(vote);
    });
    return this.records.of({ prepare, commit, certified: this.ballots.find(certified), forgotten });
  }

  certificate(kind: Kind, ballot: Ballot, isOfOthers: boolean): Vote[] {
    return (isOfOthers ? this.others : this.names).slice(0, this.quorum).map((name) => voteOf(name, kind, ballot));
  }

  mirror(record: SavedRecord): SavedRecord {
    const [prepare, commit, certified] = [record.prepare, record.commit, record.certified].map((ballot) =>
      this.ballots.mirror(ballot),
    );
    return this.records.of({ ...record, prepare, commit, certified });
  }
}
