import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { waitFor } from '../support/wait.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import { TIMEOUT_MS, type Member } from './member.js';
import type { Workload } from './workload.js';

export interface Fault {
  readonly kind: string;
  /**
   * Causes the fault, waits until its effect is observed, holds it with `holdWithout` or `holdWithoutQuorum`, and undoes
   * it, even after an error.
   * @returns a description of the observed effect.
   */
  run(nemesis: Nemesis): Promise<string>;
}

/** A kind of change of the member list. Unlike a fault, a change is not undone. */
export interface MemberChange {
  readonly kind: string;
  /** Chooses the machines and creates their keys. No node learns of the change yet. */
  prepare(nemesis: Nemesis): Promise<PreparedChange>;
}

export interface PreparedChange {
  /** Hands out the new list, and waits until a member that is not `absent` has read it. Does nothing a second time. */
  begin(absent: readonly Member[]): Promise<void>;
  /** Waits until the new version is in force on the members that are not `absent`, if they are enough to approve it. */
  advance(absent: readonly Member[]): Promise<void>;
  /**
   * Waits until the new version is in force everywhere.
   * @returns a description of the change.
   */
  finish(): Promise<string>;
}

/** Runs faults in a seeded order, and provides them with helpers for choosing victims and waiting. */
export class Nemesis {
  /** The change of members that accompanies the running fault, until it is finished. */
  #change: { readonly kind: string; readonly during: string; readonly steps: PreparedChange } | undefined;

  constructor(
    readonly cluster: Cluster,
    readonly workload: Workload,
    readonly random: SeededRandom,
    readonly recording: Recording,
  ) {}

  /**
   * Runs each fault once per round, and makes each change during one of them. After the first round, half of the faults
   * hit a cluster that is still recovering.
   */
  async run(faults: readonly Fault[], changes: readonly MemberChange[], rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      const slots = this.shuffled(faults.map((_, index) => changes[index]));
      for (const [index, fault] of this.shuffled(faults).entries()) {
        if (round === 0 || this.random.below(2) === 0) await this.awaitFinality();
        const change = slots[index];
        this.#change = change && { kind: change.kind, during: fault.kind, steps: await change.prepare(this) };
        this.recording.faults.push({ kind: fault.kind, effect: await fault.run(this) });
        await this.finishChange();
      }
    }
    await this.awaitFinality();
  }

  /** Begins this fault's change of members early, so that the fault hits the handover. */
  async beginChange(): Promise<void> {
    await this.#change?.steps.begin([]);
  }

  /** Completes this fault's change of members. Until then, `cluster.members` is neither the old list nor the new one. */
  async finishChange(): Promise<void> {
    if (this.#change === undefined) return;
    const { kind, during, steps } = this.#change;
    this.#change = undefined;
    this.recording.faults.push({ kind, effect: `${await steps.finish()}, begun during ${during}` });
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

  /** Like hold(), for a fault that keeps `absent` from voting. Changes the members meanwhile, if a change is due. */
  async holdWithout(absent: readonly Member[], minPosts?: number): Promise<void> {
    await this.#change?.steps.begin(absent);
    await this.#change?.steps.advance(absent);
    await this.hold(minPosts);
  }

  /**
   * Like holdWithout(), and records that nothing posted meanwhile may become final. A change of members cannot end the
   * outage, because it needs a quorum of the old list.
   * @param cause completes "while ...".
   */
  async holdWithoutQuorum(absent: readonly Member[], cause: string, minPosts?: number): Promise<void> {
    const postedBefore = this.recording.posted.length;
    await this.holdWithout(absent, minPosts);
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
