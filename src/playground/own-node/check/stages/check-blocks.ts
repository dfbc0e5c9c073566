// Stages 4 to 7: check blocks.
import { medianTimePast } from '../../../../consensus/block-tree.js';
import { createCoinbase } from '../../../../consensus/coinbase.js';
import { hash256 } from '../../../../consensus/hash.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { forged, type Changes } from '../blocks.js';
import type { Peer, Rig } from '../rig.js';
import { RULES, type Rule } from '../rules.js';
import { cheat, expectTip, expectVerdict, give, withAlice, type Stage } from './steps.js';

/**
 * With the usual digits, 00ffff, a hash that only the last digit refuses takes 16 million tries to find. With these, it
 * takes about 130,000.
 */
const DIGITS = 0x018080;

export const CHECK_BLOCKS: readonly Stage[] = [
  { title: 'Follow new blocks', run: withAlice(follow) },
  { title: 'Check the header', chain: { bits: 0x20000000 + DIGITS }, run: withAlice(checkTimes, checkWork) },
  { title: 'Check the Merkle root', run: withAlice(checkRoot, refuseMalformed) },
  { title: 'Refuse repeats', run: withAlice(refuseRepeats) },
];

async function follow(rig: Rig, alice: Peer): Promise<void> {
  const a2 = rig.blocks.extend(alice.tip, 'A', 2);
  const a4 = rig.blocks.extend(a2, 'A', 2);
  const a6 = rig.blocks.extend(a4, 'A', 2);
  await give(rig, alice, a4, RULES.follow);
  await expectTip(rig, alice, a4, RULES.follow);
  await expectVerdict(rig, alice, a2, 'RESULT_DUPLICATE', RULES.duplicate);
  await expectTip(rig, alice, a4, RULES.duplicate);
  await expectVerdict(rig, alice, a6, 'RESULT_ORPHAN', RULES.orphan);
  await expectTip(rig, alice, a4, RULES.orphan);
  await give(rig, alice, a6, RULES.orphan);
  await expectTip(rig, alice, a6, RULES.follow);
}

async function checkTimes(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const tryMedian = async (): Promise<void> => {
    const [time, flaw] = [medianTimePast(alice.tip.node, blocks.params.medianTimeSpan), RULES.median];
    await cheat(rig, alice, blocks.mine(alice.tip, 'a block whose time is the median', [], { time, flaw }), flaw);
    await give(
      rig,
      alice,
      blocks.mine(alice.tip, 'a block whose time is the median + 1', [], { time: time + 1 }),
      flaw,
    );
  };
  // The median is taken of an even number of times, then of 11, and then of 11 that are out of order.
  await give(rig, alice, blocks.extend(alice.tip, 'A', 3));
  await tryMedian();
  await give(rig, alice, blocks.extend(alice.tip, 'A', 11));
  await tryMedian();
  await rig.tick(3);
  const early = blocks.mine(alice.tip, 'a block from the future', [], {
    time: rig.now + blocks.params.maxFutureSeconds + 1,
  });
  await cheat(rig, alice, early, RULES.future);
  // One second later, the same block is valid.
  await rig.tick();
  await give(rig, alice, early, RULES.future);
  await tryMedian();
}

async function checkWork(rig: Rig, alice: Peer): Promise<void> {
  const refuse = (label: string, changes: Changes, flaw: Rule): Promise<void> =>
    cheat(rig, alice, rig.blocks.mine(alice.tip, label, [], { ...changes, flaw }), flaw);
  await refuse('a block that is not mined', { hashRange: [0x800000, 0xffffff] }, RULES.proofOfWork);
  await refuse('a block whose hash is a little too high', { hashRange: [0x018100, 0x01ffff] }, RULES.proofOfWork);
  await refuse('a block whose hash is just too high', { hashRange: [DIGITS + 1, 0x0180ff] }, RULES.proofOfWork);
  const close = rig.blocks.mine(alice.tip, 'a block whose hash is just low enough', [], {
    hashRange: [0x018000, DIGITS - 1],
  });
  await give(rig, alice, close, RULES.proofOfWork);
  await refuse('a block with an easier target', { bits: 0x207fffff }, RULES.sameBits);
  await refuse('a block with a harder target', { bits: 0x20010000 }, RULES.sameBits);
}

