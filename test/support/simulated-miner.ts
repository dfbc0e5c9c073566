import { encodeHeader } from '../../src/consensus/header.js';
import { targetBytes } from '../../src/playground/class/in-node/desk/work.js';
import type { Miner, SubmitResult, WorkDesk } from '../../src/playground/class/in-node/desk/work-desk.js';
import { createKernel, loadKernel } from '../../src/node/core/miner/kernel/kernel.js';

const kernel = createKernel(loadKernel());

/** A simulated miner that takes work from a WorkDesk and tries a fixed number of nonces per second. */
export class SimulatedMiner {
  readonly verdicts: SubmitResult[] = [];
  readonly miner: Miner;
  #work: string | undefined;
  #nonce = 0;

  /**
   * @param who a name to join with, or a miner that has already joined.
   * @param claimed the hash rate that the miner reports.
   */
  constructor(
    private readonly desk: WorkDesk,
    who: string | Miner,
    readonly hashesPerSecond: number,
    claimed?: number,
  ) {
    this.miner = typeof who === 'string' ? desk.join(who, claimed) : who;
  }

  get blocks(): number {
    return this.verdicts.filter(({ kind }) => kind === 'block').length;
  }

  /** Does `ms` milliseconds' worth of hashing, and returns the nonces that meet the share target. */
  search(ms: number): number[] {
    const work = this.desk.latest;
    if (work === undefined) return [];
    if (this.#work !== work.id) [this.#work, this.#nonce] = [work.id, 0];
    const { shareWork } = this.desk.goalsOf(this.miner, work);
    kernel.setJob(encodeHeader(this.desk.headerOf(this.miner, work)), targetBytes(shareWork));
    const found: number[] = [];
    const end = this.#nonce + Math.ceil((this.hashesPerSecond * ms) / 1000);
    while (this.#nonce < end) {
      const offset = kernel.scan(this.#nonce, end - this.#nonce);
      if (offset >= 0) found.push(this.#nonce + offset);
      this.#nonce = offset < 0 ? end : this.#nonce + offset + 1;
    }
    return found;
  }

  async submit(nonce: number, work = this.#work!): Promise<SubmitResult> {
    const verdict = await this.desk.submit(this.miner, { work, nonce });
    this.verdicts.push(verdict);
    return verdict;
  }

  /** Does `ms` milliseconds' worth of hashing, and submits the shares found. */
  mine(ms: number): void {
    for (const nonce of this.search(ms)) void this.submit(nonce);
  }
}
