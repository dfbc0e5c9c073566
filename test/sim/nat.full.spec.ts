import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkInvariants } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';

describe('a node that can dial but not be dialled', () => {
  let net: SimNetwork;
  beforeEach(async () => {
    net = new SimNetwork({ seed: 22 });
    for (const name of ['n1', 'n2', 'n3']) await net.add(name, { bootstrap: name === 'n1' ? [] : ['n1'] });
    await net.add('hidden', { bootstrap: ['n1'], isBehindNat: true });
    await net.meshed();
  });
  afterEach(() => net.close());

  it('has no known address, and only outbound sessions', () => {
    const sessions = net.node('hidden').peers.views.list();
    expect(sessions.map(({ direction }) => direction)).toEqual(['outbound', 'outbound', 'outbound']);
    for (const name of ['n1', 'n2', 'n3']) {
      const { peers } = net.node(name);
      expect(peers.views.list().filter(({ id }) => id === 'hidden')).toMatchObject([
        { direction: 'inbound', connected: true },
      ]);
      expect(peers.views.list().some(({ address }) => address.startsWith('hidden:'))).toBe(false);
    }
  });

  it('receives a new block as quickly as other nodes', async () => {
    const startMs = net.clock.monotonicMs();
    await net.mine('n3', 1);
    await net.until('the hidden node has the block', () => net.node('hidden').chain.tip.height === 1, 1_000);
    // This is less than a heartbeat, so the block was announced rather than polled for.
    expect(net.clock.monotonicMs() - startMs).toBeLessThan(100);
  });

  it('relays its blocks and entries immediately', async () => {
    const startMs = net.clock.monotonicMs();
    const id = await net.post('hidden', 'from behind the wall');
    await net.until('the entry is in every mempool', () => net.nodes.every(({ mempool }) => mempool.has(id)), 1_000);
    await net.mine('hidden', 1);
    await net.until(
      'all have the block',
      () => net.nodes.every(({ chain }) => chain.entries.find(id) !== undefined),
      1_000,
    );
    expect(net.clock.monotonicMs() - startMs).toBeLessThan(200);
  });

  it('delivers a branch mined during a long absence, even if it exceeds one headers message', async () => {
    await net.mine('n1', 10);
    await net.converged();
    net.partition(['n1', 'n2', 'n3'], ['hidden']);
    await net.mine('n2', 40);
    const id = await net.post('hidden', 'written alone');
    await net.mine('hidden', 2_100);
    await net.pass(3_600_000);
    expect(net.nodes.map(({ peers }) => peers.views.summary().connected)).toEqual([2, 2, 2, 0]);
    net.heal();
    await net.converged(undefined, 30_000);
    expect(net.node('n1').chain.tip.height).toBe(2_110);
    for (const { chain } of net.nodes) expect(chain.entries.find(id)).toBeDefined();
    await checkInvariants(net);
  });

  it('abandons the blocks that it mined alone if the others have more work, but keeps the entries', async () => {
    net.partition(['n1', 'n2', 'n3'], ['hidden']);
    await net.post('hidden', 'written alone');
    await net.mine('hidden', 5);
    await net.mine('n2', 40);
    net.heal();
    await net.converged(undefined, 30_000);
    expect(net.node('hidden').chain.tip.height).toBe(40);
    expect(net.node('n3').mempool.size).toBe(1);
    await checkInvariants(net);
  });
});
