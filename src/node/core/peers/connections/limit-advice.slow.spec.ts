import { beforeEach, describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { keyOf } from '../../../../../test/support/test-identity.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { readableLogger, type Logger } from '../../../base/common/logging/logger.js';
import { PRIVATE_RANGES } from '../../../base/config/schema.js';

const MINUTE_MS = 60_000;
const ROUTER = '203.0.113.1';
const SERVER = '192.0.2.1';

describe('A node that is turned away', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const logs = { server: '', laptop: '' };
  beforeEach(() => void Object.assign(logs, { server: '', laptop: '' }));
  const logOf = (side: keyof typeof logs): Logger =>
    readableLogger('info', { write: (line) => void (logs[side] += line) }, false);

  /** Dials from `host` as a node with a key of its own. */
  const join = async (server: PeersHost, host: string, nodeId: string): Promise<ScriptedPeer> => {
    const peer = new ScriptedPeer(net, host, { getPeers: () => ({ $case: 'peers', value: { peers: [] } }) });
    peer.key = keyOf(nodeId);
    peer.dial(server.address);
    peer.sayHello(server.chain.genesis, undefined, { nodeId, advertisedAddress: '' });
    await clock.until('it is decided', () => peer.closedBecause !== undefined || server.connected().includes(nodeId));
    return peer;
  };
  /** A server that keeps peers which answer no pings. */
  const openServer = (name = SERVER, options: Parameters<typeof open>[1] = {}): PeersHost =>
    open(name, { heartbeatSeconds: 3_600, log: logOf('server'), ...options });
  const fill = async (server: PeersHost, hosts: readonly string[]): Promise<void> => {
    for (const [index, host] of hosts.entries()) await join(server, host, `${server.name}-peer-${index}`);
  };

  it.each([
    ['an address', 32, [ROUTER, ROUTER, ROUTER], 'the limit is 3 sessions per address', 'network.trusted_ranges'],
    [
      'a range',
      32,
      [2, 3, 4, 5, 6, 7].map((n) => `203.0.7.${n}`),
      'the limit is 6 sessions from 203.0.0.0/16',
      'network.trusted_ranges',
    ],
    ['all slots', 1, ['10.0.0.1'], 'no free slot', 'network.max_peers'],
  ])('by the limit for %s learns its setting, as does the operator', async (_, maxPeers, hosts, cause, setting) => {
    const server = openServer(SERVER, { maxPeers });
    await fill(server, hosts);
    const friend = open('10.9.9.9');
    const laptop = open(ROUTER, { bootstrap: [server.address, friend.address], log: logOf('laptop') });
    await clock.advance(4 * MINUTE_MS);

    expect(laptop.connected()).toEqual([friend.name]);
    expect(logs.server.match(new RegExp(`Turned away a node at ${ROUTER}: .*`, 'g'))).toEqual([
      expect.stringContaining(cause),
    ]);
    expect(logs.server).toContain(setting);
    expect(server.peers.views.describeLimits()).toEqual([expect.stringMatching(`${cause}.*${setting}`)]);
    expect(logs.laptop.match(/refused us: .*/g)).toEqual([expect.stringContaining(setting)]);
    expect(laptop.peers.views.describeLimits()).toEqual([expect.stringMatching(`^${server.address}: .*${setting}`)]);
  });

  it.each([
    [ROUTER, `${ROUTER}/32`],
    ['2001:db8::7', '2001:db8:0:0::/64'],
  ])('from %s is admitted with the advised value, which keeps the private ranges', async (host, range) => {
    const server = openServer();
    await fill(server, [host, host, host, host]);
    const trustedRanges = /MINICHAIN_NETWORK_TRUSTED_RANGES=(\S+)/.exec(logs.server)![1]!.split(',');
    expect(trustedRanges).toEqual([range, ...PRIVATE_RANGES]);

    const restarted = openServer('192.0.2.2', { trustedRanges });
    await fill(restarted, [...Array<string>(8).fill(host), ...Array<string>(8).fill('192.168.1.1')]);
    expect(restarted.connected()).toHaveLength(16);
  });

  it('is admitted with its whole IPv6 network, in which each laptop has an address of its own', async () => {
    const laptops = Array.from({ length: 12 }, (_, index) => `2001:db8:1:2::${index + 1}`);
    await fill(openServer(), laptops);
    const trustedRanges = /MINICHAIN_NETWORK_TRUSTED_RANGES=(\S+)/.exec(logs.server)![1]!.split(',');

    const restarted = openServer('192.0.2.2', { trustedRanges });
    await fill(restarted, laptops);
    expect(restarted.connected()).toHaveLength(12);
  });

  it('gets the setting in the Goodbye, for releases that only show what they receive', async () => {
    const server = openServer(SERVER, { maxPeers: 1 });
    await fill(server, ['10.0.0.1']);
    expect((await join(server, ROUTER, 'late')).last('goodbye')).toEqual({
      reason: 'no free slot',
      detail: 'its operator can raise network.max_peers',
    });
  });

  it('learns of the limit on unfinished handshakes', async () => {
    const server = openServer();
    for (let index = 0; index < 8; index++) new ScriptedPeer(net, ROUTER).dial(server.address);
    await clock.advance(100);
    expect((await join(server, ROUTER, 'late')).closedBecause).toBe('too many unfinished handshakes');
    expect(server.peers.views.describeLimits()).toEqual([expect.stringContaining('too many unfinished handshakes')]);
  });

  it('is one line in the log of a full node, however many hosts dial, and leaves the status in time', async () => {
    const server = openServer(SERVER, { maxPeers: 1 });
    await fill(server, ['10.0.0.1', ...Array.from({ length: 50 }, (_, index) => `198.${index}.0.1`)]);
    expect(logs.server.match(/Turned away/g)).toHaveLength(1);
    expect(server.peers.views.describeLimits()).toEqual([expect.stringContaining('198.49.0.1')]);
    await clock.advance(10 * MINUTE_MS);
    expect(server.peers.views.describeLimits()).toEqual([]);
  });

  it('leaves only the latest three addresses in the status', async () => {
    const server = openServer();
    await fill(
      server,
      [1, 2, 3, 4].flatMap((n) => Array<string>(4).fill(`198.${n}.0.1`)),
    );
    const hosts = server.peers.views.describeLimits().map((text) => /at (\S+),/.exec(text)?.[1]);
    expect(hosts).toEqual(['198.4.0.1', '198.3.0.1', '198.2.0.1']);
  });

  it('is not reported if it never asked for the session', async () => {
    const server = openServer();
    await greet(net, server, 'friend');
    const dialler = new ScriptedPeer(net, ROUTER);
    dialler.dial(server.address);
    dialler.session.close('no free slot');
    await clock.advance(1_000);
    expect(logs.server).not.toContain('no free slot');
    expect(server.peers.views.describeLimits()).toEqual([]);
  });
});
