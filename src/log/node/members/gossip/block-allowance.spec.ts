import { beforeEach, expect, it } from 'vitest';
import { genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import { BlockAllowance } from './block-allowance.js';

const peerWith = (allowances: object) => ({ allowances }) as Peer;
const peer = peerWith({});
const clock = new VirtualClock();
let allowance: BlockAllowance;
beforeEach(() => {
  allowance = new BlockAllowance(clock);
});

/** Charges blocks until nothing is left, and returns their number. */
function useUp(sender = peer, bytes = 0) {
  let blocks = 0;
  while (allowance.isLeft(sender) && blocks < 100) allowance.charge(sender, `block ${blocks++}`, bytes);
  return blocks;
}

it('each peer may send 32 empty blocks or 4 full ones', () => {
  expect([useUp(), useUp(peerWith({}), 1024 * 1024)]).toEqual([32, 4]);
});

it('a new session of the same peer gains nothing', () => {
  useUp();
  expect(useUp(peerWith(peer.allowances))).toBe(0);
});

it.each([
  [8, 1],
  [80, 10],
  [86_400, 32],
])('%i s refill the allowance by %i empty blocks', (seconds, blocks) => {
  useUp();
  clock.work(seconds * 1000);
  expect(useUp()).toBe(blocks);
});

it('a final block and its ancestors are refunded once, and their rivals never', () => {
  const childOf = (parent = genesisNode()) => nodeOf(mineOn(parent, ['entry']), parent);
  const first = childOf();
  const [final, rival] = [childOf(first), childOf(first)];
  for (const { hash } of [first, final, rival]) allowance.charge(peer, hash, 0);
  allowance.refundUpTo(final);
  allowance.refundUpTo(final);
  expect(useUp()).toBe(31);
});
