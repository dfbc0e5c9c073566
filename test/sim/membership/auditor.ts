import { verifyTlogProof } from '../../../src/client/proofs/verify.js';
import { quorumOf } from '../../../src/log/consensus/membership/finality.js';
import { writeExport } from '../../../src/log/consensus/membership/export.js';
import { everyoneIn, hasKey, stolenIn, type ListVersions } from '../../../src/log/consensus/membership/version.js';
import { ProofError } from '../../../src/consensus/proofs/proof-error.js';
import { readTlogProof } from '../../../src/log/consensus/proofs/log/tlog-proof.js';
import { HttpProblem } from '../../../src/node/base/common/http/http-problem.js';
import { Cosigners } from '../../../src/log/node/members/log/cosigners.js';
import { LogQueries } from '../../../src/log/node/members/log/log-queries.js';
import type { Companies } from './companies.js';

interface Served {
  readonly proof: string;
  readonly node: string;
  /** Id of the list version that was in force on the node. */
  readonly versionId: string;
}

/** Collects proofs from the nodes during a run, and verifies them with every later export. */
export class Auditor {
  /** One proof for each checkpoint and set of signatures. */
  readonly #served = new Map<string, Served>();

  constructor(private readonly companies: Companies) {}

  /** Requests proofs of the newest entry and of a random entry from each honest node. */
  collect(): void {
    const { alive, dice, faulty, net } = this.companies;
    const ids = [...net.acknowledged.keys()];
    if (ids.length === 0) return;
    for (const name of alive.filter((one) => !faulty.has(one))) {
      for (const id of [ids.at(-1)!, dice.pick(ids)]) this.fetch(name, id);
    }
  }

  /** Records the node's proof of the entry. Returns false if the node has none. */
  fetch(node: string, id: string): boolean {
    const { app, chain } = this.companies.net.node(node);
    const found = chain.entries.find(id);
    if (found === undefined) return false;
    try {
      const proof = app.get(LogQueries).prover()(found);
      const note = proof.slice(proof.indexOf('\n\n'));
      const versionId = this.companies.membershipOf(node).version.id;
      if (!this.#served.has(note)) this.#served.set(note, { proof, node, versionId });
      return true;
    } catch (error) {
      if (error instanceof HttpProblem) return false;
      throw error;
    }
  }

  /**
   * Discards proofs from all other versions, because a recovery voids the proofs of a version that no survivor knew.
   */
  keepOnly(versionIds: ReadonlySet<string>): void {
    for (const [note, { versionId }] of this.#served) if (!versionIds.has(versionId)) this.#served.delete(note);
  }

  /**
   * Verifies the collected proofs against the export of each series of versions.
   * @param last the versions at the end of the run. Its export must also verify the proofs of abandoned versions.
   */
  verifyAll(series: Iterable<ListVersions>, last: ListVersions): void {
    const { net } = this.companies;
    net.count('proofs', this.#served.size);
    for (const versions of series) {
      const file = writeExport(versions);
      const isLast = versions.at(-1)!.id === last.at(-1)!.id;
      for (const { proof, node, versionId } of this.#served.values()) {
        if (!isLast && !versions.some(({ id }) => id === versionId)) continue;
        try {
          net.count(`proof checks: ${verifyTlogProof(proof, file, { allowWeak: true }).grade}`);
        } catch (error) {
          if (!(error instanceof ProofError)) throw error;
          if (needsStolenKey(proof, versions)) net.count('proof checks: void by a stolen key');
          else net.violations.push(`a proof of ${node} fails with export ${versions.length - 1}: ${error.message}`);
        }
      }
    }
  }
}

function needsStolenKey(proof: string, versions: ListVersions): boolean {
  const { signatures, text } = readTlogProof(proof).checkpoint;
  const cosigners = new Cosigners(everyoneIn(versions));
  const signers = signatures.flatMap((signature) => cosigners.check(signature, text) ?? []);
  const others = signers.filter(({ key }) => !stolenIn(versions).includes(key));
  const lists = versions.slice(1).flatMap(({ members, past }) => [members, ...past]);
  const hasQuorum = lists.some((list) => list.filter(({ key }) => hasKey(others, key)).length >= quorumOf(list.length));
  return others.length < signers.length && !hasQuorum;
}
