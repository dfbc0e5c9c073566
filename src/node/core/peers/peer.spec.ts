import { beforeEach, describe, expect, it } from 'vitest';
import { genesisNode } from '../../../../test/support/chain-builders.js';
import { MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { linkTo } from '../../../../test/support/scripted-peer.js';
import { SeededRandom } from '../../../playground/simulation/seeded-random.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { Peer } from './peer.js';

describe('Peer', () => {
  let net: MemoryNetwork;
  beforeEach(() => {
    net = new MemoryNetwork(new VirtualClock(), new SeededRandom(1));
  });

  const peerWith = (...names: string[]): Peer => {
    const { peer } = linkTo(net, 'x', {}, genesisNode());
    const { identity, session, direction, dialled, tip, connectedAtMs, lastSeenMs, budget, allowances } = peer;
    const named = { ...identity, features: new Set(names) };
    return new Peer({
      identity: named,
      session,
      direction,
      dialled,
      tip,
      connectedAtMs,
      lastSeenMs,
      budget,
      allowances,
    });
  };

  it('is sent a body that requires a feature only if its Hello announces that feature', () => {
    const wanted = { $case: 'getBlockEntries', value: { hash: Buffer.alloc(32), wanted: Buffer.alloc(0) } } as const;
    const old = peerWith('of-tomorrow');
    expect(old.supports('compact-blocks')).toBe(false);
    expect(() => old.session.notify(wanted)).toThrow('without the feature compact-blocks');
    old.session.notify({ $case: 'getPeers', value: {} });
    const today = peerWith('compact-blocks', 'of-tomorrow');
    expect(today.supports('compact-blocks')).toBe(true);
    today.session.notify(wanted);
  });

  it('follows the most work, unless its Hello says that it follows final blocks', () => {
    expect(peerWith('compact-blocks', 'of-tomorrow').followsMostWork).toBe(true);
    expect(peerWith('finality').followsMostWork).toBe(false);
  });
});