async function checkRoot(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const next = (label: string, entries: Transaction[], rule: Rule): Promise<void> =>
    give(rig, alice, blocks.mine(alice.tip, `a block with ${label}`, entries), rule);
  await next('only a coinbase', [], RULES.root);
  for (const length of [1, 3, 2, 5])
    await next(
      `${length + 1} transactions`,
      Array.from({ length }, (_, index) => blocks.entry(`entrée ${index}`)),
      RULES.root,
    );
  await next(
    'long entries',
    [blocks.entry('x'.repeat(200)), blocks.entry('x'.repeat(400)), blocks.entry('end')],
    RULES.varint,
  );
  await next('260 transactions', blocks.entries(259), RULES.varint);
  await next('a signed entry', [blocks.signedEntry('signed by Anna'), blocks.entry('end')], RULES.signed);

  const honest = blocks.mine(alice.tip, 'the honest block', [blocks.entry('Anna owes Ben 5 euros')]);
  const changed = honest.block.transactions.with(1, blocks.entry('Anna owes Ben 500 euros'));
  await cheat(rig, alice, forged(honest, 'a block in which 5 euros became 500', changed), RULES.wrongRoot);
  await give(rig, alice, honest, RULES.forget);
  await expectTip(rig, alice, honest, RULES.forget);
}

async function refuseMalformed(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const entry = blocks.entry('a text with an end');
  // The root fits the wrong bytes, so only cutting can find the fault.
  const refuse = (label: string, bytes: Buffer): Promise<void> =>
    cheat(
      rig,
      alice,
      blocks.mine(alice.tip, label, [{ ...entry, bytes, id: hash256(bytes) }], { flaw: RULES.cut }),
      RULES.cut,
    );
  await refuse('a block that ends in the middle of a text', entry.bytes.subarray(0, -3));
  await refuse('a block that ends before a length', entry.bytes.subarray(0, 9));
  await refuse('a block with a transaction of kind 09', Buffer.concat([Buffer.of(9), entry.bytes.subarray(1)]));
  const honest = blocks.mine(alice.tip, 'the honest block', [entry]);
  await cheat(rig, alice, forged(honest, 'a block with a byte left over', honest.block.transactions, '00'), RULES.cut);
  await cheat(rig, alice, forged(honest, 'a block with no transactions', []), RULES.cut);
  await give(rig, alice, honest, RULES.forget);
}

async function refuseRepeats(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const refuse = (label: string, entries: Transaction[], flaw: Rule, changes: Changes = {}): Promise<void> =>
    cheat(rig, alice, blocks.mine(alice.tip, label, entries, { ...changes, flaw }), flaw);
  const [old, one, two] = [blocks.entry('Anna pays Ben'), blocks.entry('one'), blocks.entry('two')];
  await give(rig, alice, blocks.extend(blocks.mine(alice.tip, 'A1', [old]), 'A', 12));
  await refuse("a block that repeats A1's entry", [one, old], RULES.replay);
  await refuse('a block with the entries one, two, one', [one, two, one], RULES.twice);
  const honest = blocks.mine(alice.tip, 'the honest block', [one, two]);
  const padded = forged(honest, 'a block with its last entry doubled', [...honest.block.transactions, two]);
  await cheat(rig, alice, padded, RULES.twice);
  await give(rig, alice, honest, RULES.forget);
  await refuse("a block that repeats its parent's entry", [two], RULES.replay);

  const height = honest.node.height + 1;
  await refuse(`a block ${height} whose coinbase says height 1`, [], RULES.coinbase, {
    first: createCoinbase(1, 0n, 'mallory'),
  });
  // The entry's time is where a coinbase has its height.
  await refuse('a block that starts with an entry', [], RULES.coinbase, { first: blocks.entry('no coinbase', height) });
}
