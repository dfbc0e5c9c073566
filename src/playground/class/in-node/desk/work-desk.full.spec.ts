import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { outputsFor, paymentOf, walletOf } from '../../../../../test/support/coins.js';
import { SimulatedMiner } from '../../../../../test/support/simulated-miner.js';
import { SimNetwork } from '../../../../../test/support/sim-network.js';
import { TransientFault } from '../../../../node/base/common/transient-fault.js';
import type { Node } from '../../../../node/node.js';
import { WorkDesk, type SubmitResult } from './work-desk.js';

let network: SimNetwork;
let node: Node;
let desk: WorkDesk;

beforeEach(async () => {
  network = new SimNetwork();
  const settings = { CLASS_PORT: '0', LAB_ENABLED: 'true', BLOCKCHAIN_DIFFICULTY: '1' };
  node = await network.add('a', { settings });
  desk = node.app.get(WorkDesk);
});

afterEach(() => network.close());

/** Mines until the test miner has found a block. */
async function findBlock(hand: SimulatedMiner): Promise<SubmitResult> {
  const before = hand.blocks;
  while (hand.blocks === before) {
    await network.pass(100);
    for (const nonce of hand.search(1000)) await network.clock.during('the verdict', hand.submit(nonce));
  }
  return hand.verdicts.findLast(({ kind }) => kind === 'block')!;
}

it('each of thirty miners whose speeds differ by 16:1 finds a block within ten minutes', async () => {
  const hands = Array.from(
    { length: 30 },
    (_, i) => new SimulatedMiner(desk, `guest ${i + 1}`, 30 * 16 ** (i / 29), 1_000),
  );
  const step = 500;
  for (let ms = 0; ms < 600_000; ms += step) {
    await network.pass(step);
    for (const hand of hands) hand.mine(step);
  }
  await network.pass(step);
  const blocks = hands.map((hand) => hand.blocks);
  expect(Math.min(...blocks), blocks.join(' ')).toBeGreaterThan(0);
  const total = blocks.reduce((sum, count) => sum + count, 0);
  expect(total).toBeGreaterThan(80);
  expect(total).toBeLessThan(170);
  expect(node.chain.tip.height).toBe(total);
});

it('issues no work until the node has chosen its tip', async () => {
  node.chain.branches.beginChoice([]);
  desk.join('guest 1');
  await network.pass(5_000);
  expect(desk.latest).toBeUndefined();
  node.chain.branches.continueChoice(Infinity);
  await network.until('there is work', () => desk.latest !== undefined);
});

describe('a submitted nonce', () => {
  it('extends the tip with a block that names its miner if it solves the work', async () => {
    await network.post('a', 'hello');
    const hand = new SimulatedMiner(desk, 'guest 7', 5_000);
    expect(await findBlock(hand)).toMatchObject({ kind: 'block', height: 1, hash: node.chain.tip.hash });
    const [coinbase, entry] = [...(node.chain.blocks.transactionsOf(node.chain.tip) as IterableIterator<unknown>)];
    expect([coinbase, entry]).toMatchObject([{ miner: 'guest 7' }, { data: 'hello' }]);
    expect(node.mempool.size).toBe(0);
  });

  it('withdraws the work as soon as it yields a block, before the next work is ready', async () => {
    const offered: unknown[] = [];
    desk.events.on('block', () => offered.push(desk.latest));
    await findBlock(new SimulatedMiner(desk, 'guest 7', 5_000));
    expect(offered).toEqual([undefined]);
    await network.pass(100);
    expect(desk.latest!.parent).toBe(node.chain.tip);
  });

  it('is rejected if it is wrong, is a duplicate, or belongs to another miner', async () => {
    const [one, other] = [new SimulatedMiner(desk, 'guest 1', 5_000), new SimulatedMiner(desk, 'guest 2', 5_000)];
    await network.pass(100);
    desk.mode = 'fastest';
    await network.pass(100);
    let nonces = one.search(1_000);
    while (nonces.length === 0) nonces = one.search(1_000);
    other.search(1);
    const work = desk.latest!.id;
    expect(await network.clock.during('a verdict', other.submit(nonces[0]!))).toMatchObject({ kind: 'too-weak' });
    const first = await network.clock.during('a verdict', one.submit(nonces[0]!, work));
    expect(['share', 'block']).toContain(first.kind);
    if (first.kind === 'share') expect(await one.submit(nonces[0]!, work)).toMatchObject({ kind: 'duplicate' });
  });

  it('is late if the tip has changed or the miner is unknown', async () => {
    const hand = new SimulatedMiner(desk, 'guest 1', 5_000, 1_000);
    await network.pass(100);
    const [work, nonces] = [desk.latest!.id, hand.search(60_000)];
    await network.mine('a', 1);
    const speed = desk.speedOf(hand.miner);
    expect(await hand.submit(nonces[0]!, work)).toMatchObject({ kind: 'late', detail: expect.stringContaining('1') });
    // The late share still counts towards the miner's speed.
    expect(desk.speedOf(hand.miner)).toBeGreaterThan(speed);
    desk.leave(hand.miner);
    expect(await hand.submit(0, desk.latest?.id)).toMatchObject({ kind: 'late' });
  });
});

