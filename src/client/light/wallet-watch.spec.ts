import { afterEach, describe, expect, it, vi } from 'vitest';
import { ChainNode } from '../../../test/support/chain-node.js';
import { COIN_RULES, coinParams, outputsFor, paymentOf, rawPayment, walletOf } from '../../../test/support/coins.js';
import { createParams } from '../../consensus/params.js';
import { networkOf } from '../../consensus/proofs/work/network-rules.js';
import { MinichainError } from '../minichain-error.js';
import { GRACE_MS } from './choose-network.js';
import type { WalletNode } from './wallet-node.js';
import { WalletWatch, type WalletReport } from './wallet-watch.js';

const SHOP = walletOf('shop').key.toString('hex');
const otherParams = createParams({ network: 'other', difficulty: 0, coins: COIN_RULES });
const never = (): Promise<never> => new Promise(() => {});
const after = (ms: number, answer: () => unknown) => new Promise((resolve) => setTimeout(() => resolve(answer()), ms));
const nodesOf = (nodes: Record<string, WalletNode>) => new Map(Object.entries(nodes));
const newsOf = ({ news }: WalletReport) => news.map(({ change, item }) => [change, item.height, item.confirmations]);

afterEach(() => vi.useRealTimers());

/** Alice pays the shop 5 coins in block 2. */
function paidChain() {
  const chain = new ChainNode();
  const payment = paymentOf(['alice', 'shop', 500], outputsFor('alice', chain.mine('alice').transactions[0]!));
  chain.mine('miner', [payment]);
  return { chain, payment };
}

async function askOnce(nodes: Record<string, WalletNode>, key = SHOP): Promise<WalletReport> {
  return (await WalletWatch.open(key, nodesOf(nodes))).once(nodesOf(nodes));
}

/** Advances the fake timers until the work is done. */
async function withTime<T>(work: Promise<T>): Promise<T> {
  const state = { isDone: false };
  void work.catch(() => {}).then(() => (state.isDone = true));
  while (!state.isDone) {
    await new Promise((resolve) => setImmediate(resolve));
    await vi.advanceTimersByTimeAsync(50);
  }
  return work;
}

describe('a light wallet with honest nodes', () => {
  it('counts rewards and payments, and subtracts what it has spent', async () => {
    const { chain, payment } = paidChain();
    chain.mine('shop', [paymentOf(['shop', 'bob', 200, 10], outputsFor('shop', payment))]);
    expect(await askOnce({ one: chain.asked() })).toMatchObject({
      height: 3,
      balanceCents: 5_290,
      immatureCents: 5_000,
      items: [
        { kind: 'received', other: walletOf('alice').key.toString('hex'), amountCents: 500, confirmations: 2 },
        { kind: 'reward', other: null, amountCents: 5_000, confirmations: 1 },
        { kind: 'sent', other: walletOf('bob').key.toString('hex'), amountCents: 200, height: 3 },
      ],
    });
  });

  it('reports confirmations up to the sixth, an undoing, and the return of the payment', async () => {
    const { chain, payment } = paidChain();
    const rival = chain.fork(1).grow(7);
    const [one, both] = [nodesOf({ one: chain.asked() }), nodesOf({ one: chain.asked(), two: rival.asked() })];
    const watch = await WalletWatch.open(SHOP, one);
    expect(newsOf(await watch.once(one))).toEqual([['counted', 2, 1]]);
    chain.grow(5);
    expect(newsOf(await watch.once(one))).toEqual([['confirmed', 2, 6]]);
    chain.grow(1);
    expect(await watch.once(both)).toMatchObject({ news: [], balanceCents: 500 });

    rival.grow(1);
    const undone = await watch.once(both);
    expect(newsOf(undone)).toEqual([['undone', 2, 0]]);
    expect(undone.balanceCents).toBe(0);
    expect([...undone.nodes.values()]).toEqual([
      { state: 'other-branch', height: 8 },
      { state: 'current', height: 9 },
    ]);
    rival.mine('miner', [payment]);
    expect(newsOf(await watch.once(both))).toEqual([['counted', 10, 1]]);
  });

  it('presents no balance while the only node that is left is behind, or says that it is catching up', async () => {
    const { chain } = paidChain();
    const watch = await WalletWatch.open(SHOP, nodesOf({ one: chain.asked() }));
    await watch.once(nodesOf({ one: chain.asked() }));
    const behind = await watch.once(nodesOf({ two: chain.fork(1).asked() }));
    expect([behind.balanceCents, behind.nodes.get('two')]).toEqual([null, { state: 'behind', height: 1 }]);

    const one = nodesOf({ one: chain.asked() });
    chain.isCatchingUp = true;
    expect((await watch.once(one)).balanceCents).toBeNull();
    chain.isCatchingUp = false;
    expect((await watch.once(one)).balanceCents).toBe(500);
    chain.isCatchingUp = true;
    expect((await watch.once(one)).balanceCents).toBeNull();
  });

  it('reads the list of a node whose tip moves between any two requests', async () => {
    const { chain } = paidChain();
    const one = chain.asked({
      headers: async (query) => chain.grow(1).headers(query),
      activity: async (key) => (chain.mine('shop'), chain.activity(key)),
    });
    expect(await askOnce({ one })).toMatchObject({ height: 4, balanceCents: 5_500 });
  });
});

