import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HealthService } from '../../src/node/api/ops/health.service.js';
import { SimNetwork } from '../support/sim-network.js';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

describe.each([-5 * MINUTE_MS, DAY_MS, -DAY_MS])('when the wall clock of a node jumps by %i ms', (jumpMs) => {
  let net: SimNetwork;
  beforeEach(async () => {
    net = new SimNetwork();
    for (const name of ['n1', 'n2', 'n3']) await net.add(name, { bootstrap: name === 'n1' ? [] : ['n1'] });
    await net.meshed();
    await net.mine('n1', 3);
    await net.converged();
    // Sessions must last this long for their end to count as a lost peer.
    await net.pass(MINUTE_MS);
  });
  afterEach(() => net.close());

  const isConnected = (name: string): boolean => net.node(name).peers.views.summary().connected === 2;

  it('keeps its sessions and reports correct latencies', async () => {
    net.jumpClock('n3', jumpMs);
    await net.pass(MINUTE_MS);
    expect(isConnected('n3')).toBe(true);
    const latencies = net
      .node('n3')
      .peers.views.list()
      .map(({ latencyMs }) => latencyMs!);
    for (const latencyMs of latencies) expect(latencyMs).toBeLessThan(1_000);
    expect(Math.min(...latencies)).toBeGreaterThan(0);
  });

  it('redials lost peers as quickly as without the jump', async () => {
    net.partition(['n1', 'n2'], ['n3']);
    await net.pass(10_000);
    expect(net.node('n3').peers.views.summary().connected).toBe(0);
    net.jumpClock('n3', jumpMs);
    net.heal();
    await net.until('n3 has its peers', () => isConnected('n3'), 20_000);
  });

  it('detects unreachable peers, and reconnects when they return', async () => {
    net.partitionSilently(['n1', 'n2'], ['n3']);
    await net.pass(1_000);
    net.jumpClock('n3', jumpMs);
    await net.until('the sessions end', () => net.node('n3').peers.views.summary().connected === 0, 40_000);
    net.heal();
    await net.until('n3 has its peers', () => isConnected('n3'), 20_000);
  });

  it('syncs immediately, or once the clock is corrected if the blocks appear to be from the future', async () => {
    net.partition(['n1', 'n2'], ['n3']);
    await net.mine('n1', 20);
    net.jumpClock('n3', jumpMs);
    net.heal();
    if (jumpMs === -DAY_MS) {
      await net.pass(3 * MINUTE_MS);
      expect(net.node('n3').chain.tip.height).toBe(3);
      net.jumpClock('n3', DAY_MS);
    }
    await net.converged(undefined, 70_000);
    expect(net.node('n3').chain.tip.height).toBe(23);
    expect(net.node('n3').peers.controls.bans()).toEqual([]);
  });

  it('mines without delay if the rules allow its timestamps', async () => {
    net.jumpClock('n3', jumpMs);
    await net.post('n3', 'after the jump');
    if (jumpMs === -DAY_MS) return;
    await net.mine('n3', 1);
    expect(net.node('n3').chain.tip.height).toBe(4);
    expect(net.node('n3').mempool.size).toBe(0);
  });
});

describe('when a clock that was three hours ahead is corrected', () => {
  const AHEAD_MS = 180 * MINUTE_MS;
  let net: SimNetwork;
  beforeEach(async () => {
    net = new SimNetwork();
    for (const name of ['n1', 'n2', 'n3']) await net.add(name, { bootstrap: name === 'n1' ? [] : ['n1'] });
    await net.meshed();
    await net.mine('n1', 3);
    await net.converged();
    net.jumpClock('n3', AHEAD_MS);
    await net.post('n3', 'from the future');
    await net.mine('n3', 5);
    await net.pass(MINUTE_MS);
  });
  afterEach(() => net.close());

  /**
   * Checks that the chain stays at `height`, even once n3's old branch, which has more work, is no longer in the
   * future.
   */
  const staysAt = async (height: number): Promise<void> => {
    await net.pass(90 * MINUTE_MS);
    await net.converged();
    expect(net.nodes.map(({ chain }) => chain.tip.height)).toEqual([height, height, height]);
    expect(net.node('n3').app.get(HealthService).warnings()).toEqual([]);
  };

  it("removes the node's blocks from the chain and returns their entries to the mempool", async () => {
    const health = net.node('n3').app.get(HealthService);
    expect(health.warnings()).toEqual([expect.stringMatching(/^clock: .* ahead of most peers/)]);
    expect(net.node('n3').chain.tip.height).toBe(8);
    expect(net.node('n3').mempool.size).toBe(0);
    net.jumpClock('n3', -AHEAD_MS);
    await net.until('the blocks are removed', () => net.node('n3').chain.tip.height === 3, MINUTE_MS);
    expect(net.node('n3').mempool.size).toBe(1);
    await net.mine('n3', 1);
    await net.converged();
    expect(net.node('n1').mempool.size).toBe(0);
    await staysAt(4);
  });

  it("adopts the other nodes' chain, even after a restart", async () => {
    await net.mine('n1', 2);
    await net.stop('n3');
    net.jumpClock('n3', -AHEAD_MS);
    await net.restart('n3');
    await net.converged(undefined, 2 * MINUTE_MS);
    await staysAt(5);
  });
});

describe('when a machine wakes from sleep', () => {
  let net: SimNetwork;
  afterEach(() => net.close());

  it('detects dead sessions within seconds, and redials peers that were unreachable', async () => {
    net = new SimNetwork();
    const settings = { NETWORK_HEARTBEAT_SECONDS: '60' };
    await net.add('n1', { settings });
    await net.add('n2', { settings, bootstrap: ['n1'] });
    await net.meshed();
    await net.pass(MINUTE_MS);
    net.partitionSilently(['n1'], ['n2']);
    // On Linux, monotonic time and timers stop during sleep.
    net.jumpClock('n2', 60 * MINUTE_MS);
    await net.until('n2 finds its session dead', () => net.node('n2').peers.views.summary().connected === 0, 4_000);
    await net.pass(2 * MINUTE_MS);
    net.heal();
    net.jumpClock('n2', 60 * MINUTE_MS);
    await net.until('n2 has its peer', () => net.node('n2').peers.views.summary().connected === 1, 4_000);
  });
});

describe('when the clocks of all nodes jump together', () => {
  it('keeps mining and converging', async () => {
    const net = new SimNetwork();
    const names = ['n1', 'n2', 'n3', 'n4'];
    for (const name of names) await net.add(name, { autoMine: true, bootstrap: name === 'n1' ? [] : ['n1'] });
    await net.meshed();
    for (const jumpMs of [-5 * MINUTE_MS, DAY_MS, 2 * MINUTE_MS]) {
      for (const name of names) net.jumpClock(name, jumpMs);
      net.partition(['n1', 'n2'], ['n3', 'n4']);
      for (const name of names) await net.post(name, `${name} after ${jumpMs}`);
      await net.pass(5_000);
      net.heal();
      await net.converged(undefined, 60_000);
    }
    await net.until('all entries are mined', () => net.nodes.every(({ mempool }) => mempool.size === 0), 60_000);
    expect(net.violations).toEqual([]);
    await net.close();
  });
});