it("with coins, a guest's block has the pending payments, and pays the reward and the fees to the node", async () => {
  const settings = { CLASS_PORT: '0', LAB_ENABLED: 'true', BLOCKCHAIN_DIFFICULTY: '1', COINS_ENABLED: 'true' };
  const { app, chain, mempool } = await network.add('pool', { settings });
  const transactionsAt = (height: number) =>
    Iterator.from(chain.blocks.transactionsOf(chain.nodeAt(height)!)).toArray();
  await network.mine('pool', 3);
  const [reward] = transactionsAt(1);
  const payment = paymentOf(['pool', 'bob', 500, 25], outputsFor('pool', reward!), chain.genesis.hash);
  await network.clock.during('the payment is stored', mempool.postPayment(payment));

  await findBlock(new SimulatedMiner(app.get(WorkDesk), 'guest 7', 5_000));
  expect(transactionsAt(4)).toMatchObject([
    { miner: 'guest 7', output: { amountCents: 5_025, owner: walletOf('pool').key } },
    { id: payment.id },
  ]);
});

it("POST /mine does not respond with a guest's block", async () => {
  const hand = new SimulatedMiner(desk, 'guest 1', 5_000);
  await findBlock(hand);
  const [mined] = await network.mine('a', 1);
  expect(mined!.height).toBe(2);
});

it('issues no work during a sync and resumes afterwards', async () => {
  const hand = new SimulatedMiner(desk, 'guest 1', 5_000);
  await network.pass(100);
  desk.setPaused('sync', true);
  expect(desk.latest).toBeUndefined();
  await network.post('a', 'meanwhile');
  await network.pass(10_000);
  expect(desk.latest).toBeUndefined();
  desk.setPaused('sync', false);
  await network.pass(100);
  expect(desk.latest?.entries).toHaveLength(1);
  expect(hand.search(1)).toBeDefined();
});

it('keeps a block that cannot be stored yet and stores it later', async () => {
  const hand = new SimulatedMiner(desk, 'guest 1', 5_000);
  const accepting = vi.spyOn(node.chain, 'accept').mockImplementationOnce(() => {
    throw new TransientFault('another program locks the database', 'database-locked', 1);
  });
  await network.pass(100);
  while (accepting.mock.calls.length === 0) {
    await network.pass(100);
    for (const nonce of hand.search(1000)) await network.clock.during('the verdict', hand.submit(nonce));
  }
  // Look only at refusals. The same search may have found further nonces, which get the verdict 'late'.
  const refusals = hand.verdicts.filter(({ kind }) => kind === 'refused');
  expect(refusals).toMatchObject([{ detail: expect.stringContaining('keeps yours') }]);
  expect(desk.latest).toBeUndefined();
  const found: string[] = [];
  desk.events.on('block', ({ miner }) => found.push(miner.name));
  await network.pass(2_000);
  expect(node.chain.tip.height).toBe(1);
  expect(found).toEqual(['guest 1']);
  expect(desk.latest?.parent.height).toBe(1);
});
