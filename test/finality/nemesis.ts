import type { SeededRandom } from '../support/seeded-random.js';
import { waitFor } from '../support/wait.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import { TIMEOUT_MS } from './member.js';
import type { Workload } from './workload.js';

export interface Fault {
  readonly kind: string;
  /**
   * Causes the fault, waits until its effect is observed, and undoes the fault, even after an error.
   * @returns a description of the observed effect.
   */
  run(nemesis: Nemesis): Promise<string>;
}

/** Runs faults in a seeded order, and provides them with helpers for choosing victims and waiting. */
export class Nemesis {
  constructor(
    readonly cluster: Cluster,
    readonly workload: Workload,
    readonly random: SeededRandom,
    readonly recording: Recording,
  ) {}

  /** Runs each fault once per round. After the first round, half of the faults hit a cluster that is still recovering. */
  async run(faults: readonly Fault[], rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      for (const fault of this.shuffled(faults)) {
        if (round === 0 || this.random.below(2) === 0) await this.awaitFinality();
        this.recording.faults.push({ kind: fault.kind, effect: await fault.run(this) });
      }
    }
    await this.awaitFinality();
  }

  shuffled<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.random.below(rest.length), 1));
  }

  until(what: string, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    return waitFor(what, isMet, TIMEOUT_MS);
  }

  /** Waits until the workload has attempted between `minPosts` and twice as many further posts. */
  async hold(minPosts = 20): Promise<void> {
    const target = this.workload.attempts + minPosts + this.random.below(minPosts);
    await this.until(`${target} posts were attempted`, () => this.workload.attempts >= target);
  }

  /** Like hold(), and records that nothing posted meanwhile may become final. @param cause completes "while ...". */
  async holdWithoutQuorum(cause: string, minPosts?: number): Promise<void> {
    const postedBefore = this.recording.posted.length;
    await this.hold(minPosts);
    this.recording.outages.push({ cause, postedBefore, finalsAtEnd: this.recording.finals.length });
  }

  /** Waits until every member reports a final block above all that were reported so far. */
  async awaitFinality(): Promise<void> {
    const { finals, faults } = this.recording;
    const seen = finals.length;
    const height = finals.reduce((highest, claim) => Math.max(highest, claim.height), 0);
    const after = faults.at(-1)?.kind ?? 'the start';
    for (const member of this.cluster.members) {
      await this.until(`${member.name} has a final block above ${height} after ${after}`, () => {
        member.checkRunning();
        return finals.slice(seen).some((claim) => claim.node === member.name && claim.height > height);
      });
    }
  }
}
