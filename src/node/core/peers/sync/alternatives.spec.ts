import { afterEach, describe, expect, it } from 'vitest';
import { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { openHost, waitUntil, type HostOptions, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';

describe('a node without a free slot', () => {
  const net = new MemoryNetwork(new VirtualClock(), new SeededRandom(1));
  const hosts: PeersHost[] = [];
  afterEach(() => {
    for (const host of hosts.splice(0)) host.close();
  });
  const open = (name: string, options: HostOptions = {}): PeersHost => {
    const host = openHost(net, name, options);
    hosts.push(host);
    return host;
  };

  // Without such suggestions, a node that knows only nodes without free slots would never find a peer.
  it('suggests other addresses to a newcomer that knows no other node', async () => {
    const full = open('full', { maxPeers: 1 });
    const guest = open('guest', { bootstrap: [full.address] });
    await waitUntil(net, () => guest.connected().length === 1);
    const newcomer = open('newcomer', { bootstrap: [full.address] });
    await waitUntil(net, () => newcomer.connected().includes('guest'));
    expect(full.connected()).toEqual(['guest']);
  });

  it('may suggest addresses only once, and only a few', async () => {
    const fullNode = new ScriptedPeer(net, 'teller');
    net.listen(fullNode.address, (channel) => {
      fullNode.open(channel);
      const peers = [{ address: 'elsewhere:9000' }];
      fullNode.session.notify({ $case: 'peers', value: { peers } });
      fullNode.session.notify({ $case: 'peers', value: { peers } });
    });
    const host = open('host', { bootstrap: [fullNode.address] });
    await waitUntil(net, () => fullNode.closedBecause !== undefined);
    expect(fullNode.closedBecause).toBe('unexpected-message');
    expect(host.peers.views.list().map(({ address }) => address)).toContain('elsewhere:9000');

    const babbler = new ScriptedPeer(net, 'babbler');
    net.listen(babbler.address, (channel) => {
      babbler.open(channel);
      const peers = Array.from({ length: 17 }, (_, index) => ({ address: `far${index}:9000` }));
      babbler.session.notify({ $case: 'peers', value: { peers } });
    });
    const other = open('other', { bootstrap: [babbler.address] });
    await waitUntil(net, () => babbler.closedBecause !== undefined);
    expect(babbler.closedBecause).toBe('banned: oversized-message');
    expect(other.peers.views.list().map(({ address }) => address)).toEqual([babbler.address]);
  });

  it('does not accept suggestions from a peer that dialled it', async () => {
    const host = open('host2');
    const dialler = new ScriptedPeer(net, 'dialler');
    dialler.dial(host.address);
    dialler.session.notify({ $case: 'peers', value: { peers: [{ address: 'elsewhere:9000' }] } });
    await waitUntil(net, () => dialler.closedBecause !== undefined);
    expect(dialler.closedBecause).toBe('unexpected-message');
    expect(host.peers.views.list()).toEqual([]);
  });
});
