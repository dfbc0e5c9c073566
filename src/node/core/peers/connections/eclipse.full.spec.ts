import { describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';

const MINUTE_MS = 60_000;
const BOOT = '198.51.100.1';

describe('An eclipse attack', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let hosts: PeersHost[];
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, hosts, open } = network));

  const PONG: ScriptedPeer['handlers'] = { ping: ({ tip }) => ({ $case: 'pong', value: { tip } }) };
  /** Listens at each address as a node with its own key that only completes the handshake and responds to pings. */
  const listenAt = (host: PeersHost, addresses: readonly string[]): void => {
    for (const address of addresses) {
      net.listen(address, (channel) => {
        const peer = new ScriptedPeer(net, address);
        peer.handlers = {
          hello: () =>
            peer.sayHello(host.chain.genesis, host.chain.genesis, { nodeId: 'evil', advertisedAddress: address }),
          ...PONG,
        };
        peer.open(channel);
      });
    }
  };
  const sendAddresses = (peer: ScriptedPeer, addresses: readonly string[]): void =>
    peer.session.notify({ $case: 'peers', value: { peers: addresses.map((address) => ({ address })) } });
  const outbound = (host: PeersHost): string[] =>
    host.peers.views.list().flatMap(({ direction, address }) => (direction === 'outbound' ? address : []));
  const hasBoot = (host: PeersHost): boolean => host.connected().includes('boot');

  it('from 40 ports of one host gets only two outbound slots', async () => {
    const host = open('192.0.2.1', { trustedRanges: [] });
    const ports = Array.from({ length: 40 }, (_, index) => `203.0.113.5:${7000 + index}`);
    listenAt(host, ports);
    sendAddresses(await greet(net, host, 'teller'), ports);
    await clock.advance(5 * MINUTE_MS);
    expect(outbound(host)).toHaveLength(2);
  });

  it('from hosts in one range gets only two outbound slots, and not all inbound slots', async () => {
    const host = open('192.0.2.1', { trustedRanges: [] });
    const range = Array.from({ length: 40 }, (_, index) => `203.0.113.${index + 1}`);
    listenAt(
      host,
      range.map((ip) => `${ip}:9000`),
    );
    sendAddresses(
      await greet(net, host, 'teller'),
      range.map((ip) => `${ip}:9000`),
    );
    for (const ip of range) {
      const peer = new ScriptedPeer(net, ip, PONG);
      peer.dial(host.address);
      peer.sayHello(host.chain.genesis);
      await clock.advance(100);
    }
    await clock.advance(MINUTE_MS);
    expect(outbound(host).length).toBeLessThanOrEqual(2);
    expect(host.connected().filter((id) => range.includes(id))).toHaveLength(6);
  });

  it.each(['we dial', 'it dials'])(
    'from any number of hosts does not keep out a restarted bootstrap node when %s',
    async (who) => {
      const dataDir = temporaryDirectory();
      const boot = open(BOOT, { nodeId: 'boot', dataDir });
      const host = open('192.0.2.1', { bootstrap: [boot.address], maxPeers: 16 });
      await clock.until('connected', () => hasBoot(host));
      boot.close();
      hosts.splice(hosts.indexOf(boot), 1);
      // The addresses are in a trusted range, so no cap applies to them.
      const evil = Array.from({ length: 40 }, (_, index) => `10.${index}.0.1:9000`);
      listenAt(host, evil);
      sendAddresses(await greet(net, host, 'teller', PONG), evil);
      for (let index = 0; index < 20; index++) {
        const peer = new ScriptedPeer(net, `10.${index}.9.9`, PONG);
        peer.dial(host.address);
        peer.sayHello(host.chain.genesis);
      }
      await clock.advance(3 * MINUTE_MS);
      // Up to two of the sixteen slots are reserved for absent bootstrap nodes and protected peers. Only `boot` is
      // absent, so one slot stays free.
      expect(host.connected()).toHaveLength(15);
      expect(hasBoot(host)).toBe(false);
      const again = open(BOOT, { nodeId: 'boot', dataDir, bootstrap: who === 'it dials' ? [host.address] : [] });
      if (who === 'it dials') net.listen(again.address, (channel) => channel.close());
      await clock.until('the bootstrap node is back', () => hasBoot(host), 20_000);
    },
  );

  it('cannot keep the slot of a full bootstrap node once that node has capacity again', async () => {
    const boot = open(BOOT, { nodeId: 'boot', maxPeers: 1 });
    await greet(net, boot, 'first');
    const host = open('192.0.2.1', { bootstrap: [boot.address], maxPeers: 4, maxOutbound: 4 });
    const others = ['203.0.113.5:1', '204.0.113.5:1', '205.0.113.5:1', '206.0.113.5:1'];
    listenAt(host, others);
    sendAddresses(await greet(net, host, 'teller', PONG), others);
    await clock.until('the other nodes occupy all outbound slots', () => outbound(host).length === 3);
    await clock.advance(MINUTE_MS);
    expect(outbound(host)).toHaveLength(3);
    boot.close();
    hosts.splice(hosts.indexOf(boot), 1);
    open(BOOT, { nodeId: 'boot' });
    await clock.until('the bootstrap node has an outbound slot', () => hasBoot(host), MINUTE_MS);
    expect(outbound(host)).toHaveLength(3);
  });

  it('ends eventually, because outbound slots rotate to other ranges', async () => {
    const host = open('192.0.2.1', { trustedRanges: [], maxPeers: 4, maxOutbound: 4 });
    const evil = ['203.0.113.5:1', '204.0.113.5:1', '205.0.113.5:1'];
    listenAt(host, evil);
    const sender = await greet(net, host, 'teller', PONG);
    sendAddresses(sender, evil);
    await clock.until('the attackers occupy all outbound slots', () => outbound(host).length === 3);
    const honest = open('198.18.0.1', { nodeId: 'honest' });
    sendAddresses(sender, [honest.address]);
    await clock.advance(MINUTE_MS);
    expect(host.connected()).not.toContain('honest');
    await clock.until('the honest node is connected', () => host.connected().includes('honest'), 180 * MINUTE_MS);
    expect(outbound(host)).toHaveLength(3);
  });

  it.each([1, 2, 3])('ends although max_outbound is %i, which rotation exceeds only so far', async (maxOutbound) => {
    const host = open('192.0.2.1', { trustedRanges: [], maxOutbound });
    const evil = Array.from({ length: 6 }, (_, index) => `${203 + index}.0.113.5:1`);
    listenAt(host, evil);
    const sender = await greet(net, host, 'teller', PONG);
    sendAddresses(sender, evil);
    await clock.advance(MINUTE_MS);
    expect(outbound(host)).toHaveLength(maxOutbound);
    await clock.advance(10 * MINUTE_MS);
    // Two protected peers, and one that rotates.
    expect(outbound(host)).toHaveLength(3);
    sendAddresses(sender, [open('198.18.0.1', { nodeId: 'honest' }).address]);
    await clock.until('the honest node is connected', () => host.connected().includes('honest'), 360 * MINUTE_MS);
    expect(outbound(host)).toHaveLength(3);
  });

  it('ends although the attacker has dialled into all the slots that max_outbound leaves free', async () => {
    const host = open('192.0.2.1', { trustedRanges: [], maxPeers: 4 });
    listenAt(host, ['203.0.113.5:1']);
    const sender = await greet(net, host, 'teller', PONG);
    sendAddresses(sender, ['203.0.113.5:1']);
    for (const name of ['second', 'third']) await greet(net, host, name, PONG);
    await clock.until('the attacker has all slots', () => host.connected().length === 4);
    sendAddresses(sender, [open('198.18.0.1', { nodeId: 'honest' }).address]);
    await clock.until('the honest node is connected', () => host.connected().includes('honest'), 60 * MINUTE_MS);
  });

  it('cannot add more addresses to the book through Hellos than through Peers messages', async () => {
    const host = open('192.0.2.1', { trustedRanges: [] });
    for (let index = 0; index < 400; index++) {
      const peer = new ScriptedPeer(net, '203.0.113.5');
      peer.key = new ScriptedPeer(net, `key ${index}`).key;
      peer.dial(host.address);
      const advertisedAddress = `${20 + (index % 200)}.${index}.0.1:9000`;
      peer.sayHello(host.chain.genesis, host.chain.genesis, { nodeId: `n${index}`, advertisedAddress });
      await clock.advance(50);
      peer.session.close('next');
    }
    expect(host.peers.views.summary().known).toBeGreaterThan(50);
    expect(host.peers.views.summary().known).toBeLessThanOrEqual(130);
  });
});
