import { describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import { GOOD_LINK, type MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { numberIn, tableOf } from '../../../../../test/support/protocol-page.js';
import { ScriptedPeer, serving } from '../../../../../test/support/scripted-peer.js';
import { acceptBatch, entry, mineOn } from '../../../../../test/support/chain-builders.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { every } from '../../../base/common/time/clock.js';
import { encodeMessage, type Body } from '../protocol/messages.js';
import { encodeHashes, encodeTip } from '../protocol/wire.js';
import type { Channel } from '../sessions/channel.js';
import type { HandlerTable } from '../sessions/session.js';

const KIB = 1024;
/** 64 kbit/s */
const SLOWEST = { ...GOOD_LINK, bytesPerSecond: 8 * KIB };

describe('Heartbeat', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  /** Makes the peer ping every second, so that it is never silent. */
  const chatter = (peer: ScriptedPeer, host: PeersHost): void => {
    const ping: Body = { $case: 'ping', value: { tip: encodeTip(host.chain.genesis) } };
    every(clock, 1_000, () => peer.session.notify(ping));
  };
  /** Sends a late response, which the node reads and ignores. */
  const pour = (channel: Channel, bytes: number): void => {
    const body: Body = { $case: 'verdict', value: { result: 0, code: '', detail: 'x'.repeat(bytes) } };
    channel.send(encodeMessage({ id: 0, inReplyTo: 1_000_000, body }));
  };
  const join = async (host: PeersHost, handlers: HandlerTable = {}): Promise<[ScriptedPeer, Channel]> => {
    const peer = new ScriptedPeer(net, 'x', { ...serving(host.chain), ...handlers });
    const channel = net.dialerOf('x').dial(host.address);
    peer.open(channel, 'outbound');
    peer.sayHello(host.chain.genesis);
    await clock.until('x is connected', () => host.connected().length === 1);
    chatter(peer, host);
    return [peer, channel];
  };

  const [SILENT_MS, IDLE_MS, BUSY_MS] = tableOf('Pings').map(([, time]) => numberIn(time) * 1_000) as [
    number,
    number,
    number,
  ];
  /** The manual's times allow for one more period, because a real timer may fire just before a deadline. */
  const expectDropWithin = async (host: PeersHost, statedMs: number): Promise<void> => {
    await clock.advance(statedMs - 6_000);
    expect(host.connected()).toEqual(['x']);
    await clock.advance(6_000);
    expect(host.connected()).toEqual([]);
  };

  it('drops a silent peer in the stated time', async () => {
    const host = open('a');
    await greet(net, host, 'x', { ping: () => {} });
    await expectDropWithin(host, SILENT_MS);
  });

  it('drops a peer that sends other messages but no pong in the stated time, and says why', async () => {
    net.conditions = SLOWEST;
    const host = open('a');
    const [peer] = await join(host, { ping: () => {} });
    await expectDropWithin(host, IDLE_MS);
    expect(peer.last('goodbye')).toEqual({
      reason: '3 heartbeats missed',
      detail: expect.stringContaining('in_reply_to'),
    });
    expect(host.peers.controls.bans()).toEqual([]);
  });

  it('drops a peer that keeps the link busy but sends no pong in the stated time', async () => {
    net.conditions = { ...GOOD_LINK, bytesPerSecond: 100 * KIB };
    const host = open('a');
    const [peer, channel] = await join(host, { ping: () => {} });
    every(clock, 1_000, () => pour(channel, 40 * KIB));
    await expectDropWithin(host, BUSY_MS);
    expect(peer.last('goodbye')?.reason).toBe('3 heartbeats missed');
  });

  it.each([
    ['one large message', 1, 1_000 * KIB],
    ['a long queue of small messages', 2_000, 500],
  ])('keeps a peer whose pongs wait behind %s at 64 kbit/s', async (_, count, bytes) => {
    net.conditions = SLOWEST;
    const host = open('a');
    const [peer, channel] = await join(host);
    for (let sent = 0; sent < count; sent++) pour(channel, bytes);
    await clock.advance(200_000);
    expect([host.connected(), peer.closedBecause]).toEqual([['x'], undefined]);
  });

  // The smaller block fits into the transport's buffers, so the node sees no backpressure.
  it.each([18, 60])('keeps a peer whose pings wait behind our block of %i full entries at 64 kbit/s', async (count) => {
    net.conditions = SLOWEST;
    const host = open('a');
    const entries = Array.from({ length: count }, (_, n) => entry(String(n).padEnd(16_000, '.')));
    const block = mineOn(host.chain.genesis, entries);
    acceptBatch(host.chain, [block]);
    const [peer] = await join(host);
    const request: Body = {
      $case: 'getBlocks',
      value: { hashes: encodeHashes([block.hash]), startIndex: 0, limit: 0 },
    };
    const response = peer.session.request(request, 'blocks', 200_000);
    await clock.advance(200_000);
    expect((await response).blocks).toHaveLength(1);
    expect([host.connected(), peer.closedBecause]).toEqual([['x'], undefined]);
  });

  it('keeps a peer on an idle link whose round trip grows to 12 s', async () => {
    net.conditions = SLOWEST;
    const host = open('a');
    const [peer] = await join(host);
    net.conditions = { ...SLOWEST, latencyMs: [6_000, 6_000] };
    await clock.advance(200_000);
    expect([host.connected(), peer.closedBecause]).toEqual([['x'], undefined]);
  });
});
