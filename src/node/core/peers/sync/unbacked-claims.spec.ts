import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Peer } from '../peer.js';
import { FORGET_MS, MAX_HOSTS, UnbackedClaims } from './unbacked-claims.js';

const peerAt = (remoteHost: string): Peer => ({ session: { remoteHost } }) as Peer;

describe('UnbackedClaims', () => {
  let clock: VirtualClock;
  let claims: UnbackedClaims;
  beforeEach(() => {
    clock = new VirtualClock();
    claims = new UnbackedClaims(clock);
  });

  it.each([
    ['192.0.2.1', '::ffff:192.0.2.1', 1],
    ['192.0.2.1', '192.0.2.2', 0],
    ['2001:db8:0:1::1', '2001:db8:0:1:a:b:c:d', 1],
    ['2001:db8:0:1::1', '2001:db8:0:2::1', 0],
    ['127.0.0.1', '::1', 1],
  ])('counts a claim from %s against %s %i times', (host, other, count) => {
    claims.add(peerAt(host));
    expect(claims.countAgainst(peerAt(other))).toBe(count);
  });

  it('clears only the peer that backed a claim, and only until its next unbacked one', () => {
    const [peer, neighbour] = [peerAt('192.0.2.1'), peerAt('192.0.2.1')];
    claims.add(neighbour);
    claims.clear(peer);
    expect([claims.countAgainst(peer), claims.countAgainst(neighbour)]).toEqual([0, 1]);
    claims.add(peer);
    expect(claims.countAgainst(peer)).toBe(2);
  });

  it('forgets a host an hour after its last claim', async () => {
    const peer = peerAt('192.0.2.1');
    for (const count of [1, 2]) {
      claims.add(peer);
      await clock.advance(FORGET_MS - 1);
      expect(claims.countAgainst(peer)).toBe(count);
    }
    await clock.advance(1);
    expect(claims.countAgainst(peer)).toBe(0);
  });

  it('forgets the oldest host when it is full', () => {
    const peers = Array.from({ length: MAX_HOSTS + 1 }, (_, index) => peerAt(`10.0.${index >> 8}.${index & 255}`));
    for (const peer of peers) claims.add(peer);
    expect(peers.filter((peer) => claims.countAgainst(peer) === 0)).toEqual([peers[0]]);
  });
});
