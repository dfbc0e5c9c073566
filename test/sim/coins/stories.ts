// Fixed situations in a network with coins. coins.slow.spec.ts plays all of them, and mutants.mjs names some.
import assert from 'node:assert/strict';
import type { Hash } from '../../../src/consensus/codec.js';
import type { Node } from '../../../src/node/node.js';
import { accept, mineOn, storedBlock } from '../../support/chain-builders.js';
import { minePaying, modelOf, outputsFor, rawPayment, walletOf } from '../../support/coins.js';
import { brokenRule } from '../../support/rule-code.js';
import type { Scenario } from '../scenario.js';
import { judgeBlocks } from './bad-blocks.js';
import { CoinNetwork, WITH_COINS, metricOf } from './network.js';

const MINE_WHEN_NEEDED = { autoMine: true, mineEmptyBlocks: 'never' } as const;

/** The ids in the tip's block, without the coinbase. */
function idsInTip({ chain }: Node): Hash[] {
  const [, ...rest] = storedBlock(chain, chain.tip.hash).transactions;
  return rest.map(({ id }) => id);
}

/** Starts `a` and `b`, and returns two mature rewards of `a`. */
async function startWithTwoRewards(coins: CoinNetwork) {
  await coins.start(['a', 'b']);
  await coins.mine('a', 4);
  const [one, other] = coins.spendable('a', 'a');
  assert.ok(one && other);
  return [one, other] as const;
}

