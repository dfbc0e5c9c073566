import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { FakeChannel } from '../../../../../test/support/fake-channel.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../../test/support/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { identityOf } from '../../../../../test/support/test-identity.js';
import type { VirtualClock } from '../../../../../test/support/virtual-clock.js';
import { createHello } from '../protocol/hello.js';
import { MAX_DETAIL_CHARS } from '../protocol/peer-text.js';
import { encodeTip } from '../protocol/wire.js';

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
      detail: '513 hashes in a message, at most 512 allowed',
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
        /^penalties have added up to 100 points; the last 20 were for: pong .*in_reply_to$/,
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
