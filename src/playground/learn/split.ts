import { signal } from '@preact/signals';
import { cutOff, heal } from '../lab/page/calls.js';
import { arrange } from './arrange.js';
import type { Fact } from './chapter.js';
import { followed, notFollowed } from './facts.js';
import { mineLike } from './set-up.js';
import { bestOf, branchOf, isTie, liveNodes, type Branch, type LiveNode } from './world.js';

/** A value for each side of a split. */
export interface Sides<T> {
  readonly rest: T;
  readonly alone: T;
}

const NO_BRANCH: Branch = { tip: '', height: 0, work: 0n };

/** Cuts one node off from the rest for a while, and notes what the nodes report at both ends of that time. */
export class Split {
  /** The height of the last common block. */
  readonly forkHeight = signal(Infinity);
  #atCut: Sides<Branch> = { rest: NO_BRANCH, alone: NO_BRANCH };
  #atRepair = this.#atCut;

  constructor(private readonly alone: LiveNode) {}

  /** @throws MinichainError */
  async cut(): Promise<void> {
    await arrange(cutOff(this.alone.nodeId));
    this.#atCut = await this.#read();
    this.forkHeight.value = this.#atCut.rest.height;
  }

  /**
   * Joins the sides again. The nodes then choose a branch, and mine what is left in their mempools.
   * @throws MinichainError
   */
  async repair(blockSeconds: number): Promise<void> {
    // A block found between counting and healing would be missing from the explanation.
    await mineLike('off');
    this.#atRepair = await this.#read();
    await arrange(heal());
    await mineLike({ mode: 'entries', seconds: blockSeconds });
  }

  /** The blocks in each branch at the repair. */
  get lengths(): Sides<number> {
    const { rest, alone } = this.#atRepair;
    return { rest: rest.height - this.forkHeight.peek(), alone: alone.height - this.forkHeight.peek() };
  }

  get wasTie(): boolean {
    return isTie([this.#atRepair.rest, this.#atRepair.alone]);
  }

  /** Both branches began at one block, and the nodes now follow the winner's, which had no less work at the repair. */
  facts(winner: keyof Sides<unknown>): Fact[] {
    const { rest, alone } = this.#atRepair;
    const facts: Fact[] = [() => this.#atCut.rest.tip === this.#atCut.alone.tip];
    if (winner === 'alone') return [...facts, () => alone.work >= rest.work, followed(alone.tip)];
    return [...facts, () => rest.work >= alone.work, ...(this.lengths.alone > 0 ? [notFollowed(alone.tip)] : [])];
  }

  async #read(): Promise<Sides<Branch>> {
    const others = liveNodes().filter(({ nodeId }) => nodeId !== this.alone.nodeId);
    const [alone, branches] = await Promise.all([branchOf(this.alone), Promise.all(others.map(branchOf))]);
    // The newest block may still be on its way to the other nodes of its side.
    return { alone, rest: bestOf([NO_BRANCH, ...branches]) };
  }
}
