import { Registry } from 'prom-client';
import { beforeEach, expect, it } from 'vitest';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { MAX_MEASURED_COMMITS, MAX_MEASURED_MS, TimeToFinal } from './time-to-final.js';

const FINAL = { height: 1 } as BlockNode;
const ENTRY = { id: 'ab'.repeat(32) };

let registry: Registry;
let times: TimeToFinal;
let nowMs: number;
let waits: ((block: BlockNode | undefined) => void)[];

beforeEach(() => {
  [registry, nowMs, waits] = [new Registry(), 0, []];
  times = new TimeToFinal({
    registry,
    clock: { monotonicMs: () => nowMs },
    watch: { until: () => new Promise((resolve) => waits.push(resolve)) },
    isFinal: (block) => block === FINAL,
  });
});

it.each([
  ['counts every entry of a commit when the last one is final', 250, FINAL, 2, 0.5],
  ['counts nothing when the wait ends early', 250, { height: 2 } as BlockNode, 0, 0],
  ['counts entries that are not final in time', MAX_MEASURED_MS, undefined, 2, 7_200],
])('%s', async (_, elapsedMs, block, count, sum) => {
  const measured = times.measure([ENTRY, ENTRY]);
  nowMs = elapsedMs;
  waits[0]!(block);
  await measured;
  expect(await registry.metrics()).toContain(`_sum ${sum}\nminichain_post_to_final_seconds_count ${count}\n`);
});

it('follows a bounded number of commits at a time', async () => {
  const [first] = Array.from({ length: MAX_MEASURED_COMMITS + 10 }, () => times.measure([ENTRY]));
  expect(waits).toHaveLength(MAX_MEASURED_COMMITS);
  waits[0]!(FINAL);
  await first;
  void times.measure([ENTRY]);
  expect(waits).toHaveLength(MAX_MEASURED_COMMITS + 1);
});