export const STORIES: Readonly<Record<string, (coins: CoinNetwork) => Promise<void>>> = {
  'a block that breaks a rule is refused with its code': judgeBlocks,

  async 'the reward halves, and mining goes on when it has run out'(coins) {
    await coins.start(['a', 'b'], { settings: { COINS_HALVING_INTERVAL: '2' } });
    await coins.mine('a', 4);
    assert.equal(coins.balanceAt('b', 'a'), 5_000 + 2_500 + 2_500 + 1_250);
    // The last blocks are more than 32 halvings from the first.
    await coins.mine('b', 70);
    await coins.checkAll();
  },

  async 'a payment is relayed and mined before an older entry, and its fee goes to the miner'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b', 'c']);
    await coins.fund();
    const text = await net.post('a', 'hello');
    const payment = await coins.pay('a', ['a', 'shop', 500, 7]);
    await net.converged();
    await coins.mine('c', 1);
    assert.deepEqual(idsInTip(net.node('b')), [payment.id, text]);
    assert.deepEqual(
      ['a', 'shop', 'c'].map((wallet) => coins.balanceAt('b', wallet)),
      [4_493, 500, 5_007],
    );
    await coins.checkAll();
  },

  async 'an immature reward is refused, and accepted one block later'(coins) {
    await coins.start(['a', 'b']);
    await coins.mine('a', 2);
    const early = coins.prepare('a', ['a', 'shop', 5], modelOf(coins.net.node('a').chain).outputsOf(walletOf('a').key));
    assert.equal((await coins.post('a', early))?.code, 'bad-txns-premature-spend-of-coinbase');
    await coins.mine('b', 1);
    assert.equal(await coins.post('a', early), undefined);
    await coins.mine('a', 1);
    await coins.checkAll();
  },

  async 'payments are mined by fee rate, with parents first'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    await coins.fund();
    await coins.mine('b', 1);
    const parent = await coins.pay('a', ['a', 'shop', 1_000, 1]);
    await net.converged();
    const child = await coins.pay('b', ['shop', 'eve', 500, 90]);
    const other = await coins.pay('b', ['b', 'eve', 500, 20]);
    await net.converged();
    await coins.mine('a', 1);
    assert.deepEqual(idsInTip(net.node('b')), [other.id, parent.id, child.id]);
    await coins.checkAll();
  },

  async 'a conflict is refused, even with a higher fee and in the same commit'(coins) {
    await coins.start(['a', 'b']);
    await coins.fund();
    const first = coins.prepare('a', ['a', 'shop', 500, 0]);
    const second = coins.prepare('a', ['a', 'shop', 500, 100]);
    const [forFirst, forSecond] = await coins.postTogether('a', [first, second]);
    assert.equal(forFirst, undefined);
    assert.partialDeepStrictEqual(forSecond, { code: 'txn-mempool-conflict', conflictsWith: first.id });
    await coins.net.converged();
    assert.equal((await coins.post('b', second))?.code, 'txn-mempool-conflict');
    await coins.mine('b', 1);
    const refusal = await coins.post('b', second);
    assert.partialDeepStrictEqual(refusal, { code: 'bad-txns-inputs-missingorspent', conflictsWith: first.id });
    await coins.checkAll();
  },

  async 'the loser of a double spend and its descendants are dropped everywhere, and the rest returns'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b', 'c', 'd'], { isDurable: true });
    await coins.fund();
    await coins.mine('c', 2);
    net.partition(['a', 'b'], ['c', 'd']);
    const winner = await coins.pay('c', ['a', 'eve', 4_000]);
    const loser = await coins.pay('a', ['a', 'shop', 4_000]);
    const child = await coins.pay('a', ['shop', 'd', 3_000]);
    const innocent = await coins.pay('a', ['b', 'eve', 100]);
    const text = await net.post('a', 'survives');
    await coins.mine('a', 1);
    const grandchild = await coins.pay('b', ['d', 'b', 2_000]);
    await coins.mine('c', 2);
    await coins.heal();
    await net.converged();
    assert.deepEqual(net.node('d').mempool.ids().sort(), [innocent.id, text].sort());
    assert.partialDeepStrictEqual(coins.statusAt('b', loser), { status: 'dropped', conflictsWith: winner.id });
    assert.partialDeepStrictEqual(coins.statusAt('b', grandchild), { status: 'dropped', conflictsWith: null });
    for (const name of ['a', 'b']) {
      await net.kill(name);
      await net.restart(name);
      assert.equal([loser, child, grandchild].map((payment) => coins.holders(payment)).join(''), '');
      await net.meshed();
      await coins.mine(name, 2);
    }
    assert.partialDeepStrictEqual(coins.statusAt('b', loser), { status: 'dropped', conflictsWith: winner.id });
    assert.equal(coins.statusAt('b', grandchild)?.status, 'dropped');
    assert.equal(coins.balanceAt('a', 'shop'), 0);
    await coins.checkAll();
  },

  async 'the spends of an undone reward are dropped, and the miner rests'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    net.partition(['a'], ['b']);
    await coins.mine('a', 3);
    const mined = await coins.pay('a', ['a', 'shop', 5_000]);
    await coins.mine('a', 1);
    const pending = await coins.pay('a', ['a', 'shop', 5_000]);
    await coins.mine('b', 5);
    await coins.heal();
    for (const payment of [mined, pending]) assert.equal(coins.statusAt('a', payment)?.status, 'dropped');
    net.node('a').miner.setSettings(MINE_WHEN_NEEDED);
    await net.pass(60_000);
    assert.deepEqual([net.node('a').chain.tip.height, coins.balanceAt('b', 'a')], [5, 0]);
    await coins.checkAll();
  },

  async 'a late joiner syncs chains of payments that cross the blocks of a batch'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    await coins.fund();
    let last = await coins.pay('a', ['a', 'shop', 4_000]);
    for (let block = 0; block < 40; block++) {
      last = await coins.pay('a', ['shop', 'eve', 10, 1], outputsFor('shop', last));
      await net.mine('a', 1);
    }
    const pending = [await coins.pay('a', ['eve', 'd', 200]), await coins.pay('a', ['d', 'b', 199])];
    await net.add('c', { bootstrap: ['a'] });
    await net.converged();
    assert.deepEqual(
      pending.map((payment) => coins.holders(payment)),
      ['abc', 'abc'],
    );
    await coins.checkAll();
  },

  async 'pending payments survive a power cut, unless they lose in the meantime'(coins) {
    const { net } = coins;
    const cutPower = net.simulatePowerCuts('a');
    await coins.start(['a', 'b'], { isDurable: true });
    await coins.fund();
    await coins.mine('b', 1);
    net.partition(['a'], ['b']);
    const kept = [await coins.pay('a', ['b', 'shop', 500]), await coins.pay('a', ['shop', 'eve', 400])];
    const rival = coins.prepare('a', ['a', 'd', 500]);
    const lost = await coins.pay('a', ['a', 'c', 500]);
    await cutPower();
    await net.restart('a');
    assert.equal((await coins.post('a', rival))?.code, 'txn-mempool-conflict');
    await cutPower();
    assert.equal(await coins.post('b', rival), undefined);
    await coins.mine('b', 1);
    await net.restart('a');
    await coins.heal();
    assert.deepEqual(
      [...kept, lost].map((payment) => coins.holders(payment)),
      ['ab', 'ab', ''],
    );
    await coins.checkAll();
  },

  async 'a compact block of payments is rebuilt'(coins) {
    await coins.start(['a', 'b']);
    await coins.fund();
    await coins.payInChain('a', ['a', 'shop', 1, 3], 150);
    await coins.net.converged();
    await coins.mine('a', 1);
    assert.equal(await metricOf(coins.net.node('b'), 'minichain_compact_blocks_total'), 1);
    assert.equal(coins.balanceAt('b', 'shop'), 150);
    await coins.checkAll();
  },

  async 'a miner claims only the fees of the payments that fit'(coins) {
    await coins.start(['a'], { settings: { BLOCKCHAIN_MAX_BLOCK_BYTES: '32768' } });
    await coins.mine('a', 3);
    await coins.payInChain('a', ['a', 'shop', 1, 2], 200);
    await coins.mine('a', 1);
    assert.ok(coins.net.node('a').mempool.size > 0, 'all payments fit into one block');
    await coins.mine('a', 1);
    assert.equal(coins.balanceAt('a', 'shop'), 200);
    await coins.checkAll();
  },

  async 'a long chain of payments returns whole, although its children return first'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    await coins.fund();
    net.partition(['a'], ['b']);
    await coins.payInChain('a', ['a', 'shop', 1], 1_200);
    await coins.mine('a', 2);
    await coins.pay('a', ['shop', 'eve', 1]);
    await coins.mine('b', 3);
    await coins.heal();
    await net.converged();
    assert.equal(net.node('b').mempool.size, 1_201);
    await coins.mine('b', 2);
    assert.equal(coins.balanceAt('a', 'shop'), 1_199);
    await coins.checkAll();
  },

  async 'a payment from another branch is refused without blame, and fetched again after the next block'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    net.partition(['a'], ['b']);
    await coins.mine('a', 3);
    await coins.mine('b', 3);
    const payment = await coins.pay('a', ['a', 'shop', 500]);
    await coins.heal();
    assert.equal(coins.holders(payment), 'a');
    // While the tie lasts, the payment is not sent again.
    await net.pass(120_000);
    await coins.checkAll();
    assert.equal(await metricOf(net.node('b'), 'minichain_mempool_refused_total', 'bad-txns-inputs-missingorspent'), 1);
    coins.give('a', minePaying(net.node('a').chain.tip, 'c'));
    await net.pass(5_000);
    assert.equal(coins.holders(payment), 'ab', 'the refused payment was not fetched again');
    await coins.checkAll();
  },

  async 'a payment is fetched again once its rival has lost to a third'(coins) {
    const { net } = coins;
    const [one, other] = await startWithTwoRewards(coins);
    net.partition(['a'], ['b']);
    const payment = await coins.pay('a', ['a', 'shop', 500], [one]);
    const rival = await coins.pay('b', ['a', 'eve', 9_000], [one, other]);
    const holders = (): string[] => [coins.holders(payment), coins.holders(rival)];
    await coins.heal();
    assert.deepEqual(holders(), ['a', 'b']);
    coins.give('a', minePaying(net.node('a').chain.tip, 'c', [coins.prepare('a', ['a', 'd', 1], [other])]));
    await net.pass(5_000);
    assert.deepEqual(holders(), ['ab', '']);
    await coins.checkAll();
  },

  async 'a payment that all nodes have dropped is relayed when it is posted again'(coins) {
    const { net } = coins;
    await coins.start(['a', 'b']);
    const { chain } = net.node('a');
    await coins.mine('a', 3);
    const payment = await coins.pay('a', ['a', 'shop', 500]);
    await net.converged();
    const { hash } = chain.tip;
    coins.extend('a', chain.genesis.hash, 4);
    await net.pass(5_000);
    coins.extend('a', hash, 2);
    await net.pass(5_000);
    assert.equal(coins.statusAt('a', payment)?.status, 'dropped');
    assert.equal(await coins.post('a', payment), undefined);
    await net.pass(1_000);
    assert.equal(coins.holders(payment), 'ab', 'the payment was not relayed again');
    await coins.checkAll();
  },

  async 'a returned payment reaches a peer that has dropped it'(coins) {
    const { net } = coins;
    const [one, other] = await startWithTwoRewards(coins);
    const payment = await coins.pay('a', ['a', 'shop', 500], [one]);
    await net.converged();
    const [a, b] = [net.node('a').chain, net.node('b').chain];
    const fork = a.tip;
    // The two nodes follow different blocks of a tie. The rival in b's block needs a parent that will lose.
    const parent = coins.prepare('a', ['a', 'a', 5_000], [other]);
    const rival = coins.prepare('a', ['a', 'eve', 9_000], [one, ...outputsFor('a', parent)]);
    coins.give('a', minePaying(fork, 'c', [payment]));
    coins.give('b', minePaying(b.tip, 'd', [parent, rival]));
    await net.pass(5_000);
    // At its next tip, b asks for the payment once more, in vain.
    coins.give('a', minePaying(a.tip, 'c'));
    coins.give('b', minePaying(b.tip, 'd'));
    await net.pass(5_000);
    const first = minePaying(fork, 'c', [coins.prepare('a', ['a', 'd', 1], [other])]);
    coins.give('b', first);
    coins.extend('b', first.hash, 2);
    await net.pass(20_000);
    assert.equal(coins.holders(payment), 'ab', 'the returned payment did not arrive');
    await coins.checkAll();
  },

  async 'a network without coins refuses payments and rewards as unknown kinds'(coins) {
    const { net } = coins;
    await coins.start(['a'], { settings: { COINS_ENABLED: 'false' } });
    const { chain, mempool } = net.node('a');
    const genesis = chain.genesis.hash;
    const payment = rawPayment(['a', 'shop'], [{ id: genesis, index: 0 }], [1], genesis);
    for (const block of [minePaying(chain.tip, 'a'), mineOn(chain.tip, [payment])]) {
      const code = brokenRule(() => accept(chain, block));
      assert.equal(code, 'bad-txn-kind', `a block with coins is ${code ?? 'valid'}`);
    }
    const results = await net.clock.during('a judges the payment', mempool.acceptFromPeer([payment], 'b'));
    assert.deepEqual(results, [{ id: payment.id, result: 'bad-txn-kind' }]);
  },
};

export function coinStory(name: string): Scenario {
  const story = STORIES[name];
  if (story === undefined) throw new Error(`there is no story "${name}"`);
  return { name, nodes: 4, settings: WITH_COINS, run: ({ net }) => story(new CoinNetwork(net)) };
}
