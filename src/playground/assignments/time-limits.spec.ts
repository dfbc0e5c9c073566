import { expect, it } from 'vitest';
import type { Usage } from './processes.js';
import { CHECK_EVERY_MS, TimeLimits } from './time-limits.js';

/** Returns when and why a program with this usage is stopped under a limit of 45 seconds. */
function endOf(usageAt: (seconds: number) => Usage | undefined, answerSeconds?: number, answersUntil = 0): unknown[] {
  const limits = new TimeLimits(45, answerSeconds);
  for (let seconds = 0; ; seconds += CHECK_EVERY_MS / 1000) {
    if (seconds < answersUntil) limits.noteAnswer();
    const overrun = limits.check(seconds, usageAt(seconds));
    if (overrun !== undefined) return [Math.floor(seconds), overrun.cause !== 'late', overrun.reason];
  }
}

it.each([
  ['has a whole core', 1, false, 45, true, '45 seconds of CPU time'],
  ['has a fifth of a core', 0.2, false, 225, true, '45 seconds of CPU time'],
  ['has three cores', 3, false, 15, true, '45 seconds of CPU time'],
  ['hangs', 0, true, 45, true, 'did nothing for 45 seconds'],
  ['only polls', 0.001, true, 45, true, 'did nothing for 45 seconds'],
  ['mostly sleeps but works', 0.05, true, 450, false, 'mark it again'],
  ['never gets a core', 0, false, 450, false, 'mark it again'],
])('stops a program that %s', (_, cores, isAsleep, seconds, isOwnFault, reason) => {
  expect(endOf((at) => ({ cpuSeconds: at * cores, isAsleep }))).toEqual([
    seconds,
    isOwnFault,
    expect.stringContaining(reason),
  ]);
});

it('applies only the wall-clock limit if CPU time cannot be measured', () => {
  expect(endOf(() => undefined)).toEqual([135, false, expect.stringContaining('--seconds')]);
});

it.each([
  ['loops', (at: number) => ({ cpuSeconds: at, isAsleep: false }), 30, 'computed for 10 seconds'],
  ['sleeps', () => ({ cpuSeconds: 0, isAsleep: true }), 24, 'did nothing for 5 seconds'],
  ['cannot be measured', () => undefined, 50, 'no answer for 30 seconds'],
])('counts from the last answer of a program that must answer at once, and then %s', (_, usageAt, seconds, reason) => {
  expect(endOf(usageAt, 10, 20)).toEqual([seconds, true, expect.stringContaining(reason)]);
});
