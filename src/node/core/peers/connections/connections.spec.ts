import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { acceptBatch, genesisNode, mineChain, mineOn } from '../../../../../test/support/chain-builders.js';
import { FakeChannel } from '../../../../../test/support/fake-channel.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { identityOf } from '../../../../../test/support/test-identity.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { FAILED_HANDSHAKES } from '../defence/allowances.js';
import { createParams } from '../../../../consensus/params.js';
import { unreadBytesOf } from './connections.js';
import type { Body } from '../protocol/messages.js';
import { encodeTip } from '../protocol/wire.js';

describe('unreadBytesOf', () => {
  it.each([1, 32, 33, 500, 1_000])('allows %i peers at most 128 MiB in total, and 4 MiB each', (maxPeers) => {
    expect(unreadBytesOf(maxPeers) * maxPeers).toBeLessThanOrEqual(128 * 1024 * 1024);
    expect(unreadBytesOf(maxPeers)).toBeLessThanOrEqual(4 * 1024 * 1024);
    // The limit stays above HTTP/2's default window.
    expect(unreadBytesOf(maxPeers)).toBeGreaterThan(65_535);
  });
});

describe('Connections', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let hosts: PeersHost[];
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, hosts, open } = network));

  const scripted = (name: string, handlers: ScriptedPeer['handlers'] = {}): ScriptedPeer =>
    new ScriptedPeer(net, name, handlers);
  const GET_PEERS: Body = { $case: 'getPeers', value: {} };

  describe('before Hello', () => {
    it.each(['getPeers', 'getMempool', 'getChainLength'] as const)(
      'ends the session without responding to %s',
      async (kind) => {
        const host = open('a');
        const peer = scripted('x');
        peer.dial(host.address);
        peer.session.request({ $case: kind, value: {} }, 'peers', 5_000).catch(() => {});
        await clock.advance(100);
        expect(peer.closedBecause).toBe('unexpected-message');
        expect(peer.received.map(({ $case }) => $case)).toEqual(['goodbye']);
      },
    );

    it('disconnects a silent peer after five seconds, whichever side dialled', async () => {
      const silent = scripted('b');
      silent.listen();
      const host = open('a', { bootstrap: [silent.address] });
      const peer = scripted('x');
      peer.dial(host.address);
      await clock.advance(4_900);
      expect([peer.closedBecause, silent.closedBecause]).toEqual([undefined, undefined]);
      await clock.advance(200);
      expect(peer.closedBecause).toBe('no Hello in time');
      expect(silent.last('goodbye')).toEqual({
        reason: 'no Hello in time',
        detail: 'the Hello must arrive within 5 s',
      });
    });

    it('keeps dialling while many inbound connections are silent', async () => {
      const host = open('a', { bootstrap: ['b:9000'], maxPeers: 4 });
      for (let index = 0; index < 100; index++) scripted(`x${index}`).dial(host.address);
      await clock.advance(50);
      open('b');
      await clock.until('a and b are connected', () => host.connected().includes('b'), 10_000);
    });
  });

  describe('unknown messages', () => {
    const UNKNOWN = Buffer.from('0805fa3e03010203', 'hex');

    it('are ignored before Hello, up to a limit', async () => {
      const host = open('a');
      const channel = new FakeChannel('10.0.0.1');
      host.peers.acceptInbound(channel);
      for (let count = 0; count < 20; count++) channel.deliverBytes(UNKNOWN);
      expect([channel.sent, channel.isClosed]).toEqual([[], false]);
      channel.deliverBytes(UNKNOWN);
      expect(channel.sent.map(({ body }) => body)).toEqual([
        {
          $case: 'goodbye',
          value: {
            reason: 'flood of unknown messages before Hello and Proof',
            detail: 'at most 20 messages and 65536 bytes allowed',
          },
        },
      ]);
      expect(host.peers.controls.bans()).toEqual([]);
    });

    it('are not penalised after Hello, and a flood of them ends the session without a ban', async () => {
      const host = open('a');
      const channel = new FakeChannel('10.0.0.1');
      host.peers.acceptInbound(channel);
      channel.greet(identityOf('x'), host.chain.genesis);
      for (let count = 0; count < 1_000; count++) channel.deliverBytes(UNKNOWN);
      expect(host.peers.views.list()).toMatchObject([{ id: 'x', connected: true, score: 0 }]);
      expect(channel.sentKinds.filter((kind) => kind === 'unsupported')).toHaveLength(1_000);
      for (let count = 0; count < 1_100 && !channel.isClosed; count++) channel.deliverBytes(UNKNOWN);
      expect(channel.sent.at(-1)!.body).toEqual({
        $case: 'goodbye',
        value: { reason: 'flood of unknown', detail: 'at most 1000 at once and then 10 a second allowed' },
      });
      expect(host.peers.controls.bans()).toEqual([]);
    });
  });

  describe('Hello', () => {
    it("is sent by the accepting side only after it has accepted the dialler's Hello", async () => {
      const host = open('a');
      const peer = scripted('x');
      peer.dial(host.address);
      await clock.advance(1_000);
      expect(peer.received).toEqual([]);
      peer.sayHello(genesisNode(createParams({ network: 'other', difficulty: 0 })));
      await clock.advance(100);
      expect(peer.count('hello')).toBe(0);
      expect(peer.closedBecause).toContain('other network');
      expect(host.connected()).toEqual([]);
    });

    it('is penalised if repeated, but does not end the session', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      peer.sayHello(host.chain.genesis);
      await clock.advance(100);
      expect(host.connected()).toEqual(['x']);
      expect(host.peers.views.list()[0]!.score).toBe(20);
    });

    it('ends the session if it is malformed', async () => {
      const host = open('a');
      const peer = scripted('x');
      peer.dial(host.address);
      peer.sayHello(host.chain.genesis, host.chain.genesis, { genesisHash: Buffer.alloc(5) });
      await clock.advance(100);
      expect(peer.closedBecause).toBe('malformed-message');
    });

    it('from ourselves marks the address as never to be dialled again', async () => {
      net.listen('alias:9000', (channel) => host.peers.acceptInbound(channel));
      const host = open('a', { bootstrap: ['alias:9000', 'a:9000'] });
      await clock.advance(60_000);
      expect(host.connected()).toEqual([]);
      expect(host.peers.views.list()).toEqual([]);
    });
  });

  describe('two sessions between the same nodes', () => {
    it('are reduced to one, regardless of who dials first and of message order', async () => {
      for (let round = 0; round < 40; round++) {
        const [a, b] = [
          open(`a${round}`, { bootstrap: [`b${round}:9000`] }),
          open(`b${round}`, { bootstrap: [`a${round}:9000`] }),
        ];
        await clock.until('connected', () => a.connected().length === 1 && b.connected().length === 1, 10_000);
        await clock.advance(3_000);
        const views = [a, b].map((host) => host.peers.views.list().filter(({ connected }) => connected));
        expect(views.map((list) => list.map(({ id }) => id))).toEqual([[b.name], [a.name]]);
        expect(new Set(views.map(([view]) => view!.direction)).size).toBe(2);
        for (const host of hosts.splice(0)) host.close();
      }
    });

    it.each([
      ['duplicate session', 0],
      ['shutting down', 1],
    ])('when the peer closes one with "%s", log a disconnection %d times', async (reason, losses) => {
      const lines: string[] = [];
      const log = pino({ level: 'info' }, { write: (line) => void lines.push(line) });
      const host = open('m', { log });
      const peer = await greet(net, host, 'x');
      peer.session.close(reason);
      await clock.until('the peer is disconnected', () => host.connected().length === 0, 10_000);
      expect(lines.filter((line) => /Disconnected (from|by) x/.test(line))).toHaveLength(losses);
    });

    it('resolve to the existing session when the peer dials again', async () => {
      const host = open('m');
      const lower = await greet(net, host, 'a');
      const second = scripted('a');
      second.dial(host.address);
      second.sayHello(host.chain.genesis);
      await clock.advance(100);
      expect(second.closedBecause).toBe('duplicate session');
      expect(lower.closedBecause).toBeUndefined();
      expect(host.connected()).toEqual(['a']);
    });

    it('resolve to the new session when the existing one is dead', async () => {
      const host = open('m');
      const old = await greet(net, host, 'x', { ping: () => {} });
      const restarted = scripted('x');
      const dial = (): void => {
        restarted.dial(host.address);
        restarted.sayHello(host.chain.genesis, host.chain.genesis, { instanceNonce: 99n });
      };
      dial();
      await clock.advance(100);
      expect(restarted.closedBecause).toContain('an earlier session with this node is open');
      await clock.advance(2_000);
      expect(old.closedBecause).toBe('replaced by a new session');
      dial();
      await clock.advance(100);
      expect(restarted.closedBecause).toBeUndefined();
      expect(host.connected()).toEqual(['x']);
    });
  });

  describe('slots', () => {
    it('limit inbound sessions', async () => {
      const host = open('a', { maxPeers: 2 });
      for (const name of ['x', 'y']) await greet(net, host, name);
      const third = scripted('z');
      third.dial(host.address);
      third.sayHello(host.chain.genesis);
      await clock.advance(100);
      expect(third.closedBecause).toBe('no free slot');
      expect(third.count('hello')).toBe(0);
      expect(host.connected()).toEqual(['x', 'y']);
    });

    it('limit outbound sessions', async () => {
      const names = ['b', 'c', 'd', 'e'];
      for (const name of names) open(name);
      const host = open('a', { maxPeers: 2, bootstrap: names.map((name) => `${name}:9000`) });
      await clock.advance(30_000);
      expect(host.connected()).toHaveLength(2);
    });

    it('of a full peer are retried with increasing back-off', async () => {
      const full = open('full', { maxPeers: 1 });
      await greet(net, full, 'x');
      const host = open('a', { bootstrap: [full.address] });
      let dials = 0;
      net.listen(full.address, (channel) => {
        dials += 1;
        full.peers.acceptInbound(channel);
      });
      await clock.advance(60_000);
      expect(host.connected()).toEqual([]);
      expect(dials).toBeGreaterThan(5);
      expect(dials).toBeLessThan(20);
    });
  });

  describe('the heartbeat', () => {
    it('drops a peer that misses three heartbeats, and dials it again', async () => {
      const silent = scripted('b');
      silent.listen();
      silent.handlers = { hello: () => silent.sayHello(genesisNode()) };
      const host = open('a', { bootstrap: [silent.address] });
      await clock.until('connected', () => host.connected().length === 1);
      await clock.advance(19_000);
      expect(host.connected()).toEqual(['b']);
      await clock.advance(2_000);
      expect(silent.count('ping')).toBeGreaterThanOrEqual(3);
      expect(silent.count('hello')).toBe(2);
    });

    it('keeps a peer that responds occasionally, and measures its latency', async () => {
      const host = open('a');
      let pings = 0;
      await greet(net, host, 'x', {
        ping: () => (++pings % 3 === 0 ? { $case: 'pong', value: { tip: encodeTip(host.chain.tip) } } : undefined),
      });
      await clock.advance(120_000);
      expect(host.connected()).toEqual(['x']);
      expect(host.peers.views.list()[0]!.latencyMs).toBeGreaterThan(0);
    });

    it('bans a peer that sends a malformed pong', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x', { ping: () => ({ $case: 'pong', value: { tip: undefined } }) });
      await clock.advance(5_100);
      expect(peer.closedBecause).toBe('banned: malformed-message');
    });

    it('carries the tip, so that a missed announcement still triggers a sync', async () => {
      const host = open('a');
      const source = open('s');
      acceptBatch(source.chain, mineChain(source.chain.genesis, 3).blocks);
      const peer = await greet(net, host, 'x');
      peer.handlers = {
        ...peer.handlers,
        ping: () => ({ $case: 'pong', value: { tip: encodeTip(source.chain.tip) } }),
      };
      await clock.until('the node requests headers', () => peer.count('getHeaders') > 0, 6_000);
    });
  });

  describe('misbehaviour', () => {
    it('against a consensus rule bans the host immediately, and its next connection is closed unread', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const bad = mineOn(host.chain.genesis, [], { bits: 0x207fffff });
      const announcement: Body = {
        $case: 'newBlock',
        value: { block: { raw: bad.bytes }, tip: encodeTip(host.chain.genesis) },
      };
      const verdict = await clock.during('a verdict', peer.session.request(announcement, 'verdict', 5_000));
      expect(verdict.code).toBe('bad-diffbits');
      await clock.advance(20);
      expect(peer.closedBecause).toBe('banned: bad-diffbits');
      const again = scripted('x');
      again.dial(host.address);
      again.sayHello(host.chain.genesis);
      await clock.advance(100);
      expect(again.closedBecause).toBe('banned');
      expect(again.received.map(({ $case }) => $case)).toEqual(['goodbye']);
    });

    it('stops us from dialling the banned host until the ban expires', async () => {
      const evil = scripted('b');
      let dials = 0;
      net.listen(evil.address, (channel) => {
        dials += 1;
        evil.open(channel);
      });
      evil.handlers = {
        hello: () => evil.sayHello(genesisNode()),
        ping: () => ({ $case: 'pong', value: { tip: undefined } }),
      };
      open('a', { bootstrap: [evil.address] });
      await clock.until('the peer is banned', () => evil.closedBecause === 'banned: malformed-message', 10_000);
      const before = dials;
      await clock.advance(3_500_000);
      expect(dials).toBe(before);
      await clock.advance(200_000);
      expect(dials).toBeGreaterThan(before);
    });

    it('in the handshake of a node that we dial is not reported as a ban of us', async () => {
      const evil = scripted('b');
      evil.listen();
      const host = open('a', { bootstrap: [evil.address] });
      await clock.until('the node has sent its Hello', () => evil.count('hello') === 1);
      // The first mistakes of a host in handshakes are excused.
      for (let count = 0; count < FAILED_HANDSHAKES.burst; count++) {
        const channel = new FakeChannel('b');
        host.peers.acceptInbound(channel);
        channel.deliver(GET_PEERS);
      }
      evil.sayHello(host.chain.genesis, host.chain.genesis, { tip: undefined });
      await clock.advance(100);
      expect(evil.closedBecause).toBe('banned: malformed-message');
      expect(host.peers.views.bannedBy()).toEqual([]);
    });

    it("under an honest node's id does not affect the honest node", async () => {
      const host = open('a');
      const impostor = scripted('evil');
      impostor.dial(host.address);
      impostor.sayHello(host.chain.genesis, host.chain.genesis, { nodeId: 'honest' });
      await clock.advance(100);
      impostor.session.notify({ $case: 'ping', value: { tip: undefined } });
      await clock.advance(100);
      expect(impostor.closedBecause).toBe('banned: malformed-message');
      const honest = await greet(net, host, 'honest');
      await clock.advance(1_000);
      expect(honest.closedBecause).toBeUndefined();
    });

    it('is not penalised if our own clock may be at fault', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const future = mineOn(host.chain.genesis, [], { time: Math.floor(clock.nowMs() / 1000) + 3 * 3_600 });
      const announcement: Body = {
        $case: 'newBlock',
        value: { block: { raw: future.bytes }, tip: encodeTip(host.chain.genesis) },
      };
      for (let count = 0; count < 20; count++) {
        const verdict = await clock.during('a verdict', peer.session.request(announcement, 'verdict', 5_000));
        expect(verdict.code).toBe('time-too-new');
      }
      expect(host.peers.views.list()[0]).toMatchObject({ connected: true, score: 0 });
    });
  });

  describe('closing', () => {
    it('the node sends Goodbye to all peers, and stops dialling and accepting', async () => {
      const host = open('a', { bootstrap: ['late:9000'] });
      const peer = await greet(net, host, 'x');
      const opening = scripted('y');
      opening.dial(host.address);
      await clock.advance(20);
      host.peers.stop();
      await clock.advance(100);
      expect([peer.closedBecause, opening.closedBecause]).toEqual(['shutting down', 'shutting down']);
      const late = scripted('late');
      late.listen();
      const knock = scripted('z');
      knock.dial(host.address);
      await clock.advance(60_000);
      expect(late.received).toEqual([]);
      expect(knock.closedBecause).toBe('closed by the peer');
      expect(clock.pendingTimers).toBe(0);
    });

    it('a session fails its pending requests, and leaks no timers', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x', { getMempool: () => {}, getPeers: () => {} });
      peer.session.request(GET_PEERS, 'peers', 60_000).catch(() => {});
      peer.session.close('bye');
      await clock.advance(30_000);
      expect(host.connected()).toEqual([]);
      host.peers.stop();
      expect(clock.pendingTimers).toBe(0);
    });
  });
});
