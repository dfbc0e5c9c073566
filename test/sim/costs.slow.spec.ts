import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Channel } from '../../src/node/core/peers/sessions/channel.js';
import { SimNetwork } from '../support/sim-network.js';
import { postAll } from '../support/post-all.js';

let net: SimNetwork;
beforeEach(() => {
  net = new SimNetwork({ hasCosts: true });
  net.setConditions({ latencyMs: [10, 10] });
});
afterEach(() => net.close());

/** Returns the virtual time that it takes until the condition holds. */
async function timeUntil(isDone: () => boolean) {
  const startMs = net.clock.monotonicMs();
  await net.until('the work is done', isDone);
  return net.clock.monotonicMs() - startMs;
}

async function connect() {
  const a = await net.add('a', { isDurable: true });
  const b = await net.add('b', { isDurable: true, bootstrap: ['a'] });
  await net.meshed();
  await net.pass(1_000);
  return { a, b };
}

it('a slow link delays a message behind a large one, pushes back, and shows its progress', async () => {
  net.setConditions({ latencyMs: [10, 10], bytesPerSecond: 1_000_000 });
  let receiver!: Channel;
  net.net.listen('b:1', (channel) => (receiver = channel));
  const sender = net.net.dialerOf('a').dial('b:1');
  await net.pass(10);
  const events: (number | string)[] = [];
  for (const channel of [sender, receiver]) {
    channel.open({ message: ({ length }) => events.push(length), drained: () => events.push('drained'), closed() {} });
  }
  expect([1_000, 998_000, 1_000].map((length) => sender.send(new Uint8Array(length)))).toEqual([true, false, false]);
  await net.pass(500);
  expect([events, receiver.receivedBytes]).toEqual([[1_000], 500_000]);
  expect(await timeUntil(() => events.length === 4)).toBe(510);
  expect(events).toEqual([1_000, 'drained', 998_000, 1_000]);
});

it.each([
  [{}, 0],
  [{ syncMs: 300 }, 300],
  [{ entryMs: 50 }, 200],
])('with the costs %j, four posted entries reach a peer %i ms later', async (costs, extraMs) => {
  const { a, b } = await connect();
  net.setCosts(costs, ['a']);
  void postAll(a.mempool, ['1', '2', '3', '4']);
  const tookMs = await timeUntil(() => b.mempool.size === 4);
  expect(tookMs).toBeGreaterThanOrEqual(10 + extraMs);
  expect(tookMs).toBeLessThan(100 + extraMs);
});

it('a busy node handles no message until its work is done, while the others go on', async () => {
  const { a } = await connect();
  net.setCosts({ syncMs: 2_000 }, ['a']);
  await net.post('a', 'slow');
  await net.mine('b', 1);
  expect(await timeUntil(() => a.chain.tip.height === 1)).toBeGreaterThan(1_900);
});
