import { pino } from 'pino';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import { GOOD_LINK, type MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import type { PeersHost } from '../../../../../test/support/peers-host.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { PeerBook } from '../address-book/peer-book.js';

const MINUTE_MS = 60_000;

describe('Dialling', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const outbound = ({ peers }: PeersHost): string[] =>
    peers.views.list().flatMap(({ direction, id }) => (direction === 'outbound' ? id! : []));
  /** Opens a hub, and nodes that dial only the hub. */
  const openStar = async (count: number): Promise<PeersHost> => {
    const hub = open('10.0.0.1', { nodeId: 'hub', maxOutbound: 1 });
    for (let index = 0; index < count; index++) open(`10.0.1.${index}`, { bootstrap: [hub.address], maxOutbound: 1 });
    await clock.until('the hub has all', () => hub.connected().length === count);
    return hub;
  };

  it('stops at max_outbound, and reports who named the addresses', async () => {
    const hub = await openStar(6);
    const host = open('10.0.2.1', { bootstrap: [hub.address], maxOutbound: 3 });
    await clock.advance(MINUTE_MS);
    const peers = host.peers.views.list().filter(({ connected }) => connected);
    expect(peers.map(({ learntFrom }) => learntFrom)).toEqual([undefined, 'hub', 'hub']);
  });

  it('does not search the book while all its outbound slots are taken', async () => {
    const hub = await openStar(6);
    const host = open('10.0.2.1', { bootstrap: [hub.address], maxOutbound: 1 });
    await clock.advance(MINUTE_MS / 2);
    const searches = vi.spyOn(PeerBook.prototype, 'due');
    onTestFinished(() => searches.mockRestore());
    await clock.advance(MINUTE_MS / 2);
    expect(outbound(host)).toEqual(['hub']);
    expect(searches.mock.calls.filter(([, room = 0]) => room <= 0)).toHaveLength(0);
  });

  it('spreads newcomers that have learnt the same addresses over different peers', async () => {
    const hub = await openStar(10);
    const chosen = new Set<string>();
    for (let index = 0; index < 12; index++) {
      const host = open(`10.0.2.${index}`, { bootstrap: [hub.address], maxOutbound: 2 });
      await clock.until('it has chosen', () => outbound(host).length === 2);
      chosen.add(outbound(host)[1]!);
    }
    expect(chosen.size).toBeGreaterThan(2);
  });

  it('connects to all bootstrap nodes, also beyond max_outbound', async () => {
    const bootstrap = Array.from({ length: 14 }, (_, index) => open(`10.0.1.${index}`, { maxPeers: 1 }).address);
    const host = open('10.0.2.1', { bootstrap });
    await clock.until('all are connected', () => outbound(host).length === 14, 5_000);
  });

  it('is not held up by silent bootstrap nodes', async () => {
    const hub = await openStar(1);
    const silent = ['10.0.3.1', '10.0.3.2', '10.0.3.3', '10.0.3.4', '10.0.3.5'];
    for (const name of silent) {
      net.listen(`${name}:9000`, () => {});
      net.setLink('10.0.2.1', name, { ...GOOD_LINK, lossRate: 1, latencyMs: [MINUTE_MS, MINUTE_MS] });
    }
    const bootstrap = [hub.address, ...silent.map((name) => `${name}:9000`)];
    const host = open('10.0.2.1', { bootstrap, maxOutbound: 2 });
    await clock.until('it has a second peer', () => outbound(host).length === 2, 10_000);
  });

  it('leaves a slot for a newcomer when trusted nodes with few slots rotate', async () => {
    const first = open('10.0.0.1', { maxPeers: 4 });
    const join = (name: string): PeersHost => open(name, { bootstrap: [first.address], maxPeers: 4 });
    for (let index = 0; index < 4; index++) {
      join(`10.0.1.${index}`);
      await clock.advance(1_000);
    }
    // Two rotations, but too early for an eviction.
    await clock.advance(4.2 * MINUTE_MS);
    const newcomer = join('10.0.2.1');
    await clock.until('the newcomer has a peer', () => newcomer.connected().length > 0, 10_000);
  });

  it('explains a rotated link in the log, and marks it in the event', async () => {
    const lines: string[] = [];
    const log = pino({}, { write: (line) => void lines.push(JSON.parse(line).msg) });
    const hub = await openStar(4);
    // The others cannot dial this address, so they stay available for its rotation.
    const host = open('10.0.2.1', { bootstrap: [hub.address], advertised: '10.0.9.9:9000', maxOutbound: 3, log });
    const reasons: string[] = [];
    host.peers.events.on('disconnected', ({ reason }) => void reasons.push(reason));
    await clock.advance(2.5 * MINUTE_MS);
    expect(reasons).toEqual([expect.stringMatching(/^rotated: /)]);
    expect(lines).toContainEqual(expect.stringMatching(/^Disconnected from \S+: routine rotation; .* isolate them$/));
    expect(outbound(host)).toHaveLength(3);
  });
});
