import { describe, expect, it } from 'vitest';
import { DrawnSteps, STEP_MS, type Timer } from './drawn-steps.js';

class FakeTimer implements Timer {
  #now = 0;
  #jobs: { at: number; run: () => void }[] = [];

  nowMs(): number {
    return this.#now;
  }

  after(ms: number, run: () => void): void {
    this.#jobs.push({ at: this.#now + ms, run });
  }

  advance(ms: number): void {
    const end = this.#now + ms;
    for (;;) {
      this.#jobs.sort((a, b) => a.at - b.at);
      const job = this.#jobs[0];
      if (job === undefined || job.at > end) break;
      this.#jobs.shift();
      this.#now = job.at;
      job.run();
    }
    this.#now = end;
  }
}

function start(): {
  timer: FakeTimer;
  steps: DrawnSteps;
  drawn: string[];
  push: (key: string | undefined, what: string) => void;
} {
  const timer = new FakeTimer();
  const steps = new DrawnSteps(timer, (key) => (key === 'slow' ? 2_000 : STEP_MS));
  const drawn: string[] = [];
  return {
    timer,
    steps,
    drawn,
    push: (key, what) => steps.push(key, 'node-1', () => drawn.push(`${what} at ${timer.nowMs()}`)),
  };
}

describe('DrawnSteps', () => {
  it('draws the first step immediately, and later steps 600 ms apart', () => {
    const { timer, drawn, push } = start();
    for (const key of ['a', 'b', 'c']) push(key, key);
    timer.advance(5 * STEP_MS);
    expect(drawn).toEqual(['a at 0', 'b at 600', 'c at 1200']);
  });

  it("draws each node's events in order, even if a node lags behind", () => {
    const { timer, steps, drawn } = start();
    const push = (key: string, source: string): void =>
      steps.push(key, source, () => drawn.push(`${source} on ${key}`));
    for (const key of ['1', '2', '3', '4']) push(key, 'fast');
    timer.advance(2 * STEP_MS);
    for (const key of ['1', '2', '3', '4']) push(key, 'late');
    timer.advance(10 * STEP_MS);
    expect(drawn.filter((line) => line.startsWith('late'))).toEqual(
      ['1', '2', '3', '4'].map((key) => `late on ${key}`),
    );
    expect(drawn.filter((line) => line.startsWith('fast'))).toEqual(
      ['1', '2', '3', '4'].map((key) => `fast on ${key}`),
    );
  });

  it('draws immediately again after a pause', () => {
    const { timer, drawn, push } = start();
    push('a', 'a');
    timer.advance(10_000);
    push('b', 'b');
    timer.advance(0);
    expect(drawn).toEqual(['a at 0', 'b at 10000']);
  });

  it('merges an event into the step with its key, whether that step is queued or was drawn last', () => {
    const { timer, drawn, push } = start();
    push('a', 'a');
    push('b', 'b');
    push('b', 'b of node-2');
    timer.advance(STEP_MS);
    push('b', 'b of node-3');
    expect(drawn).toEqual(['a at 0', 'b at 600', 'b of node-2 at 600', 'b of node-3 at 600']);
  });

  it('draws an event without a key after the events before it', () => {
    const { timer, drawn, push } = start();
    push(undefined, 'first');
    push('a', 'a');
    push('b', 'b');
    push(undefined, 'after b');
    timer.advance(STEP_MS);
    expect(drawn).toEqual(['first at 0', 'a at 0', 'b at 600', 'after b at 600']);
  });

  it('draws all but the last step immediately when more than 20 are queued', () => {
    const { timer, drawn, push } = start();
    for (let i = 0; i <= 20; i++) push(String(i), String(i));
    expect(drawn).toHaveLength(20);
    timer.advance(STEP_MS);
    expect(drawn.at(-1)).toBe('20 at 600');
  });

  it('shows a long step for its full duration, unless many steps are queued', () => {
    const { timer, drawn, push } = start();
    for (const key of ['slow', 'a', 'b']) push(key, key);
    timer.advance(10_000);
    expect(drawn).toEqual(['slow at 0', 'a at 2000', 'b at 2600']);
    for (const key of ['slow', 'c', 'd', 'e', 'f']) push(key, key);
    timer.advance(10_000);
    expect(drawn.slice(3, 5)).toEqual(['slow at 10000', 'c at 10600']);
  });

  it("adds another node's event to the last drawn step while later steps are queued", () => {
    const { timer, steps, drawn, push } = start();
    push('a', 'a');
    timer.advance(0);
    push('b', 'b');
    steps.push('a', 'node-2', () => drawn.push(`a of node-2 at ${timer.nowMs()}`));
    timer.advance(STEP_MS);
    expect(drawn).toEqual(['a at 0', 'a of node-2 at 0', 'b at 600']);
  });

  it('drops the queued events of a source when it is flushed, and draws those of the others', () => {
    const { timer, steps, drawn, push } = start();
    push('slow', 'slow');
    push('a', 'a');
    steps.push('b', 'node-2', () => drawn.push(`b of node-2 at ${timer.nowMs()}`));
    timer.advance(100);
    steps.flush('node-2');
    timer.advance(10_000);
    expect(drawn).toEqual(['slow at 0', 'a at 100']);
  });

  it('does not keep the next step waiting after it is flushed', () => {
    const { timer, steps, drawn, push } = start();
    for (const key of ['slow', 'a']) push(key, key);
    timer.advance(100);
    steps.flush('node-2');
    for (const key of ['b', 'c']) push(key, key);
    timer.advance(10_000);
    expect(drawn.slice(2)).toEqual(['b at 100', 'c at 700']);
  });
});
