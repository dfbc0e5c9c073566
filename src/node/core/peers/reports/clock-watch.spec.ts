import { pino } from 'pino';
import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { nowSeconds } from '../../../base/common/time/clock.js';
import type { PeerTable } from '../peer-table.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import { ClockWatch } from './clock-watch.js';
import type { Peer } from '../peer.js';

describe('ClockWatch', () => {
  const clock = new VirtualClock();
  let peers: Peer[];
  let lines: { readonly level: number; readonly msg: string }[];
  let watch: ClockWatch;
  beforeEach(() => {
    peers = ['a', 'b', 'c'].map((nodeId) => ({ nodeId, session: { isClosed: false } }) as unknown as Peer);
    lines = [];
    const log = pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line)) });
    const table = {
      get all(): readonly Peer[] {
        return peers.filter(({ session }) => !session.isClosed);
      },
    };
    watch = new ClockWatch(table as PeerTable, clock, log, new LogLimiter(log, clock));
  });
  const warnings = (): string[] => lines.filter(({ level }) => level === 40).map(({ msg }) => msg);
  const infos = (): string[] => lines.filter(({ level }) => level === 30).map(({ msg }) => msg);

  it('logs a single peer that is ahead once, and does not warn about our clock', () => {
    for (let block = 0; block < 5; block++) watch.tooNew(peers[0]!, 10_800);
    expect(infos()).toEqual([expect.stringContaining('Blocks of a are 10800 s ahead of our clock')]);
    expect(warnings()).toEqual([]);
  });

  it('warns once about our clock when most peers are ahead of it', () => {
    for (let block = 0; block < 5; block++) for (const peer of peers) watch.tooNew(peer, 10_800);
    expect(warnings()).toEqual([expect.stringContaining("behind its peers'")]);
  });

  it('warns about our clock when most peers reject our blocks as too new', () => {
    for (let block = 0; block < 5; block++) for (const peer of peers) watch.rejectedAsTooNew(peer);
    expect(warnings()).toEqual([expect.stringContaining("ahead of its peers'")]);
  });

  it('logs when the clocks agree again, and warns again if the problem returns', () => {
    for (const peer of peers) watch.tooNew(peer, 10_800);
    for (const peer of peers) watch.agreed(peer, nowSeconds(clock));
    expect(infos().at(-1)).toContain('agrees with those of our peers again');
    for (const peer of peers) watch.tooNew(peer, 10_800);
    expect(warnings()).toHaveLength(2);
  });

  it('ends the warning when the peers agree in new sessions', () => {
    for (const peer of peers) watch.rejectedAsTooNew(peer);
    peers = structuredClone(peers);
    watch.agreed(peers[0]!, nowSeconds(clock));
    expect(watch.problem).toBeUndefined();
  });

  it('ends the warning after the clock was wrong in both directions', () => {
    for (const peer of peers) watch.rejectedAsTooNew(peer);
    for (const peer of peers) watch.tooNew(peer, 10_800);
    for (const peer of peers) watch.agreed(peer, nowSeconds(clock));
    expect(watch.problem).toBeUndefined();
  });

  it('counts only connected peers', () => {
    watch.tooNew(peers[0]!, 10_800);
    (peers[0]!.session as { isClosed: boolean }).isClosed = true;
    watch.tooNew(peers[1]!, 10_800);
    expect(warnings()).toEqual([]);
    watch.tooNew(peers[2]!, 10_800);
    expect(warnings()).toHaveLength(1);
  });
});
