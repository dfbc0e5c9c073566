import { expect, it } from 'vitest';
import { HEALTHY } from '../../../../../test/support/presence.js';
import { decodeState, encodeState } from './presence-codec.js';

it.each([
  ['no follower', undefined, undefined],
  ['a node id', 'shop-1.example_a', 'shop-1.example_a'],
  ['a name without its control characters', '\u001b[2J\nshop\u202e', '2Jshop'],
  ['the start of a long name', 'x'.repeat(500), 'x'.repeat(64)],
])('a complaint carries %s', (_, sent, received) => {
  const state = { ...HEALTHY, digest: '00'.repeat(32), hasOverdueEntries: true, complainsFor: sent };
  expect(decodeState(encodeState(state, 'node')).state.complainsFor).toBe(received);
});
