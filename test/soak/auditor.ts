import assert from 'node:assert/strict';
import { MinichainError, verifyHistoryProof, verifyTlogProof, type MinichainClient } from '../../src/client/client.js';
import { ENTRIES_PER_KEY } from '../bench/growth/append-blocks.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { keyOf, type ProvenHistory, type Sent } from './recording.js';

const PROOF_MS = 20_000;
/** Generated blocks start below this height. */
const FOUNDING_BLOCKS = 500;
/** What a node that lacks a quorum or an approved key may respond, besides transient errors. */
const NOT_YET = new Set(['not-proven', 'block-unsigned', 'not-a-member']);

type Age = 'old' | 'new';

/** Fetches proofs of generated entries and of the senders' records, and verifies them offline. */
export class Auditor {
  readonly proofs = { 'old entries': 0, 'new entries': 0, 'old histories': 0, 'new histories': 0 };
  readonly histories: ProvenHistory[] = [];
  /** The requests that got no proof, by error code. */
  readonly unanswered: Record<string, number> = {};
  readonly #checks: ((list: string) => void)[] = [];

  constructor(
    private readonly blocks: number,
    private readonly sent: readonly Sent[],
    private readonly random: SeededRandom,
  ) {}

  async auditDuringFaults(client: MinichainClient): Promise<void> {
    try {
      await this.audit(client, this.random.pick(['old', 'new']));
    } catch (error) {
      if (!(error instanceof MinichainError) || error.status === 500) throw error;
      if (!error.isTransient && !NOT_YET.has(error.code)) throw error;
      this.unanswered[error.code] = (this.unanswered[error.code] ?? 0) + 1;
    }
  }

  async audit(client: MinichainClient, age: Age): Promise<void> {
    const key = age === 'old' ? this.#oldKey() : this.#newKey();
    const history = await client.proveHistory({ key }, { timeoutMs: PROOF_MS });
    const { entries, before } = await this.#verify(client, (list) => verifyHistoryProof(history, list));
    if (age === 'old') assert.equal(entries.length, ENTRIES_PER_KEY, `the history of ${key} is incomplete`);
    else this.histories.push({ key, before, ids: entries.map(({ id }) => id) });
    this.proofs[`${age} histories`]++;

    for (const { id, data } of entries.slice(-3)) {
      const proof = await client.tlogProof(id, { timeoutMs: PROOF_MS });
      const proven = await this.#verify(client, (list) => verifyTlogProof(proof, list));
      assert.deepEqual([proven.id, proven.entry.data], [id, data]);
      this.proofs[`${age} entries`]++;
    }
  }

  /** Verifies all proofs again, which must also succeed with a list that has changed since. */
  checkAll(list: string): void {
    for (const check of this.#checks) check(list);
  }

  async #verify<T extends { readonly grade: string }>(
    client: MinichainClient,
    verify: (list: string) => T,
  ): Promise<T> {
    const check = (list: string): T => {
      const proven = verify(list);
      assert.notEqual(proven.grade, 'weak', 'a proof is weak');
      return proven;
    };
    this.#checks.push(check);
    return check(await client.memberExport());
  }

  #oldKey(): string {
    const height = FOUNDING_BLOCKS + this.random.below(this.blocks - FOUNDING_BLOCKS - ENTRIES_PER_KEY);
    return `order/${Math.floor(height / ENTRIES_PER_KEY)}`;
  }

  #newKey(): string {
    const { sender, maxCopies } = this.random.pick(this.sent);
    return keyOf(sender, maxCopies.length);
  }
}
