import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { accept, acceptBatch, mineChain, mineOn, openChain } from '../../../../../test/support/chain-builders.js';
import { SettableClock } from '../../../../../test/support/settable-clock.js';
import { SimNetwork } from '../../../../../test/support/sim-network.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { isEntry } from '../../../../consensus/transaction.js';
import { HealthService } from '../../../api/ops/health.service.js';
import type { Node } from '../../../node.js';
import { BlockReader } from '../reads/block-reader.js';
import { ChainStore } from '../store/chain.store.js';
import type { OwnRule } from './own-rule.js';
import { StartingTip } from './starting-tip.js';

/** Refuses entries that begin with `word`. */
function ruleAgainst(word: string, onJudge = (): void => {}): OwnRule {
  const reasonToRefuse: OwnRule['reasonToRefuse'] = (item) => {
    onJudge();
    return isEntry(item) && item.data.startsWith(word) ? `it has ${word}` : undefined;
  };
  return { fromHeight: 1, reasonToRefuse };
}

/** Leaves a stopped node that its rule has kept on a branch with ham, beside one with spam. */
async function stopOnHam(ham: number, spam: number): Promise<{ net: SimNetwork; hamTip: string; spamTip: string }> {
  const net = new SimNetwork({ seed: 1 });
  onTestFinished(() => net.close());
  const { chain } = await net.add('strict', { isDurable: true, bootstrap: ['other'] });
  chain.branches.useOwnRules([ruleAgainst('spam')]);
  const [spamTip, hamTip] = Object.entries({ spam, ham }).map(([word, length]) => {
    const { blocks } = mineChain(chain.genesis, length, (index) => [`${word} ${index}`]);
    acceptBatch(chain, blocks);
    return blocks.at(-1)!.hash;
  });
  expect(chain.tip.hash).toBe(hamTip);
  await net.stop('strict');
  return { net, hamTip: hamTip!, spamTip: spamTip! };
}

describe('a node that starts without a rule of its own', () => {
  it('follows the heavier stored branch, and takes back the entries of the other', async () => {
    const { net, spamTip } = await stopOnHam(2, 3);
    const { chain, mempool } = await net.restart('strict');
    expect([chain.tip.hash, mempool.size]).toEqual([spamTip, 2]);
  });

  it.each([
    ['a tie', 3, {}],
    ['max_reorg_depth', 4, { BLOCKCHAIN_MAX_REORG_DEPTH: '2' }],
  ])('keeps its tip because of %s, and reads no block', async (_, spam, settings) => {
    const { net, hamTip } = await stopOnHam(3, spam);
    const read = vi.spyOn(BlockReader.prototype, 'bytesOf');
    onTestFinished(() => read.mockRestore());
    expect((await net.restart('strict', settings)).chain.tip.hash).toBe(hamTip);
    expect(read).not.toHaveBeenCalled();
  });

  it('does not return to a branch that it left for a block from the future', () => {
    const clock = new SettableClock(new VirtualClock(), 86_400_000);
    const node = openChain({ clock });
    onTestFinished(() => node.close());
    const { chain } = node;
    const ahead = Math.floor(clock.nowMs() / 1000);
    const now = ahead - 86_400;
    for (const time of [now + 1, now + 2, now + 3, ahead, now + 4]) accept(chain, mineOn(chain.tip, [], { time }));
    clock.offsetMs = 0;
    chain.branches.leaveFuture();
    chain.branches.useOwnRules([]);
    expect(chain.tip.height).toBe(3);
  });

  it('starts although it cannot save the new tip, and changes it once it can', async () => {
    const { net, hamTip, spamTip } = await stopOnHam(2, 3);
    net.expectFaults(/simulated disk fault/);
    const save = vi.spyOn(ChainStore.prototype, 'saveTip').mockImplementationOnce(() => {
      throw new Error('simulated disk fault');
    });
    onTestFinished(() => save.mockRestore());
    const { chain } = await net.restart('strict');
    expect(chain.tip.hash).toBe(hamTip);
    await net.until('the tip changes', () => chain.tip.hash === spamTip);
  });
});

describe('a node that starts with a rule of its own', () => {
  /** Each transaction takes 10 ms to judge. `tips` lists the tips to which the node moves. */
  async function startStrict(net: SimNetwork, word: string): Promise<{ node: Node; tips: string[] }> {
    const tips: string[] = [];
    net.startWatchers.push(({ app, chain, config }) => {
      if (config.node.nodeId !== 'strict') return;
      app.get(StartingTip).ownRules = [ruleAgainst(word, () => net.clock.work(10))];
      chain.events.on('tip', ({ tip }) => void tips.push(tip.hash));
    });
    net.forgetWork('strict');
    return { node: await net.restart('strict'), tips };
  }

  it('judges in steps, and meanwhile is not ready, mines nothing and has no peer', async () => {
    const { net, hamTip } = await stopOnHam(300, 301);
    await net.add('other', { bootstrap: ['strict'] });
    const { node, tips } = await startStrict(net, 'spam');
    const reasons = (): string => node.app.get(HealthService).reasons().join();
    const mined = node.miner.mine(1);
    await net.pass(4_000);
    expect(reasons()).toContain('rules: ');
    expect([tips, node.peers.views.summary().connected]).toEqual([[], 0]);

    const [block] = await net.clock.during('the node mines', mined);
    expect([block!.parent!.hash, tips]).toEqual([hamTip, [block!.hash]]);
    expect(reasons()).not.toContain('rules: ');
    await net.meshed();
  });

  it('judges a side branch in steps before it moves there', async () => {
    const { net, spamTip } = await stopOnHam(301, 300);
    const { node, tips } = await startStrict(net, 'ham');
    await net.pass(4_000);
    expect(node.chain.branches.isChoosing).toBe(true);
    await net.until('the node has chosen', () => !node.chain.branches.isChoosing);
    expect(tips).toEqual([spamTip]);
  });

  it('finishes judging before it accepts a block', async () => {
    const { net, hamTip } = await stopOnHam(20, 21);
    const { node, tips } = await startStrict(net, 'spam');
    expect(node.chain.branches.isChoosing).toBe(true);
    acceptBatch(node.chain, [mineOn(node.chain.tip, ['spam'])]);
    expect([node.chain.tip.hash, tips]).toEqual([hamTip, []]);
  });
});
