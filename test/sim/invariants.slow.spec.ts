import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Faults } from '../../src/node/base/common/faults.js';
import { DATABASE } from '../../src/node/base/common/injection-keys.js';
import { PeerStore } from '../../src/node/core/peers/address-book/peer.store.js';
import {
  boundedMemory,
  checkInvariants,
  eachEntryOnce,
  noSyncStuck,
  noViolations,
  nobodyBanned,
  oneTip,
  sameHashes,
  type Invariant,
} from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';

/** A check that cannot fail proves nothing, so each invariant must be shown to detect its violation. */
describe('the invariants of a simulation', () => {
  let net: SimNetwork;
  beforeEach(async () => {
    net = new SimNetwork({ seed: 24 });
    for (const name of ['a', 'b']) await net.add(name);
  });
  afterEach(() => net.close());
  const linesOf = async (invariant: Invariant): Promise<string[]> => {
    const lines: string[] = [];
    for await (const line of invariant(net)) lines.push(line);
    return lines;
  };

  it('hold for two idle nodes', async () => {
    await checkInvariants(net);
  });

  it('include that no node logs an unexpected fault', async () => {
    net.expectFaults(/the disk is on fire/);
    net.node('a').app.get(Faults).report(new Error('the disk is on fire'));
    net.node('b').chain.events.once('tip', () => {
      throw new Error('a broken listener');
    });
    await net.mine('b', 1);
    await expect(net.close()).rejects.toThrow(/^seed 24: b logged an unexpected fault: .*a broken listener/);
  });

  it('detect different tips, and the height at which the chains diverge', async () => {
    await net.mine('a', 2);
    await net.mine('b', 1);
    expect(await linesOf(oneTip)).toHaveLength(2);
    expect(await linesOf(sameHashes)).toEqual([
      expect.stringMatching(/^at height 1 a has [0-9a-f]{64}, b [0-9a-f]{64}$/),
    ]);
    await expect(checkInvariants(net)).rejects.toThrow('seed 24');
  });

  it('detect an entry that a node lacks', async () => {
    await net.post('a', 'for all');
    expect(await linesOf(eachEntryOnce)).toEqual(['"for all" is in 0 places at b']);
  });

  it('detect a drop in chain work, as when a node restarts without its disk', async () => {
    await net.add('durable', { isDurable: true });
    await net.mine('durable', 3);
    await net.kill('durable');
    await net.restart('durable');
    expect(await linesOf(noViolations)).toEqual([]);
    await net.kill('durable');
    net.eraseDisk('durable');
    await net.restart('durable');
    expect(await linesOf(noViolations)).toEqual([expect.stringContaining('durable had more chain work')]);
  });

  it('detect a ban, unless the scenario allows it', async () => {
    const store = new PeerStore(net.node('a').app.get(DATABASE), () => {});
    store.saveBan({ subject: 'host:b', untilMs: net.clock.nowMs() + 1_000, code: 'high-hash' });
    expect(await linesOf(nobodyBanned())).toEqual(['a has banned host:b for high-hash']);
    expect(await linesOf(nobodyBanned('b'))).toEqual([]);
  });

  it('detect an unfinished sync and leaked timers', async () => {
    await net.mine('a', 1);
    const late = await net.add('late', { bootstrap: ['a'] });
    await net.until('the late node is syncing', () => late.peers.syncStatus().state !== 'idle');
    expect(await linesOf(noSyncStuck)).toEqual([expect.stringContaining('late is in sync state')]);
    for (let count = 0; count < 200; count++) net.clock.after(1e9, () => {});
    expect(await linesOf(boundedMemory)).toEqual([expect.stringContaining('timers are set')]);
  });
});
