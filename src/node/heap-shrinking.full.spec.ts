import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

/** A script that never idles. It builds and drops two backlogs, and prints the share of memory retained after each. */
const BUSY_PROCESS = `
import { syncBuiltinESMExports } from 'node:module';
import v8 from 'node:v8';
import { setImmediate } from 'node:timers/promises';
import { shrinkHeapPeriodically } from ${JSON.stringify(new URL('heap-shrinking.ts', import.meta.url).href)};

const flags = [];
const { setFlagsFromString } = v8;
v8.setFlagsFromString = (flag) => {
  flags.push(flag);
  setFlagsFromString(flag);
};
syncBuiltinESMExports();

const { rss } = process.memoryUsage;
const queue = [];
async function work(backlog, steps, isDone = () => false) {
  for (let step = 0; step < steps && !isDone(); step++) {
    queue.push(Array.from({ length: 100 }, () => new Array(128).fill(step)));
    queue.splice(0, queue.length - backlog);
    await setImmediate();
  }
}

shrinkHeapPeriodically(50);
await work(100, 500);
const before = rss();
for (let burst = 0; burst < 2; burst++) {
  await work(2000, 2000);
  const added = rss() - before;
  const kept = () => (rss() - before) / added;
  await work(100, 20000, () => kept() < 0.2);
  console.log(kept());
}
console.log(flags.slice(0, 2).join(' '));
`;

// Other systems can count returned pages as resident.
it.runIf(process.platform === 'linux')('a busy process returns the memory of each backlog', async () => {
  const flags = ['--max-semi-space-size=4', '--heap-growing-percent=30', '--input-type=module'];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '--eval', BUSY_PROCESS]);
  const [first, second, switched] = stdout.split('\n');
  expect(Number(first)).toBeLessThan(0.5);
  expect(Number(second)).toBeLessThan(0.5);
  expect(switched).toBe('--optimize-for-size --no-optimize-for-size');
});
