import { beforeEach, describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';

const BOTH: readonly ['a', 'b'] = ['a', 'b'];

describe('Links', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  let a: PeersHost;
  let b: PeersHost;
  let received: string[];
  beforeEach(async () => {
    [a, b] = [open('a', { bootstrap: ['b:9000'] }), open('b', { bootstrap: ['a:9000'] })];
    received = [];
    for (const { name, peers } of [a, b]) {
      peers.events.on('connected', ({ nodeId }) => void received.push(`${name} has ${nodeId}`));
      peers.events.on('disconnected', ({ nodeId, reason }) => void received.push(`${name} lost ${nodeId}: ${reason}`));
    }
    await connected();
    await clock.advance(15_000);
    received.length = 0;
  });
  const connected = (limitMs?: number): Promise<void> =>
    clock.until('a and b are connected', () => a.connected().length === 1 && b.connected().length === 1, limitMs);
  const refusedAt = (host: PeersHost): (string | null)[] =>
    host.peers.views.list().flatMap(({ id, refused }) => (refused ? id : []));

  it('can be cut and restored twice a second for a minute without penalties', async () => {
    for (let cut = 0; cut < 120; cut++) {
      a.peers.controls.refuse('b');
      await clock.advance(250);
      a.peers.controls.allow('b');
      await connected(250);
      await clock.advance(200);
    }
    expect(BOTH.map((name) => (name === 'a' ? a : b).peers.views.list().map(({ score }) => score))).toEqual([[0], [0]]);
  });

  it('show no reason from the dial that checked the address of an inbound peer', async () => {
    const c = open('c', { bootstrap: [a.address] });
    await clock.advance(20_000);
    a.peers.controls.refuse(c.name);
    expect(a.peers.views.list().find(({ id }) => id === c.name)).toMatchObject({ refused: true, problem: null });
  });

  it('show no reason from before they were refused, nor from before their last session', async () => {
    const seeker = open('seeker', { bootstrap: ['c:9000'] });
    const problem = (): string | null | undefined => seeker.peers.views.list().find(({ id }) => id === 'c')?.problem;
    const c = open('c', { bootstrap: [seeker.address] });
    await clock.advance(20_000);
    c.peers.controls.refuse('seeker');
    await clock.advance(20_000);
    expect(problem()).toContain('refuses links');
    seeker.peers.controls.refuse('c');
    expect(problem()).toBeNull();

    seeker.peers.controls.allow('c');
    await clock.advance(20_000);
    c.peers.controls.allow('seeker');
    await clock.until('c has dialled', () => seeker.connected().includes('c'));
    c.peers.stop();
    await clock.until('c is gone', () => !seeker.connected().includes('c'));
    expect(problem() ?? '').not.toContain('refuses links');
  });

  it.each(BOTH)('refused by %s stay down until they are allowed, whichever side dials', async (name) => {
    const [host, other] = name === 'a' ? [a, b] : [b, a];
    host.peers.controls.refuse(other.name);
    await clock.advance(10 * 60_000);
    expect([a.connected(), b.connected()]).toEqual([[], []]);
    expect(received).toHaveLength(2);
    expect([refusedAt(host), refusedAt(other)]).toEqual([[other.name], []]);
    expect(host.peers.controls.linkOf(other.name)).toEqual({ connected: false, refused: true });
    expect(host.peers.views.list().filter(({ id }) => id === other.name)).toHaveLength(1);
    host.peers.controls.allow(other.name);
    // The nodes reconnect immediately, without waiting for their back-off, which is ten seconds by now.
    await connected(100);
    expect([refusedAt(host), refusedAt(other)]).toEqual([[], []]);
    expect(other.peers.views.list().map(({ score }) => score)).toEqual([0]);
  });

  it('are not dialled while they are refused', async () => {
    b.close();
    const dials: string[] = [];
    a.peers.controls.refuse('b');
    net.listen('b:9000', () => void dials.push('b'));
    await clock.advance(60_000);
    expect(dials).toEqual([]);
    a.peers.controls.allow('b');
    await clock.advance(10);
    expect(dials).toEqual(['b']);
  });

  it.each([
    ['operator', 'lab'],
    ['lab', 'operator'],
  ] as const)('refused by the %s stay refused when the %s allows them', async (one, other) => {
    a.peers.controls.refuse('b', one);
    a.peers.controls.refuse('b', other);
    a.peers.controls.allow('b', other);
    a.peers.controls.redial();
    await clock.advance(60_000);
    expect([refusedAt(a), a.connected()]).toEqual([['b'], []]);
    a.peers.controls.allow('b', one);
    await connected(100);
    expect(refusedAt(a)).toEqual([]);
  });

  it('can be refused for a node without a known address, which is listed and receives the reason', async () => {
    const hidden = await greet(net, a, 'hidden');
    hidden.sayHello(a.chain.genesis, a.chain.genesis, { advertisedAddress: '' });
    a.peers.controls.refuse('hidden');
    await clock.advance(100);
    expect(hidden.closedBecause).toBe('this node refuses links with hidden');
    const again = new ScriptedPeer(net, 'hidden');
    again.dial(a.address);
    again.sayHello(a.chain.genesis);
    await clock.advance(100);
    expect(again.closedBecause).toBe('this node refuses links with hidden');
    expect(again.count('hello')).toBe(0);
    expect(refusedAt(a)).toEqual(['hidden']);
    a.peers.controls.allow('hidden');
    await greet(net, a, 'hidden');
    expect(a.connected()).toContain('hidden');
    expect(a.peers.controls.bans()).toEqual([]);
  });

  it('can be refused in advance for a node that has never been seen', async () => {
    expect(a.peers.controls.linkOf('stranger')).toBeUndefined();
    a.peers.controls.refuse('stranger');
    expect(a.peers.views.list().find(({ id }) => id === 'stranger')).toMatchObject({ address: '', refused: true });
    const unknownPeer = new ScriptedPeer(net, 'stranger');
    unknownPeer.dial(a.address);
    unknownPeer.sayHello(a.chain.genesis);
    await clock.advance(100);
    expect(unknownPeer.closedBecause).toContain('refuses links');
  });

  it('are not listed if the lab has refused a node that was never seen', () => {
    a.peers.controls.refuse('stranger', 'lab');
    a.peers.controls.refuse('b', 'lab');
    expect(refusedAt(a)).toEqual(['b']);
  });

  it('give a refused node the reason, also when it dials again', async () => {
    a.peers.controls.refuse('b', 'lab', 'the shape');
    await clock.advance(20_000);
    expect(b.peers.views.list().map(({ problem }) => problem)).toEqual(['it refused us: the shape']);
  });

  it('to a learnt address are refused once the node there has identified itself', async () => {
    const c = open('c');
    a.peers.controls.refuse('c');
    let dials = 0;
    net.listen('c:9000', (channel) => {
      dials += 1;
      c.peers.acceptInbound(channel);
    });
    // Node `a` learns the address of `c` from `b`.
    const d = open('d', { bootstrap: ['b:9000', 'c:9000'] });
    await clock.until('a knows c', () => a.peers.views.list().some(({ address }) => address === 'c:9000'), 60_000);
    await clock.advance(120_000);
    expect(a.connected()).toEqual(['b', 'd']);
    expect(d.connected()).toEqual(['a', 'b', 'c']);
    // Node `a` dials the address of `c` at most once; `b` and `d` dial it once each.
    expect(dials).toBeLessThanOrEqual(3);
  });

  it('each emit a disconnected event when the node stops', () => {
    a.close();
    expect(received).toEqual(['a lost b: shutting down']);
  });
});
