// Gives a worker the globals of Node.js. This file must be evaluated before the node's modules.
import { Buffer } from '../replacements/buffer.js';
import { clearTimer, setImmediate, setInterval, setTimeout } from '../replacements/timers.js';
import { fetchOver } from '../wire.js';
import { endpoint } from './endpoint.js';

const ignore = (): void => undefined;

function hrtime([seconds, nanoseconds] = [0, 0]): [number, number] {
  const elapsed = Math.round(performance.now() * 1e6) - seconds * 1e9 - nanoseconds;
  return [Math.floor(elapsed / 1e9), elapsed % 1e9];
}

Object.assign(globalThis, {
  global: globalThis,
  Buffer,
  fetch: fetchOver(endpoint),
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
  clearImmediate: clearTimer,
  process: {
    env: {},
    argv: [],
    pid: 1,
    platform: 'browser',
    version: 'browser',
    versions: {},
    stdout: {},
    stderr: {},
    on: ignore,
    once: ignore,
    removeListener: ignore,
    emitWarning: console.warn,
    cwd: () => '/',
    nextTick: (task: (...args: unknown[]) => void, ...args: unknown[]) => queueMicrotask(() => task(...args)),
    uptime: () => performance.now() / 1000,
    memoryUsage: { rss: () => 0 },
    hrtime,
  },
});
