import { systemClock, type Clock } from '../../src/node/base/common/time/clock.js';

/** The interval at which a node polls its files for changes. It reloads a file at the second poll after a change. */
const POLL_MS = 1_000;
const QUICK_POLL_MS = 10;

/**
 * The system's clock, except that every timer of one second fires early, so that a node reloads a changed file within
 * milliseconds. Use it only for a node without peers, whose other timers of that length do not matter.
 */
export const quickPolls: Clock = {
  ...systemClock,
  after: (delayMs, task) => systemClock.after(delayMs === POLL_MS ? QUICK_POLL_MS : delayMs, task),
};
