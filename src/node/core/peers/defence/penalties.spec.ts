import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { FakeChannel } from '../../../../../test/support/fake-channel.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { identityOf } from '../../../../../test/support/test-identity.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Body } from '../protocol/messages.js';
import { createHello } from '../protocol/hello.js';
import { MAX_DETAIL_CHARS } from '../protocol/peer-text.js';
import { encodeTip } from '../protocol/wire.js';
import { FAILED_HANDSHAKES } from './allowances.js';
import { announceBan, describeBan } from './ban-texts.js';

let clock: VirtualClock;
let net: MemoryNetwork;
let hosts: PeersHost[];
let open: HostNetwork['open'];
onHostNetwork((network) => ({ clock, net, hosts, open } = network));

describe('a Goodbye', () => {
  const goodbyeTo = async (peer: ScriptedPeer): Promise<unknown> => {
    await clock.until('the session has ended', () => peer.closedBecause !== undefined);
    return peer.last('goodbye');
  };

  it('names the limit that the peer exceeded', async () => {
    const peer = await greet(net, open('a'), 'x');
    const hashes = Array.from({ length: 513 }, () => Buffer.alloc(32));
    peer.session.notify({ $case: 'getBlocks', value: { hashes, startIndex: 0, limit: 0 } });
    expect(await goodbyeTo(peer)).toEqual({
      reason: 'banned: oversized-message',
      detail: expect.stringMatching(/^513 hashes in a message, at most 512 allowed; banned until /),
    });
  });

  it('explains a ban for accumulated points', async () => {
    const host = open('a');
    const peer = await greet(net, host, 'x');
    for (let count = 0; count < 6; count++)
      peer.session.notify({ $case: 'pong', value: { tip: encodeTip(host.chain.tip) } });
    expect(await goodbyeTo(peer)).toEqual({
      reason: 'banned: unexpected-message',
      detail: expect.stringMatching(
        /^penalties have added up to 100 points; the last 20 were for: pong .*in_reply_to; banned until /,
      ),
    });
  });

  it.each([
    [64, 'the signed bytes differ'],
    [128, 'has 128 bytes instead of 64'],
  ])('explains a wrong Proof of %i bytes, and the ban has the name in the Hello', async (bytes, text) => {
    const host = open('a');
    const peer = new ScriptedPeer(net, 'x');
    peer.isProving = false;
    peer.dial(host.address);
    peer.sayHello(host.chain.genesis, host.chain.genesis, { nodeId: 'ada' });
    peer.session.notify({ $case: 'proof', value: { signature: Buffer.alloc(bytes, 1) } });
    expect(await goodbyeTo(peer)).toEqual({ reason: 'banned: wrong-proof', detail: expect.stringContaining(text) });
    expect(host.peers.controls.bans()).toMatchObject([{ subject: 'host:x', nodeId: 'ada' }]);
  });

  it('explains a malformed Hello from this machine, which causes no ban', () => {
    const host = open('a');
    const channel = new FakeChannel('127.0.0.1');
    host.peers.acceptInbound(channel);
    const hello = createHello(identityOf('x'), Buffer.alloc(32), host.chain.genesis, host.chain.genesis);
    channel.deliver({ $case: 'hello', value: { ...hello, genesisHash: Buffer.alloc(64) } });
    expect(channel.sent.map(({ body }) => body.value)).toEqual([
      { reason: 'malformed-message', detail: 'a hash of 64 bytes instead of 32' },
    ]);
  });

  it.each(['during', 'after'])('that arrives %s the handshake is logged with a short, printable detail', (when) => {
    const details: string[] = [];
    const write = (line: string): void =>
      void details.push(...[(JSON.parse(line) as { detail?: string }).detail ?? []].flat());
    const host = open('a', { log: pino({ level: 'info' }, { write }) });
    const channel = new FakeChannel('10.0.0.1');
    host.peers.acceptInbound(channel);
    if (when === 'after') channel.greet(identityOf('x'), host.chain.genesis);
    channel.deliver({
      $case: 'goodbye',
      value: { reason: 'banned', detail: `a\n\u001b[2J\u202e${'b'.repeat(9_000)}` },
    });
    channel.end('ended by the peer');
    expect(details).toEqual(['a??[2J?'.padEnd(MAX_DETAIL_CHARS, 'b')]);
  });
});

describe('a failed handshake', () => {
  const hello = (host: PeersHost): Body => {
    const { genesis } = host.chain;
    return {
      $case: 'hello',
      value: { ...createHello(identityOf('x'), Buffer.alloc(32), genesis, genesis), tip: undefined },
    };
  };
  const attempt = (host: PeersHost, body: Body): void => {
    const channel = new FakeChannel('10.0.0.1');
    host.peers.acceptInbound(channel);
    if (!channel.isClosed) channel.deliver(body);
    expect(channel.isClosed).toBe(true);
  };

  describe.each([
    ['an incomplete Hello', hello],
    ['an early request', (): Body => ({ $case: 'getPeers', value: {} })],
  ])('with %s', (_, bodyFor) => {
    it('costs no points, even if it is repeated every second', async () => {
      const host = open('a');
      for (let count = 0; count < FAILED_HANDSHAKES.burst; count++) attempt(host, bodyFor(host));
      for (let count = 0; count < 20; count++) {
        await clock.advance(1_000);
        attempt(host, bodyFor(host));
      }
      const classmate = new FakeChannel('10.0.0.1');
      host.peers.acceptInbound(classmate);
      classmate.greet(identityOf('ada'), host.chain.genesis);
      expect(host.peers.views.list()).toMatchObject([{ id: 'ada', connected: true, score: 0 }]);
    });

    it('leads to a ban in a flood', () => {
      const host = open('a');
      for (let count = 0; count < FAILED_HANDSHAKES.burst + 5; count++) attempt(host, bodyFor(host));
      expect(host.peers.controls.bans()).toMatchObject([{ subject: 'host:10.0.0.1' }]);
    });
  });
});