describe('what a light wallet cannot check', () => {
  it('counts a payment whose input does not exist', async () => {
    const chain = new ChainNode();
    chain.mine('eve', [rawPayment(['eve', 'shop'], [{ id: 'ab'.repeat(32), index: 0 }], [100_000_000])]);
    expect((await askOnce({ eve: chain.asked() })).balanceCents).toBe(100_000_000);
  });

  it('misses what a node hides, until another node lists it', async () => {
    const { chain } = paidChain();
    const hiding = chain.asked({ activity: async (key) => ({ ...chain.activity(key), items: [] }) });
    expect((await askOnce({ hiding })).balanceCents).toBe(0);
    expect((await askOnce({ hiding, honest: chain.asked() })).balanceCents).toBe(500);
  });
});

describe('a bad node beside an honest one', () => {
  const { chain } = paidChain();
  const page = () => chain.activity(SHOP);
  const withActivity = (answer: unknown) => chain.asked({ activity: async () => answer });
  const withBlock = (...block: Parameters<ChainNode['mine']>) => {
    const bad = chain.fork();
    bad.mine(...block);
    return bad.asked();
  };
  const alices = chain.activity(walletOf('alice').key.toString('hex')).items[1]!;
  const invented = rawPayment(['eve', 'shop'], [{ id: 'ab'.repeat(32), index: 0 }], [900]);
  const inventedItem = { ...alices, proof: { ...alices.proof, transaction: invented.bytes.toString('hex') } };
  const gap = chain.fork().grow(2);
  gap.blocks.splice(3, 1);
  const refusing = (detail: string, status: number) => () =>
    Promise.reject(new MinichainError({ code: 'any', detail, status }));

  it.each([
    ['a time in the future', withBlock('shop', [], { time: 2 ** 32 - 1 }), 'refused', /ahead of our clock/],
    ['a time in the past', withBlock('shop', [], { time: 5 }), 'refused', /median time/],
    ['another difficulty', withBlock('shop', [], { bits: 0x2000ffff }), 'refused', /bits 2000ffff/],
    ['a gap in its headers', gap.asked(), 'refused', /does not follow/],
    ['a false branch', withActivity({ ...page(), items: [inventedItem] }), 'refused', /Merkle branch/],
    ["somebody else's reward", withActivity({ ...page(), items: [alices] }), 'refused', /does not concern/],
    ['no proof', withActivity({ ...page(), items: [{ block: alices.block }] }), 'refused', /proof must be/],
    ['null', withActivity(null), 'refused', /must be a JSON object/],
    ['an endless list', withActivity({ ...page(), next: 'more' }), 'no-answer', /does not end/],
    ['short headers', chain.asked({ headers: async () => ({ length: 9, headers: ['00'] }) }), 'refused', /80 bytes/],
    [
      'the headers of another network',
      chain.asked({ headers: async (query) => new ChainNode(otherParams).grow(5).headers(query) }),
      'other-network',
      /another genesis/,
    ],
    [
      'an error instead of the activity',
      chain.asked({ activity: refusing('invalid cursor', 400) }),
      'no-answer',
      /^it says "invalid cursor"$/,
    ],
    [
      'a harmful error',
      chain.asked({ headers: refusing(`"\u001b[2J\n\u202e${'update '.repeat(99)}`, 500) }),
      'no-answer',
      /^it says "'\?\[2J\?\?[ a-z]{113}\.\.\."$/,
    ],
  ])('changes nothing if it sends %s', async (_, bad, state, reason) => {
    const report = await askOnce({ bad, honest: chain.asked() });
    expect(report).toMatchObject({ height: 2, balanceCents: 500 });
    expect(report.nodes.get('bad')).toEqual({ state, reason: expect.stringMatching(reason) });
  });

  it('refuses a payment with a false signature, and then presents no balance', async () => {
    const elsewhere = rawPayment(['eve', 'shop'], invented.inputs, [900], otherParams.genesis.hash);
    const report = await askOnce({ bad: withBlock('eve', [elsewhere]), honest: chain.asked() });
    expect(report.nodes.get('bad')).toEqual({ state: 'refused', reason: expect.stringMatching(/signature/) });
    expect(report.balanceCents).toBeNull();
    expect(report.items).toMatchObject([{ amountCents: 500 }]);
  });

  it('does not wait for a node that keeps sending the same side headers', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    const sides = [chain.fork(0).grow(1), chain.fork(0).grow(1)];
    const bad = chain.asked({
      headers: async (query) => sides[0]!.headers(query),
      activity: () => after(GRACE_MS / 2, () => ({ ...sides.reverse()[0]!.activity(SHOP), next: 'more' })),
    });
    const startMs = Date.now();
    expect((await withTime(askOnce({ bad, honest: chain.asked() }))).balanceCents).toBe(500);
    expect(Date.now() - startMs).toBeLessThan(2 * GRACE_MS);
  });

  it.each([never, refusing('down', 503)])(
    'asks again if the bad node brings a block and no proofs',
    async (activity) => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      const [honest, next] = [chain.fork(), chain.fork().grow(1)];
      const headers = (query: { from: number; limit: number }) =>
        after(500, () => Object.assign(honest, next).headers(query));
      const report = await withTime(askOnce({ bad: chain.asked({ headers, activity }), honest: honest.asked() }));
      expect(report).toMatchObject({ height: 3, balanceCents: 500 });
    },
  );

  it('reports each new block while the bad node hangs', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    const [honest, startMs] = [chain.fork(), Date.now()];
    const nodes = nodesOf({ bad: chain.asked({ network: never, headers: never }), honest: honest.asked() });
    const reports = (await withTime(WalletWatch.open(SHOP, nodes))).follow(nodes);
    const next = async () => (await withTime(reports.next())).value as WalletReport;
    const first = await next();
    expect(Date.now() - startMs).toBeLessThan(2 * GRACE_MS);
    expect([first.balanceCents, first.nodes.get('bad')]).toEqual([500, { state: 'asking' }]);
    honest.grow(1);
    expect(newsOf(await next())).toEqual([['confirmed', 2, 2]]);
    await reports.return();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('following a reorganisation', () => {
  it('reports the new block of a payment that has moved during a restart, and does not call it undone', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const { chain, payment } = paidChain();
    const winner = chain.fork(1).grow(1);
    winner.mine('miner', [payment]);
    let isDown = false;
    const one = chain.asked({
      headers: (query) => (isDown ? Promise.reject(new Error('down')) : Promise.resolve(chain.headers(query))),
      activity: (key) => after(GRACE_MS / 2, () => chain.activity(key)),
    });
    const nodes = nodesOf({ one });
    const reports = (await WalletWatch.open(SHOP, nodes)).follow(nodes);
    await withTime(reports.next());
    isDown = true;
    expect((await withTime(reports.next())).value?.balanceCents).toBeNull();
    isDown = false;
    Object.assign(chain, winner);
    const { value } = await withTime(reports.next());
    expect(value).toMatchObject({
      balanceCents: 500,
      news: [{ change: 'counted' }],
      items: [{ height: 3, confirmations: 1 }],
    });
    await reports.return();
  });
});

