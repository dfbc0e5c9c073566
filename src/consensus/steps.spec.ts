import { describe, expect, it } from 'vitest';
import { SteppedWork, IterationBudget, finishNow, type Steps } from './steps.js';

/** Yields steps with these costs, and appends each completed step to `done`. */
function* work(costs: readonly number[], done: number[] = []): Steps<string> {
  for (const cost of costs) {
    yield cost;
    done.push(cost);
  }
  return 'result';
}

describe('SteppedWork', () => {
  it('runs as many steps as fit in one budget, and runs an oversized step alone', () => {
    const done: number[] = [];
    const stepped = new SteppedWork(work([2_000, 2_000, 1, 9_000, 3_999], done));
    const turns: number[] = [];
    let result: string | undefined;
    while (result === undefined) {
      result = stepped.advance(new IterationBudget());
      turns.push(done.length);
    }
    expect(turns).toEqual([2, 3, 4, 5]);
    expect(result).toBe('result');
  });

  it('shares a budget with other work', () => {
    const turn = new IterationBudget();
    expect(new SteppedWork(work([3_000])).advance(turn)).toBe('result');
    const second = new SteppedWork(work([1_001]));
    expect(second.advance(turn)).toBeUndefined();
    expect(second.advance(new IterationBudget())).toBe('result');
  });

  it('can be finished over several event-loop iterations, or synchronously', async () => {
    let turns = 0;
    const next = (): Promise<void> => Promise.resolve(void turns++);
    expect(await new SteppedWork(work(Array<number>(10).fill(4_000))).finish(next)).toBe('result');
    expect(turns).toBe(9);
    expect(finishNow(work([9_000, 9_000]))).toBe('result');
  });
});
