import { beforeEach, describe, expect, it } from 'vitest';
import { genesisNode, mineOn, nodeOf } from '../../../../test/support/chain-builders.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { EventHub } from '../../base/common/event-hub.js';
import type { MinerEventMap } from '../../core/miner/miner.events.js';
import type { EmittedEvent } from './event-feed.js';
import { feedEventSchema } from './event-schemas.js';
import { MiningReports } from './mining-reports.js';

const parent = genesisNode();
const started = { parent, entries: 2, reason: 'own-entries' } as const;
const block = nodeOf(mineOn(parent), parent);

let clock: VirtualClock;
let miner: EventHub<MinerEventMap>;
let reports: MiningReports;
let emitted: EmittedEvent[];

function states(): string[] {
  return emitted.splice(0).map((event) => (event.type === 'mining' ? event.state : event.type));
}

beforeEach(() => {
  clock = new VirtualClock();
  emitted = [];
  miner = new EventHub((error) => {
    throw error;
  });
  reports = new MiningReports({ events: miner }, clock, (event) => {
    feedEventSchema.parse({ ...event, atMs: 0 });
    emitted.push(event);
  });
});

describe('MiningReports', () => {
  it('reports the start and the outcome of a search', async () => {
    const place = { height: parent.height, hash: parent.hash };
    const common = { type: 'mining', parent: place, entries: 2, reason: 'own-entries' };
    miner.emit('started', started);
    miner.emit('found', { node: block, entries: 2 });
    await clock.advance(1_000);
    miner.emit('started', started);
    miner.emit('cancelled', { ...started, end: 'stale' });
    expect(emitted).toEqual([
      { ...common, state: 'started', block: null, end: null },
      { ...common, state: 'found', block: { height: 1, hash: block.hash }, end: null },
      { ...common, state: 'started', block: null, end: null },
      { ...common, state: 'cancelled', block: null, end: 'stale' },
    ]);
  });

  it('reports at most ten searches a second, each with its outcome', async () => {
    for (let i = 0; i < 1_000; i++) {
      miner.emit('started', started);
      miner.emit('found', { node: block, entries: 2 });
      await clock.advance(1);
    }
    const seen = states();
    expect(seen).toHaveLength(20);
    expect(seen).toEqual(Array.from({ length: 10 }, () => ['started', 'found']).flat());
  });

  it('reports a long search even if it started right after another', async () => {
    miner.emit('started', started);
    miner.emit('cancelled', { ...started, end: 'refreshed' });
    miner.emit('started', started);
    expect(states()).toEqual(['started', 'cancelled']);
    await clock.advance(100);
    expect(states()).toEqual(['started']);
    miner.emit('found', { node: block, entries: 2 });
    expect(states()).toEqual(['found']);
  });

  it('emits nothing after stop()', async () => {
    miner.emit('started', started);
    miner.emit('cancelled', { ...started, end: 'refreshed' });
    miner.emit('started', started);
    emitted.splice(0);
    reports.stop();
    await clock.advance(1_000);
    miner.emit('found', { node: block, entries: 2 });
    expect(emitted).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});
