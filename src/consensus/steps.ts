/**
 * Long-running work that can pause. Before each step, the generator yields the step's cost. One unit of cost is a few
 * microseconds: about the time it takes to decode and hash one transaction, or to check one.
 */
export type Steps<T> = Generator<number, T, void>;

export const SIGNATURE_COST = 40;

/** The total cost allowed per event-loop iteration, about 10 ms on an idle machine. */
const ITERATION_COST = 4_000;

export class IterationBudget {
  #spent = 0;

  get isOver(): boolean {
    return this.#spent >= ITERATION_COST;
  }

  /**
   * Reserves budget for a step. Returns false if the step must wait for the next iteration. The first step of an
   * iteration is always allowed, whatever it costs.
   */
  take(cost: number): boolean {
    if (this.#spent > 0 && this.#spent + cost > ITERATION_COST) return false;
    this.#spent += cost;
    return true;
  }
}

/** Runs a Steps generator in portions, and keeps its position in between. */
export class SteppedWork<T> {
  #nextCost = 0;

  constructor(private readonly steps: Steps<T>) {}

  /**
   * Runs as many steps as the budget allows.
   * @returns the result after the last step, and undefined before that.
   * @throws whatever a step throws.
   */
  advance(budget: IterationBudget): T | undefined {
    while (budget.take(this.#nextCost)) {
      const { done, value } = this.steps.next();
      if (done === true) return value;
      this.#nextCost = value;
    }
    return undefined;
  }

  /**
   * Runs the remaining steps over as many event-loop iterations as needed.
   * @param nextIteration resolves in a later iteration.
   */
  async finish(nextIteration: () => Promise<void>): Promise<T> {
    for (;;) {
      const result = this.advance(new IterationBudget());
      if (result !== undefined) return result;
      await nextIteration();
    }
  }
}

export function finishNow<T>(steps: Steps<T>): T {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}
