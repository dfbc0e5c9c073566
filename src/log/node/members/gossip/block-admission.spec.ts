import { afterAll, expect, it } from 'vitest';
import { accept, mineOn, nodeOf, openChain } from '../../../../../test/support/chain-builders.js';
import { planOf, standingAt } from '../../../../../test/support/plans.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import { BlockAdmission } from './block-admission.js';
import { Links } from './links.js';

const node = openChain();
afterAll(() => node.close());
const { chain } = node;
accept(chain, mineOn(chain.genesis, ['final']));
const finalBlock = chain.tip;
const child = mineOn(finalBlock);
const grandchild = mineOn(nodeOf(child, finalBlock));
const rival = mineOn(chain.genesis, ['rival']);
const peer = { key: 'sender', allowances: {}, supports: () => true } as unknown as Peer;

interface Given {
  readonly isOn?: boolean;
  readonly isUsedUp?: boolean;
  readonly vouchedHeight?: number;
  readonly missingBlock?: string;
  readonly missingFinalBlock?: string;
  readonly proposals?: string[];
}

function setUp({ isOn = true, isUsedUp, vouchedHeight = 0, missingBlock, missingFinalBlock, proposals = [] }: Given) {
  const standing = { ...standingAt(finalBlock), missingBlock, missingFinalBlock };
  const facts = { isOn: true, proposals, standing, vouchedHeight };
  const admission = new BlockAdmission({
    isInTransit: () => false,
    chain,
    clock: new VirtualClock(),
    links: new Links(() => []),
    plan: () => planOf(facts),
  });
  if (isUsedUp) admission.charge(peer, 'earlier blocks', 4 * 1024 * 1024);
  facts.isOn = isOn;
  return { admission, standing };
}

it.each<[string, boolean, Block, Given]>([
  ['a block within the allowance', true, child, {}],
  ['a block beyond the allowance', false, child, { isUsedUp: true }],
  ['such a block while the rule is off', true, child, { isUsedUp: true, isOn: false }],
  ['a proposal beyond the allowance', true, child, { isUsedUp: true, proposals: [child.hash] }],
  ['a proposal that skips a block', false, grandchild, { isUsedUp: true, proposals: [grandchild.hash] }],
  ['a certified block beyond the allowance', true, child, { isUsedUp: true, missingBlock: child.hash }],
  ['a rival of the final block', false, rival, {}],
  ['a rival while the rule is off', false, rival, { isOn: false }],
  ['a rival that a quorum has committed', true, rival, { missingFinalBlock: rival.hash }],
])('admits %s: %s', (_, isAdmitted, { hash, header }, given) => {
  const { admission } = setUp(given);
  expect(admission.admits(peer, hash, header)).toBe(isAdmitted);
  expect(admission.takeDeclined(hash)).toBe(isAdmitted ? undefined : 'sender');
  expect(admission.takeDeclined(hash)).toBeUndefined();
});

function branchOn(parent: BlockNode, length = 4): BlockNode[] {
  const block = nodeOf(mineOn(parent, ['entry']), parent);
  return length === 1 ? [block] : [block, ...branchOn(block, length - 1)];
}
const [onward, aside] = [branchOn(finalBlock), branchOn(chain.genesis)];

it.each<[number, string, BlockNode[], boolean, Given]>([
  [0, 'that nobody has voted for', onward, true, {}],
  [4, 'while the rule is off', onward, true, { isOn: false }],
  [2, 'with a certified block', onward, true, { missingBlock: onward[1]!.hash }],
  [3, 'that goes on, up to the vouched height', onward, false, { vouchedHeight: 4 }],
  [0, 'that ends without the certified block', onward, true, { vouchedHeight: 4 }],
  [0, 'that leaves the final block', aside, false, { isOn: false }],
  [1, 'that leaves the final block for a certified one', aside, true, { missingBlock: aside[0]!.hash }],
])('wants %i blocks of a branch %s', (length, _, branch, isWhole, given) => {
  expect(setUp(given).admission.wantedLength(branch, isWhole)).toBe(length);
});

it('still wants a certified block when a newer certificate arrives during the sync', () => {
  const { admission, standing } = setUp({ missingBlock: onward[2]!.hash });
  expect(admission.syncWith(peer)).toBe('whatever its work');
  standing.missingBlock = 'a newer block';
  expect(admission.wantedLength(onward, true)).toBe(3);
});

it('syncs by work only while the rule is off', () => {
  expect([true, false].map((isOn) => setUp({ isOn }).admission.syncWith(peer))).toEqual(['never', 'if not behind']);
});