describe('a ban', () => {
  const termsFor = (name: string): string =>
    `until 2026-06-01 01:00:00 UTC, unless \`minichain bans remove ${name}\` is run on the banning node`;
  const recorded = (): { log: pino.Logger; lines: string[] } => {
    const lines: string[] = [];
    return { lines, log: pino({ level: 'info' }, { write: (line) => void lines.push(line) }) };
  };
  const offend = (host: PeersHost, remoteHost: string): void => {
    const channel = new FakeChannel(remoteHost);
    host.peers.acceptInbound(channel);
    channel.greet(identityOf('ada'), host.chain.genesis);
    channel.deliver({ $case: 'ping', value: { tip: undefined } });
  };

  it('is named by both nodes when it begins', async () => {
    const [ofA, ofB] = [recorded(), recorded()];
    const a = open('a', { log: ofA.log });
    const b = open('b', { log: ofB.log, bootstrap: [a.address] });
    await clock.until('connected', () => a.connected().length + b.connected().length === 2);
    b.peers.sessionWith(a.peers.key)?.notify({ $case: 'ping', value: { tip: undefined } });
    await clock.until('disconnected', () => b.connected().length === 0);
    const named = /malformed-message.*banned until 2026-06-01 01:00:0\d UTC, unless `minichain bans remove b`/;
    expect(ofA.lines.find((line) => line.includes('is banned: malformed-message'))).toMatch(
      /"terms":"until 2026-06-01 01:00:0\d UTC, unless `minichain bans remove b`/,
    );
    expect(ofB.lines.find((line) => line.includes('Disconnected by a: banned'))).toMatch(named);
    expect(b.peers.views.bannedBy()).toEqual([{ id: 'a', address: a.address, problem: expect.stringMatching(named) }]);
    expect(a.peers.views.summary().problem).toMatch(
      /^b:9000: this node refuses it: the host b is banned for malformed/,
    );
  });

  it('is named by both nodes when another node of that host dials, until it is lifted', async () => {
    const [ofA, ofB] = [recorded(), recorded()];
    const a = open('a', { log: ofA.log });
    offend(a, 'b');
    const b = open('b', { log: ofB.log, bootstrap: ['absent:9000', a.address] });
    await clock.advance(60_000);
    const description = `the host b is banned for malformed-message ${termsFor('b')}`;
    const problem = `a:9000: it refused us: banned (${description})`;
    expect(b.peers.views.summary().problem).toBe(problem);
    for (const { peers } of [a, b])
      expect(peers.views.describeBans()).toEqual([expect.stringContaining('minichain bans remove b')]);
    expect(ofB.lines.join('')).toContain(`No peers yet, still trying. ${problem}`);
    const refused = 'Peer refused: the host b is banned for malformed-message';
    expect(ofA.lines.filter((line) => line.includes(refused))).toHaveLength(1);
    a.peers.controls.pardon('b');
    await clock.until('connected', () => b.connected().length === 1);
    expect(b.peers.views.bannedBy()).toEqual([]);
  });

  it('is named to a node on this machine that returns', () => {
    const host = open('a');
    offend(host, '127.0.0.1');
    const channel = new FakeChannel('127.0.0.1');
    host.peers.acceptInbound(channel);
    channel.greet(identityOf('ada'), host.chain.genesis);
    expect(channel.sent.map(({ body }) => body.value)).toEqual([
      { reason: 'banned', detail: `ada is banned for malformed-message ${termsFor('ada')}` },
    ]);
  });

  it.each(['x'.repeat(64), '--url', '10.0.0.1'])(
    'of the node %s fits into a Goodbye with a usable command',
    (nodeId) => {
      const subject = `node:${'ab'.repeat(32)}`;
      const ban = { subject, nodeId, code: 'bad-txn-data-encoding', untilMs: Date.UTC(2026, 5, 1, 1) };
      for (const detail of [describeBan(ban), announceBan(ban, 'long '.repeat(100))]) {
        expect(detail.length).toBeLessThanOrEqual(MAX_DETAIL_CHARS);
        expect(detail).toContain(termsFor(nodeId.startsWith('x') ? nodeId : subject));
      }
    },
  );
});

describe('the ban of a peer without an address', () => {
  const ban = (host: PeersHost, remoteHost: string, nodeId: string): void => {
    const channel = new FakeChannel(remoteHost);
    host.peers.acceptInbound(channel);
    channel.greet(identityOf(nodeId), host.chain.genesis);
    channel.deliver({ $case: 'ping', value: { tip: undefined } });
  };

  it.each(['127.0.0.1', '203.0.113.7'])('at %s is lifted by name, also after a restart', (remoteHost) => {
    const dataDir = temporaryDirectory();
    const before = open('a', { dataDir });
    ban(before, remoteHost, 'ada');
    expect(before.peers.controls.pardon('ada')).toHaveLength(1);
    ban(before, remoteHost, 'ada');
    ban(before, '203.0.113.8', 'bob');
    for (const host of hosts.splice(0)) host.close();
    const { controls } = open('a', { dataDir }).peers;
    expect(controls.pardon('ada')).toMatchObject([{ nodeId: 'ada' }]);
    expect(controls.bans()).toMatchObject([{ nodeId: 'bob' }]);
  });

  it('is not lifted with that of a host after which the peer has named itself', () => {
    const host = open('a');
    ban(host, '203.0.113.7', 'ada');
    ban(host, '203.0.113.8', '203.0.113.7');
    expect(host.peers.controls.pardon('203.0.113.7')).toMatchObject([{ nodeId: 'ada' }]);
  });
});
