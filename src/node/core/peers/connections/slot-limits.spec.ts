import { describe, expect, it } from 'vitest';
import { directionCap, planEviction, type SlotHolder } from './slot-limits.js';

const MINUTE_MS = 60_000;
const NOW_MS = 100 * MINUTE_MS;

interface Holder extends SlotHolder {
  readonly name: string;
}

/** Creates a peer that has been connected for an hour, has high latency and has delivered nothing new. */
function holder(name: string, change: Partial<SlotHolder> = {}): Holder {
  const session = { remoteHost: name };
  return {
    name,
    direction: 'inbound',
    connectedAtMs: 40 * MINUTE_MS,
    latencyMs: 100,
    usefulAtMs: undefined,
    session,
    ...change,
  };
}

describe('directionCap', () => {
  it.each([
    [1, 1],
    [3, 3],
    [4, 3],
    [10, 8],
    [32, 24],
  ])('limits %d slots to %d per direction', (maxPeers, cap) => {
    expect(directionCap(maxPeers)).toBe(cap);
  });
});

describe('planEviction', () => {
  const evicted = (...peers: Holder[]): string | undefined => planEviction(peers, NOW_MS)?.name;
  /**
   * planEviction exempts the fastest quarter of the peers and the longest-connected half of the rest. These extra peers
   * use up those exemptions, so that the peer under test can be evicted.
   */
  const old = Array.from({ length: 8 }, (_, index) => holder(`old${index}`, { connectedAtMs: index, latencyMs: 10 }));

  it('evicts the newest peer that has delivered nothing', () => {
    const young = [10, 20].map((minute) => holder(`young${minute}`, { connectedAtMs: NOW_MS - minute * MINUTE_MS }));
    expect(evicted(...old, ...young)).toBe('young10');
  });

  it('evicts from the host with the most sessions first', () => {
    const crowd = [30, 31, 32].map((minute) =>
      holder(`c${minute}`, { connectedAtMs: minute * MINUTE_MS, session: { remoteHost: 'crowd' } }),
    );
    expect(evicted(...old, ...crowd, holder('single', { connectedAtMs: 50 * MINUTE_MS }))).toBe('c32');
  });

  it('spares recently useful peers, outbound peers and peers that have just connected', () => {
    const useful = holder('useful', { connectedAtMs: 90 * MINUTE_MS, usefulAtMs: 91 * MINUTE_MS });
    const dialled = holder('dialled', { connectedAtMs: 90 * MINUTE_MS, direction: 'outbound' });
    const fresh = holder('fresh', { connectedAtMs: 96 * MINUTE_MS });
    const idle = holder('idle', { connectedAtMs: 80 * MINUTE_MS });
    expect(evicted(...old, useful, dialled, fresh, idle)).toBe('idle');
    expect(evicted(useful, dialled, fresh)).toBeUndefined();
  });

  it('spares the quarter with the lowest latency, and the longest-connected half', () => {
    const near = holder('near', { latencyMs: 1, connectedAtMs: 90 * MINUTE_MS });
    expect(evicted(...old, near)).not.toBe('near');
    expect(['old4', 'old5', 'old6', 'old7']).toContain(evicted(...old));
  });

  it('ignores usefulness that is too long ago', () => {
    const past = holder('past', { connectedAtMs: 50 * MINUTE_MS, usefulAtMs: 60 * MINUTE_MS });
    expect(evicted(...old, past)).toBe('past');
  });

  it('evicts nobody if there are too few peers', () => {
    expect(evicted()).toBeUndefined();
    expect(evicted(holder('only'))).toBeUndefined();
  });
});
