import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { LagWatch } from './lag-watch.js';

/** A block's hash is its height here. */
function rig({ hasHeard = true } = {}) {
  const clock = new VirtualClock();
  const node = { height: 0, finalHeight: 0, hasHeard };
  const changes: boolean[] = [];
  const watch = new LagWatch({
    clock,
    missingFinalBlock: () => (node.finalHeight > node.height ? String(node.finalHeight) : undefined),
    hasHeardMembers: () => node.hasHeard,
    hasBlock: (hash) => Number(hash) <= node.height,
    onChange: (isBehind) => changes.push(isBehind),
  });
  watch.start();
  watch.isBehind();
  /** Each tenth of a second, one more block becomes final and the node stores up to `blocks`, but never the newest. */
  const run = async (seconds: number, blocks: number): Promise<void> => {
    for (let step = 0; step < seconds * 10; step++) {
      node.finalHeight += 1;
      node.height = Math.min(node.height + blocks, node.finalHeight - 1);
      await clock.advance(100);
      watch.isBehind();
    }
  };
  return { clock, node, changes, watch, run };
}

it('reports a block that stays missing for several seconds, until it arrives', async () => {
  const { clock, node, changes, watch } = rig();
  node.finalHeight = 1;
  await clock.advance(4_900);
  expect(watch.isBehind()).toBe(false);
  await clock.advance(1_100);
  expect(changes).toEqual([true]);
  node.height = 1;
  expect(watch.isBehind()).toBe(false);
});

it('ignores blocks that are briefly missing all the time', async () => {
  const { changes, run } = rig();
  await run(60, 1);
  expect(changes).toEqual([]);
});

it('stays behind throughout a download while newer blocks become final, and then catches up once', async () => {
  const { node, changes, run } = rig();
  node.finalHeight = 1_000;
  // The download ends after 100 s. In its last seconds, blocks arrive within the grace period.
  await run(95, 2);
  expect(changes).toEqual([true]);
  await run(30, 2);
  expect(changes).toEqual([true, false]);
});

it('allows no grace period before the node has been up to date', async () => {
  const { clock, node, watch } = rig({ hasHeard: false });
  await clock.advance(60_000);
  expect(watch.isBehind()).toBe(false);
  Object.assign(node, { finalHeight: 1_000, hasHeard: true });
  expect(watch.isBehind()).toBe(true);
});

it('stays behind when the old final block of its vote record arrives at once', async () => {
  const { clock, node, changes, watch } = rig({ hasHeard: false });
  node.finalHeight = 5;
  watch.isBehind();
  Object.assign(node, { height: 5, finalHeight: 1_000, hasHeard: true });
  await clock.advance(10_000);
  expect(changes).toEqual([true]);
});

it.each([
  [1.5, [true, false]],
  [4.5, [true, false]],
  [5.5, [true]],
])('with blocks that always arrive %d s late, a node that starts behind reports %j', async (seconds, expected) => {
  const { node, changes, watch, run } = rig({ hasHeard: false });
  node.finalHeight = seconds * 10;
  watch.isBehind();
  await run(120, 1);
  expect(changes).toEqual(expected);
});
