import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { accept, nodeOf, openChain, type TestChain } from '../../../test/support/chain-builders.js';
import { coinParams, earn, minePaying, paymentOf, walletOf } from '../../../test/support/coins.js';
import { VirtualClock } from '../../playground/simulation/virtual-clock.js';
import type { Block } from '../../consensus/block.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import type { Unspent } from '../../consensus/coins/check-coins.js';
import type { Payment } from '../../consensus/coins/payment.js';
import { verifyJsonProof } from '../../consensus/proofs/work/verify-proof.js';
import { Turns } from '../base/common/time/turns.js';
import { AnchorQueries } from '../../log/node/work-proofs/anchors/anchor-queries.js';
import { AnchorStore } from '../../log/node/work-proofs/anchors/anchors.store.js';
import { BlockHashTree } from '../../log/node/work-proofs/anchors/block-hash-tree.js';
import { hasNewEntries } from '../../log/node/work-proofs/has-new-entries.js';
import { ProofQueries } from './proof-queries.js';
import { jsonProofSchema } from './proof-schemas.js';
import { SafetyQueries } from './safety/entry-safety.js';
import { StatementIndex } from '../../log/node/work-proofs/witness/statement-index.js';
import { StatementStore } from '../../log/node/work-proofs/witness/statement.store.js';
import { WitnessQueries } from '../../log/node/work-proofs/witness/witness-queries.js';

const caller = new AbortController().signal;
const turns = new Turns((task) => void setImmediate(task));

let clock: VirtualClock;
let node: TestChain;
let proofs: ProofQueries;
let safety: SafetyQueries;
let rewards: Unspent[];
let payment: Payment;
let parent: BlockNode;
let block: Block;

beforeEach(() => {
  clock = new VirtualClock();
  node = openChain({ params: coinParams, clock });
  const { chain, mempool, database } = node;
  const store = new StatementStore(database);
  const witnesses = new WitnessQueries(chain, new StatementIndex(chain, store, turns), store);
  const tree = new BlockHashTree(chain, turns);
  const anchors = new AnchorQueries({ chain, store: new AnchorStore(database), tree, calendars: [] });
  proofs = new ProofQueries({ chain, mempool, witnesses, anchors, turns });
  safety = new SafetyQueries({ chain, mempool, minesAlways: () => false, hashesPerSecond: () => 1 });
  rewards = earn(chain, 'alice', 3);
  payment = paymentOf(['alice', 'bob', 500], rewards);
  parent = chain.tip;
  block = minePaying(parent, 'carol', [payment]);
  accept(chain, block);
});

afterEach(() => node.close());

describe('a payment in the chain', () => {
  it('has a proof that holds, as the route describes it', async () => {
    const { head, headers } = await proofs.json({ id: payment.id, caller });
    const text = JSON.stringify(jsonProofSchema.parse({ ...head, headers: [...headers] }));
    const payer = walletOf('alice').key.toString('hex');
    expect(verifyJsonProof(text)).toMatchObject({ block: { hash: block.hash }, payment: { payer } });
  });

  it('stamps no file', async () => {
    await expect(proofs.ots({ id: payment.id, caller }, 'file')).rejects.toThrow(
      `payment ${payment.id} stamps no file`,
    );
  });

  it('is protected by work', () => {
    expect(safety.safety(payment.id)?.sentence).toMatch(/^1 block protects this payment, .* undo the payment\./);
  });

  it('is a reason for a witness statement and an anchor, unlike a reward', async () => {
    expect(await hasNewEntries(node.chain, 1, 3, turns)).toBe(false);
    expect(await hasNewEntries(node.chain, 1, 4, turns)).toBe(true);
  });
});

it('a payment that lost to a rival has no proof, and no work protects it', async () => {
  const rival = minePaying(parent, 'eve', [paymentOf(['alice', 'eve', 500], rewards)]);
  accept(node.chain, rival);
  accept(node.chain, minePaying(nodeOf(rival, parent), 'eve'));
  await clock.until('the mempool has dropped the payment', () => node.mempool.find(payment.id) === undefined);
  await expect(proofs.json({ id: payment.id, caller })).rejects.toThrow(
    `payment ${payment.id} is not in the active chain: only side block 4 (${block.hash})`,
  );
  expect(safety.safety(payment.id)).toMatchObject({ confirmations: 0, block: null });
  expect(safety.safety(payment.id)?.sentence).not.toContain('entry');
});
