import { describe, expect, it } from 'vitest';
import type { FeedEvent } from '../../client/answers.js';
import { describeEvent, isNotable } from './describe-event.js';

const H = 'ab'.repeat(32);
const blockRef = { height: 12, hash: H };
const tip = { ...blockRef, chainWork: H };
const block = {
  ...blockRef,
  previousHash: H,
  status: 'active',
  miner: 'node-2',
  entries: 3,
  receivedMs: 1,
  chainWork: H,
} as const;
const entry = { type: 'entry' as const, atMs: 1, count: 1, ids: [H], block: null, from: null };
const peer = { type: 'peer', atMs: 1, id: 'node-2', tip: null, direction: null, address: null, reason: null } as const;
const mining = {
  type: 'mining',
  atMs: 1,
  parent: blockRef,
  entries: 0,
  reason: 'request',
  block: null,
  end: null,
} as const;
const moved = { type: 'tip', atMs: 1, tip, previous: blockRef, connected: 3, reorg: null, afterSync: false } as const;
const sync = {
  type: 'sync',
  atMs: 1,
  state: 'blocks',
  progress: 0.451,
  height: 4_510,
  targetHeight: 10_000,
  blocksPerSecond: 0,
  etaSeconds: null,
  peer: null,
  isBehind: false,
  mayBeBehind: false,
} as const;

const CASES: readonly [string, FeedEvent][] = [
  ['block 12 HASH by node-2, 3 entries', { type: 'block', atMs: 1, block }],
  ['block 12 HASH by node-2, 3 entries, a side block', { type: 'block', atMs: 1, block: { ...block, status: 'side' } }],
  [
    'block 12 HASH, an orphan',
    { type: 'block', atMs: 1, block: { ...block, status: 'orphan', miner: null, entries: null } },
  ],
  ['new tip 12 HASH', moved],
  ['block 12 is final', { type: 'final', atMs: 1, block: blockRef }],
  ['ALARM: bolt lies\\u{1b}', { type: 'alarm', atMs: 1, text: 'bolt lies\u001b' }],
  ['synced 3 blocks; new tip 12', { ...moved, afterSync: true }],
  [
    'reorganisation after block 12: 2 blocks disconnected, 3 connected; new tip 12; 1 entry back in the mempool',
    { ...moved, reorg: { depth: 2, fork: blockRef, returned: 1 } },
  ],
  ['entry HASH pending, posted here', { ...entry, state: 'pending' }],
  ['1,200 entries pending, from node-3', { ...entry, state: 'pending', count: 1_200, from: 'node-3' }],
  ['entry HASH confirmed in block 12', { ...entry, state: 'confirmed', block: blockRef }],
  ['entry HASH back in the mempool after a reorganisation', { ...entry, state: 'returned' }],
  ['block 12 HASH by node-2, 1 payment, 3 entries', { type: 'block', atMs: 1, block: { ...block, payments: 1 } }],
  ['payment HASH pending, posted here', { ...entry, kind: 'payment', state: 'pending' }],
  ['payment HASH undone by a reorganisation', { ...entry, kind: 'payment', state: 'returned' }],
  ['payment HASH dropped, because the active chain has changed', { ...entry, kind: 'payment', state: 'dropped' }],
  ['connected to node-2 (inbound, [::1]:9)', { ...peer, state: 'connected', direction: 'inbound', address: '[::1]:9' }],
  ['disconnected from node-2: it said bye\\u{7}', { ...peer, state: 'disconnected', reason: 'it said bye\u0007' }],
  ['node-2 is on block 12', { ...peer, state: 'tip', tip }],
  ['searching for block 13, 1 payment, 2 entries', { ...mining, state: 'started', entries: 3, payments: 1 }],
  ['searching for block 13, 12 payments', { ...mining, state: 'started', entries: 12, payments: 12 }],
  ['searching for block 13, 0 entries', { ...mining, state: 'started' }],
  ['found block 13 HASH', { ...mining, state: 'found', block: blockRef }],
  ['search for block 13 ended: the tip changed', { ...mining, state: 'cancelled', end: 'stale' }],
  ['sync: blocks 45 %, 4,510 of 10,000', sync],
  ['sync ended', { ...sync, state: 'idle' }],
  ['Network whole\\u{202e}', { type: 'lab', atMs: 1, change: 'heal', text: 'Network whole\u202e' }],
  ['events were missed', { type: 'reset', atMs: 1, id: 'x-1' }],
];

describe('describeEvent', () => {
  it.each(CASES)('describes the event "%s"', (text, event) => expect(describeEvent(event, () => 'HASH')).toBe(text));

  it('prints full hashes by default', () => {
    expect(describeEvent(moved)).toBe(`new tip 12 ${H}`);
  });

  it('prints the type of an unknown event from a newer node', () => {
    const unknown = { type: 'weather', atMs: 1 } as unknown as FeedEvent;
    expect([describeEvent(unknown), isNotable(unknown)]).toEqual(['weather', false]);
  });

  it('distinguishes notable events from routine ones', () => {
    const notable = CASES.filter(([, event]) => isNotable(event)).map(([text]) => text.split(' ')[0]);
    expect(notable).toEqual([
      'ALARM:',
      'synced',
      'reorganisation',
      'entry',
      'payment',
      'payment',
      'connected',
      'disconnected',
      'Network',
    ]);
  });
});
