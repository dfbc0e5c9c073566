import { beforeEach, describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { HostOptions, PeersHost } from '../../../../../test/support/peers-host.js';

describe('Majority', () => {
  let network: HostNetwork;
  let majority: Map<string, boolean>;
  onHostNetwork((begun) => (network = begun));
  beforeEach(() => {
    majority = new Map();
  });

  const open = (name: string, bootstrap: readonly string[], options: HostOptions = {}): PeersHost => {
    const host = network.open(name, { bootstrap: bootstrap.map((other) => `${other}:9000`), ...options });
    host.peers.events.on('majority', (hasMajority) => majority.set(name, hasMajority));
    return host;
  };
  /** Advances the clock by `ms`, and returns the names of the nodes that have a majority. */
  const after = async (ms: number): Promise<string> => {
    await network.clock.advance(ms);
    const names = [...majority].flatMap(([name, hasMajority]) => (hasMajority ? name : []));
    return names.sort().join(' ');
  };

  it('is true for a node without bootstrap nodes, or with only itself in its list', async () => {
    open('a', []);
    open('b', ['b']);
    expect(await after(2_000)).toBe('a b');
  });

  it('is true on only one side of a partition, and on no side if none has more than half', async () => {
    const names = ['a', 'b', 'c', 'd', 'e'];
    for (const name of names) open(name, names);
    expect(await after(30_000)).toBe('a b c d e');
    network.net.partition(['a', 'b'], ['c', 'd', 'e']);
    expect(await after(2_000)).toBe('c d e');
    network.net.partition(['a', 'b'], ['c', 'd'], ['e']);
    expect(await after(2_000)).toBe('');
    network.net.heal();
    expect(await after(30_000)).toBe('a b c d e');
  });

  it('counts a node only once if it has two addresses in the list', async () => {
    network.net.names.set('b', ['10.0.0.2']).set('b-too', ['10.0.0.2']);
    open('10.0.0.2', []);
    open('a', ['b', 'b-too', 'c', 'd']);
    expect(await after(30_000)).toBe('10.0.0.2');
  });

  it('counts the nodes that a name resolves to, not the name', async () => {
    const ips = [1, 2, 3, 4, 5].map((index) => `10.0.0.${index}`);
    network.net.names.set('seed', ips);
    for (const ip of ips) open(ip, ['seed'], { nodeId: ip, advertised: ':9000' });
    expect(await after(60_000)).toBe(ips.join(' '));
    network.net.partition(ips.slice(0, 2), ips.slice(2));
    expect(await after(60_000)).toBe(ips.slice(2).join(' '));
    // The other nodes are retired, and the name no longer resolves to them.
    network.net.names.set('seed', ips.slice(0, 2));
    network.net.partition(ips.slice(0, 2));
    expect(await after(60_000)).toContain(ips.slice(0, 2).join(' '));
  });

  it('counts a node that dials us but that we cannot dial', async () => {
    open('a', ['b', 'c']);
    const b = open('b', ['a']);
    network.net.listen('b:9000', (channel) => channel.close());
    expect(await after(30_000)).toBe('a b');
    b.close();
    network.hosts.splice(network.hosts.indexOf(b), 1);
    expect(await after(30_000)).toBe('b');
  });
});
