import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { accept, entry, mineOn, nodeOf, openChain, type TestChain } from '../../../../test/support/chain-builders.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { createParams } from '../../../consensus/params.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { SafetyQueries } from './entry-safety.js';
import { machineSpeed } from '../../core/miner/hashing/machine-speed.js';

let clock: VirtualClock;
let node: TestChain;
let minesAlways: boolean;
let queries: SafetyQueries;

beforeEach(() => {
  // On average, one hash in 16 yields a block.
  clock = new VirtualClock();
  node = openChain({ clock, params: createParams({ network: 'test', difficulty: 1 }) });
  minesAlways = true;
  queries = new SafetyQueries({ ...node, minesAlways: () => minesAlways, hashesPerSecond: () => 32 });
});

afterEach(() => node.close());

function mine(parent: BlockNode, entries: readonly Transaction[] = []): Block {
  return mineOn(parent, entries, { params: node.chain.params });
}

/** Mines an entry into block 1, then mines `more` blocks on top. */
function confirm(more: number): string {
  const held = entry('hello');
  accept(node.chain, mine(node.chain.tip, [held]));
  for (let i = 0; i < more; i++) accept(node.chain, mine(node.chain.tip));
  return held.id;
}

describe('the safety of an entry', () => {
  it('reports the work of its block and all later blocks, and the exact chances of an attack', () => {
    const id = confirm(5);
    expect(queries.safety(id)).toMatchObject({
      status: 'confirmed',
      block: { index: 1, hash: node.chain.nodeAt(1)!.hash },
      confirmations: 6,
      hashes: 6 * 16,
      secondsToRedo: 3,
      minesAlways: true,
      sentence:
        '6 blocks protect this entry. To undo it, an attacker has to secretly overtake all other miners while they keep mining. With 10 % of the computing power that takes luck: it works once in 1,700 attempts, with 30 % 16 times in 100. With half or more, it always succeeds eventually.',
    });
    expect(queries.safety(id)!.chances.map(({ chance }) => chance.toFixed(4))).toEqual(['0.0006', '0.1564', '1.0000']);
  });

  it('reports only the time to redo the work while the network is idle', () => {
    minesAlways = false;
    expect(queries.safety(confirm(0))!.sentence).toBe(
      '1 block protects this entry, with the work of about 16 tries. While the network is idle, no more work is added, so anyone who repeats this work can undo the entry. A computer like this one needs less than a second to do that.',
    );
  });

  it('is zero for a pending entry, including one whose block was undone', async () => {
    const posted = node.mempool.submit('waits');
    await clock.advance(0);
    const { id } = await posted;
    expect(queries.safety(id)).toMatchObject({ status: 'pending', block: null, confirmations: 0, hashes: 0 });
    expect(queries.safety(id)!.sentence).toMatch(/^No block contains this entry yet, so no work protects it\./);
    const { genesis } = node.chain;
    const undone = confirm(0);
    const rival = mine(genesis);
    accept(node.chain, rival);
    accept(node.chain, mine(nodeOf(rival, genesis)));
    expect(queries.safety(undone)).toMatchObject({ status: 'pending', block: null, confirmations: 0 });
    expect(queries.safety(undone)!.sentence).toMatch(
      /^Block 1 contains this entry, but that block is not on the active/,
    );
  });

  it('is zero for an entry that is only in a side block', () => {
    const { genesis } = node.chain;
    confirm(0);
    const unseen = entry('never on the chain');
    accept(node.chain, mine(genesis, [unseen]));
    expect(queries.safety(unseen.id)).toMatchObject({ status: 'undone', block: null, confirmations: 0 });
    expect(queries.safety(unseen.id)!.sentence).toMatch(
      /^This entry is only in a side block at height 1, so it does not count/,
    );
  });

  it('promises the next block only if the limit leaves room for everything that is pending', async () => {
    const posted = Promise.all([node.mempool.submit('first'), node.mempool.submit('second')]);
    await clock.advance(0);
    const [, { id }] = await posted;
    node.chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 2 }]);
    expect(queries.safety(id)!.sentence).toMatch(/for the next block\.$/);
    node.chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 1 }]);
    expect(queries.safety(id)!.sentence).toMatch(/mempool\. This node's limit is 1 per block, and 2 are pending\.$/);
  });

  it('says that the node refuses a block, and not that the block has left the chain', async () => {
    const posted = node.mempool.submit('spam');
    await clock.advance(0);
    const { id } = await posted;
    node.chain.branches.useOwnRules([{ fromHeight: 1, reasonToRefuse: (item) => (item.id === id ? 'no' : undefined) }]);
    accept(node.chain, mine(node.chain.tip, [node.mempool.get(id)!]));
    const { sentence } = queries.safety(id)!;
    expect(sentence).toMatch(/branch breaks this node's own rule\..* own rule forbids this entry/);
    expect(sentence).not.toMatch(/no longer|next block/);
  });

  it('is undefined for an unknown entry', () => {
    expect(queries.safety('ab'.repeat(32))).toBeUndefined();
  });
});

it('machineSpeed returns a plausible hash rate and caches it', () => {
  expect(machineSpeed()).toBeGreaterThan(10_000);
  expect(machineSpeed()).toBe(machineSpeed());
});
