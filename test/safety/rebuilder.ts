import type { Vote } from '../../src/log/consensus/membership/finality.js';
import { has } from './ballots.js';
import { fullChain, partialAndFullChains, type Chain } from './blocks.js';
import { byId, combinations, idsOf, Memo } from './memo.js';
import { keyOfCertificates, KINDS, SELF, type Certificates, type Model, type SavedRecord } from './model.js';

/** One way in which a rebuild can end. */
export interface Rebuilt {
  readonly record: SavedRecord;
  /** The records from which the other members responded. */
  readonly responses: readonly SavedRecord[];
}

interface Response {
  readonly member: string;
  readonly hasLostVotes: boolean;
  readonly view: readonly Vote[];
}

/** Runs `RecordRebuild` and `Finality`, connected as in `Voting`, to find every record that a rebuild can end with. */
export class Rebuilder {
  readonly #model: Model;
  readonly #afterOffers = new Memo<Rebuilt[]>();
  readonly #afterResponses = new Memo<Rebuilt[]>();

  constructor(model: Model) {
    this.#model = model;
  }

  /** @param offers for each other honest member, the records from which it may have responded. */
  results(offers: readonly (readonly SavedRecord[])[], certificates: Certificates): Rebuilt[] {
    const { emptyRecord, faulty, lostRecord } = this.#model;
    const certificatesKey = keyOfCertificates(certificates);
    return this.#afterOffers.get(`${offers.map(idsOf).sort().join(' ')} ${certificatesKey}`, () => {
      const lies = Array.from({ length: faulty }, () => [emptyRecord, lostRecord]);
      const results = combinations([...offers, ...lies].map((records) => [undefined, ...records])).flatMap((picks) => {
        const responses = picks.filter((record) => record !== undefined).sort(byId);
        const key = `${idsOf(responses)} ${certificatesKey}`;
        return this.#afterResponses.get(key, () => this.#afterAnyLateCertificate(responses, certificates));
      });
      return distinct(results);
    });
  }

  #afterAnyLateCertificate(records: readonly SavedRecord[], certificates: Certificates): Rebuilt[] {
    const model = this.#model;
    const responses = model.others.flatMap((name, at) =>
      records[at] === undefined ? [] : this.#respond(name, records[at], certificates),
    );
    const late = KINDS.flatMap((kind) =>
      model.ballots
        .list(certificates.all[kind])
        .map((ballot) => model.certificate(kind, ballot, has(certificates.ofOthers[kind], ballot))),
    );
    const rebuilt = [[], ...late].flatMap((votes) =>
      partialAndFullChains().flatMap((chain) => this.#rebuild(chain, votes, responses) ?? []),
    );
    return distinct(rebuilt.map((record) => ({ record, responses: records })));
  }

  #respond(member: string, record: SavedRecord, { ofOthers }: Certificates): Response {
    const model = this.#model;
    const { certified, isLost } = record;
    const certifiedBy = certified && model.certificate('prepare', certified, has(ofOthers.prepare, certified));
    const state = isLost ? ({ name: 'rebuilding', gap: 'missing or old' } as const) : ({ name: 'complete' } as const);
    const { hasLostVotes } = new model.rules.RecordRebuild(model, member, state);
    return { member, hasLostVotes, view: model.start(member, record, fullChain(), certifiedBy).view };
  }

  /** Returns undefined if the member keeps waiting, or stops because it has seen a conflict. */
  #rebuild(chain: Chain, late: readonly Vote[], responses: readonly Response[]): SavedRecord | undefined {
    const model = this.#model;
    const finality = model.start(SELF, model.emptyRecord, chain);
    const rebuild = new model.rules.RecordRebuild(model, SELF, { name: 'rebuilding', gap: 'missing or old' });
    const accept = (votes: readonly Vote[]): void => {
      if (finality.addVotes(votes).some(({ member }) => member === SELF)) rebuild.noteUnknownVote();
    };
    // Ending after only some of the responses is the same as getting only those, so one attempt at the end is enough.
    accept(late);
    for (const { member, hasLostVotes, view } of responses) {
      accept(view);
      rebuild.noteResponse(member, hasLostVotes);
    }
    const left = rebuild.tryToComplete({
      lacksBlocks: finality.missing !== undefined,
      certifiedRound: finality.certified.round,
      othersRound: finality.othersRound,
    });
    if (left === undefined || finality.contradiction !== undefined) return undefined;
    finality.assumeLostVotes();
    return model.save(finality.record);
  }
}

function distinct(results: readonly Rebuilt[]): Rebuilt[] {
  const byRecord = new Map<SavedRecord, Rebuilt>();
  for (const result of results) if (!byRecord.has(result.record)) byRecord.set(result.record, result);
  return [...byRecord.values()];
}
