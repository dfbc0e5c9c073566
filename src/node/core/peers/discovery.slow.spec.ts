import { describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { greet, openHost, type PeersHost } from '../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../test/support/scripted-peer.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import type { VirtualClock } from '../../../playground/simulation/virtual-clock.js';

describe('Discovery', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let hosts: PeersHost[];
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, hosts, open } = network));

  const ask = async (peer: ScriptedPeer): Promise<string[]> => {
    const request = peer.session.request({ $case: 'getPeers', value: {} }, 'peers', 5_000);
    const { peers } = await clock.during('a response', request);
    return peers.map(({ address }) => address);
  };
  const known = (host: PeersHost): string[] => host.peers.views.list().map(({ address }) => address);

  it('builds a full mesh from nodes that know only one bootstrap node', async () => {
    const members = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) =>
      open(name, name === 'a' ? {} : { bootstrap: ['a:9000'] }),
    );
    await clock.until('a full mesh', () => members.every((host) => host.connected().length === 5), 5_000);
  });

  it('builds a full mesh from a chain of bootstrap nodes', async () => {
    const names = ['a', 'b', 'c', 'd', 'e'];
    const members = names.map((name, index) =>
      open(name, index === 0 ? {} : { bootstrap: [`${names[index - 1]}:9000`] }),
    );
    await clock.until('a full mesh', () => members.every((host) => host.connected().length === 4), 10_000);
  });

  it('introduces a new peer and the existing inbound peers to each other', async () => {
    const host = open('a');
    const [x, y] = [await greet(net, host, 'x'), await greet(net, host, 'y')];
    await clock.advance(50);
    expect(x.last('peers')).toEqual({ peers: [{ address: 'y:9000' }] });
    expect(await ask(y)).toEqual(['x:9000', 'y:9000']);
  });

  it('passes on only learnt addresses that it has reached', async () => {
    const host = open('a');
    const attacker = await greet(net, host, 'liar');
    attacker.session.notify({ $case: 'peers', value: { peers: [{ address: 'nowhere:1' }, { address: 'real:9000' }] } });
    open('real');
    await clock.advance(2_000);
    const other = await greet(net, host, 'other');
    const served = await ask(other);
    expect(served).toContain('real:9000');
    expect(served).not.toContain('nowhere:1');
    expect(known(host)).toContain('nowhere:1');
  });

  it('ignores wildcard, malformed and remote loopback addresses, and its own address', async () => {
    const host = open('a');
    const peer = await greet(net, host, 'x');
    const before = known(host);
    const addresses = [
      '0.0.0.0:9000',
      '[::]:9000',
      'a:9000',
      '127.0.0.1:80',
      'localhost:80',
      'no port',
      '',
      'x'.repeat(400),
      'h:70000',
    ];
    peer.session.notify({ $case: 'peers', value: { peers: addresses.map((address) => ({ address })) } });
    await clock.advance(2_000);
    expect(known(host)).toEqual(before);
  });

  it('bans a peer that sends more than 100 addresses in one message', async () => {
    const host = open('a');
    const peer = await greet(net, host, 'x');
    const peers = Array.from({ length: 101 }, (_, index) => ({ address: `h${index}:1` }));
    peer.session.notify({ $case: 'peers', value: { peers } });
    await clock.advance(50);
    expect(peer.closedBecause).toBe('banned: oversized-message');
  });

  it('keeps the book bounded under a flood of addresses, and still finds honest nodes', async () => {
    const host = open('a');
    const attacker = await greet(net, host, 'liar');
    for (let round = 0; round < 30; round++) {
      const peers = Array.from({ length: 100 }, (_, index) => ({ address: `h${round}x${index}:1` }));
      attacker.session.notify({ $case: 'peers', value: { peers } });
    }
    await clock.advance(1_000);
    expect(host.peers.views.summary().known).toBeLessThanOrEqual(1_001);
    const honest = await greet(net, host, 'honest');
    open('found');
    honest.session.notify({ $case: 'peers', value: { peers: [{ address: 'found:9000' }] } });
    await clock.advance(60_000);
    expect(host.connected()).toContain('found');
  });

  it('finds the network again after a restart, without its bootstrap node', async () => {
    const dataDir = temporaryDirectory();
    for (const name of ['boot', 'b', 'c']) open(name, name === 'boot' ? {} : { bootstrap: ['boot:9000'] });
    const first = openHost(net, 'a', { bootstrap: ['boot:9000'], dataDir });
    await clock.until('the node is connected to all others', () => first.connected().length === 3, 5_000);
    // Give the node time to verify the addresses of its inbound peers by dialling them.
    await clock.advance(20_000);
    first.close();
    hosts.find(({ name }) => name === 'boot')!.peers.stop();
    await clock.advance(1_000);
    const again = open('a', { dataDir });
    await clock.until('the node has reconnected', () => again.connected().length >= 1, 60_000);
  });

  it('reconnects the halves of a long partition even if their bootstrap node is gone', async () => {
    const names = ['a', 'b', 'c', 'd'];
    const boot = open('boot');
    const members = names.map((name) => open(name, { bootstrap: ['boot:9000'] }));
    const isMeshed = (): boolean =>
      members.every((host) => names.every((name) => name === host.name || host.connected().includes(name)));
    await clock.until('a full mesh', isMeshed, 10_000);
    await clock.advance(20_000);
    boot.peers.stop();
    net.partition(['a', 'b'], ['c', 'd']);
    await clock.advance(30 * 60_000);
    net.heal();
    await clock.until('a full mesh again', isMeshed, 5 * 60_000);
  });
});