describe('the network of a light wallet', () => {
  const slowly = (node: WalletNode): WalletNode => ({
    ...node,
    network: () => new Promise((resolve) => setImmediate(() => resolve(node.network()))),
  });
  const nodes = nodesOf({ quick: new ChainNode(otherParams).asked(), slow: slowly(paidChain().chain.asked()) });

  it('is not chosen by the first node that answers', async () => {
    const found = `quick has ${otherParams.genesis.hash}, slow has ${coinParams.genesis.hash}`;
    await expect(WalletWatch.open(SHOP, nodes)).rejects.toMatchObject({
      code: 'other-network',
      detail: `the nodes have different genesis blocks: ${found}`,
    });
  });

  it('is chosen by a given genesis block', async () => {
    const report = await (await WalletWatch.open(SHOP, nodes, { genesis: coinParams.genesis.hash })).once(nodes);
    expect([report.balanceCents, report.nodes.get('quick')?.state]).toEqual([500, 'other-network']);
    await expect(WalletWatch.open(SHOP, nodes, { genesis: 'ab'.repeat(32) })).rejects.toThrow(/no node has this/);
  });

  it('does not take easier rules under the name of the real genesis block', async () => {
    const liar = new ChainNode().asked({ network: async () => ({ ...networkOf(coinParams), maxFutureSeconds: 9 }) });
    await expect(WalletWatch.open(SHOP, nodesOf({ liar }))).rejects.toThrow(/liar: the parameters give the genesis/);
  });

  it.each([
    ['no-coins', SHOP, nodesOf({ one: new ChainNode(createParams({ network: 'plain', difficulty: 0 })).asked() })],
    ['bad-wallet', 'shop', nodesOf({ one: new ChainNode().asked() })],
    ['bad-argument', SHOP, [new ChainNode().asked()] as never],
  ])('fails with %s', async (code, key, given) => {
    await expect(WalletWatch.open(key, given)).rejects.toMatchObject({ code });
  });
});
