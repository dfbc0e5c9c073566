import { describe, expect, it } from 'vitest';
import { SharedWork } from './shared-work.js';

/** Creates a SharedWork whose runs the test completes by hand. */
function rig(kept = 2) {
  const runs: { readonly key: string; readonly signal: AbortSignal; readonly result: PromiseWithResolvers<object> }[] =
    [];
  const shared = new SharedWork((key: string, signal) => {
    const result = Promise.withResolvers<object>();
    runs.push({ key, signal, result });
    signal.addEventListener('abort', () => result.reject(signal.reason as Error));
    return result.promise;
  }, kept);
  const ask = (key: string) => {
    const caller = new AbortController();
    return { answer: shared.get(key, caller.signal), leave: () => caller.abort(new Error('left')) };
  };
  return { runs, ask };
}

describe('SharedWork', () => {
  it('runs once for all concurrent callers with the same key', async () => {
    const { runs, ask } = rig();
    const answers = [ask('a'), ask('b'), ask('a')].map(({ answer }) => answer);
    expect(runs.map(({ key }) => key)).toEqual(['a', 'b']);
    const [a, b] = [{}, {}];
    runs[0]!.result.resolve(a);
    runs[1]!.result.resolve(b);
    const given = await Promise.all(answers);
    expect([given[0] === a, given[1] === b, given[2] === a]).toEqual([true, true, true]);
  });

  it('continues until the last caller has aborted, and restarts for the next caller', async () => {
    const { runs, ask } = rig();
    const [first, second] = [ask('a'), ask('a')];
    first.leave();
    await expect(first.answer).rejects.toThrow('left');
    expect(runs[0]!.signal.aborted).toBe(false);
    second.leave();
    await expect(second.answer).rejects.toThrow('left');
    expect(runs[0]!.signal.aborted).toBe(true);
    const third = ask('a');
    runs[1]!.result.resolve({});
    await expect(third.answer).resolves.toEqual({});
  });

  it('caches the most recent results but not failures', async () => {
    const { runs, ask } = rig(2);
    const failing = ask('a').answer;
    runs[0]!.result.reject(new Error('damaged'));
    await expect(failing).rejects.toThrow('damaged');
    for (const key of ['a', 'b', 'c']) {
      const { answer } = ask(key);
      runs.at(-1)!.result.resolve({ key });
      await answer;
    }
    await expect(ask('b').answer).resolves.toEqual({ key: 'b' });
    expect(runs.map(({ key }) => key)).toEqual(['a', 'a', 'b', 'c']);
    ask('a').answer.catch(() => {});
    expect(runs).toHaveLength(5);
  });
});
