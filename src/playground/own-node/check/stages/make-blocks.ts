// Stages 11 to 14: make blocks and end disagreements.
import { BLOCK_VERSION } from '../../../../consensus/params.js';
import { MAX_DATA_BYTES } from '../../../../consensus/data-field.js';
import type { Entry } from '../../../../consensus/transaction.js';
import { LIMITS } from '../../../../node/core/peers/protocol/wire.js';
import { branchOf, idOf, type Known } from '../blocks.js';
import type { Peer, Rig } from '../rig.js';
import { RULES, check, type Rule } from '../rules.js';
import { expectServed } from './share-blocks.js';
import {
  cheat,
  expectNoEcho,
  expectPassedOn,
  expectPending,
  expectTip,
  give,
  labelOf,
  post,
  withAlice,
  type Stage,
} from './steps.js';

const MAX_MINED_ENTRIES = 50;

export const MAKE_BLOCKS: readonly Stage[] = [
  { title: 'Keep a mempool', run: withAlice(keepMempool, keepLargeMempool) },
  { title: 'Mine', run: withAlice(mine) },
  { title: 'Resolve a fork', run: withAlice(resolveFork, resolveDeepFork, undoLargeBlocks) },
  { title: 'Follow the most work', chain: { retargetInterval: 4 }, run: withAlice(followMostWork) },
];

async function expectEntries(rig: Rig, peer: Peer, asked: readonly Entry[], count: number, rule: Rule): Promise<void> {
  // The audit checks that they are the requested ones, in order.
  const { transactions } = await rig.ask(peer, 'get_transactions', { ids: asked.map(idOf) });
  check(transactions.length === count, `${count} of these ${asked.length} entries`, `${transactions.length}`, rule);
}

async function keepMempool(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const [bob, carol] = [await rig.connect('bob'), await rig.connect('carol')];
  const [hello, signed] = [blocks.entry('hello'), blocks.signedEntry('signed by Anna')];
  await post(rig, alice, [hello]);
  await expectPassedOn(rig, [bob, carol], hello, RULES.relayEntry);
  await expectNoEcho(rig, alice, bob, hello);
  await post(rig, alice, [hello, signed]);
  await expectPassedOn(rig, [bob, carol], signed, RULES.relayEntry);
  await expectPending(rig, bob, hello, true, RULES.keepEntry);
  await expectEntries(rig, bob, [signed, blocks.entry('unknown'), hello], 2, RULES.entries);
  await give(rig, alice, blocks.extend(blocks.mine(alice.tip, 'A1, which contains "hello"', [hello]), 'A', 1));
  await expectPending(rig, bob, hello, false, RULES.minedEntry);
  await expectPending(rig, bob, signed, true, RULES.keepEntry);
  await post(rig, alice, [hello]);
  await expectPending(rig, bob, hello, false, RULES.minedEntry);
  await expectNoEcho(rig, alice, bob, hello);
  await rig.disconnect(bob, carol);
}

async function keepLargeMempool(rig: Rig, alice: Peer): Promise<void> {
  const large = rig.blocks.entries(66, MAX_DATA_BYTES);
  await post(rig, alice, large);
  await expectEntries(rig, alice, large, LIMITS.fullAnswerBytes / MAX_DATA_BYTES, RULES.answerBytes);
  for (let count = 0; count < LIMITS.mempoolIds; count += LIMITS.transactions)
    await post(rig, alice, rig.blocks.entries(LIMITS.transactions));
  const { ids } = await rig.ask(alice, 'get_mempool', {}, `more than ${LIMITS.mempoolIds} entries wait`);
  check(ids.length > 0, `up to ${LIMITS.mempoolIds} ids`, 'an empty list', RULES.mempoolIds);
}

/** Returns the block and its counter. */
async function expectOwnBlock(rig: Rig, alice: Peer): Promise<{ own: Known; counter: bigint }> {
  const own = await rig.mine();
  const { header, transactions } = own.block;
  const [coinbase, ...entries] = transactions;
  check(own.parent === alice.tip, `a child of ${alice.tip.label}`, `a child of ${own.parent?.label}`, RULES.mine);
  check(header.version === BLOCK_VERSION, `version ${BLOCK_VERSION}`, `version ${header.version}`, RULES.mineHeader);
  check(header.time >= rig.now, `a time of at least ${rig.now}`, `the time ${header.time}`, RULES.mineHeader);
  check(coinbase?.kind === 'coinbase', 'a coinbase', 'none', RULES.coinbase);
  check(coinbase.miner === rig.name, `the name "${rig.name}"`, `the name "${coinbase.miner}"`, RULES.mineName);
  check(
    entries.length <= MAX_MINED_ENTRIES,
    `at most ${MAX_MINED_ENTRIES} entries`,
    `${entries.length} entries`,
    RULES.mineEntries,
  );
  await expectPassedOn(rig, [...rig.peers.values().filter(({ isOpen }) => isOpen)], own, RULES.mine);
  await expectTip(rig, alice, own, RULES.mine);
  alice.tip = own;
  return { own, counter: coinbase.extraNonce };
}

async function mine(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  await give(rig, alice, blocks.extend(alice.tip, 'A', 3));
  await rig.connect('bob');
  const [first, second] = [blocks.entry('please mine me'), blocks.entry('me too')];
  await post(rig, alice, [first, second]);
  await rig.wait(3);
  const counters = new Set<bigint>();
  // All eight blocks are mined in one second, so the clock alone soon stops being a valid time.
  for (let count = 0; count < 8; count++) {
    const { own, counter } = await expectOwnBlock(rig, alice);
    check(!counters.has(counter), 'a new counter in each coinbase', `the counter ${counter} again`, RULES.counter);
    counters.add(counter);
    for (const entry of [first, second])
      check(blocks.isMined(entry.id, own), `${labelOf(entry)} in your block`, 'a block without it', RULES.mineEntries);
  }
  await expectPending(rig, alice, first, false, RULES.minedEntry);
  await post(rig, alice, blocks.entries(MAX_MINED_ENTRIES + 5));
  const { own } = await expectOwnBlock(rig, alice);
  check(own.block.transactions.length > 1, 'a block with entries', 'a block without any', RULES.mineEntries);
  await rig.wait(3);
  await expectTip(rig, alice, own, RULES.mineWhenAsked);
}

async function resolveFork(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const bob = await rig.connect('bob');
  const [lost, shared, late] = [blocks.entry('only in A1'), blocks.entry('in A1 and B1'), blocks.entry('only in B1')];
  const a1 = blocks.mine(blocks.genesis, 'A1', [lost, shared]);
  const b1 = blocks.mine(blocks.genesis, 'B1', [shared, late]);
  await give(rig, alice, blocks.extend(a1, 'A', 1));
  await give(rig, bob, blocks.extend(b1, 'B', 1), RULES.ownBranch);
  await expectTip(rig, alice, alice.tip, RULES.tie);
  const replay = blocks.mine(bob.tip, "a block B3 that repeats B1's entry", [late], { flaw: RULES.ownBranch });
  await cheat(rig, alice, replay, RULES.ownBranch);
  await post(rig, alice, [late]);
  await expectPending(rig, alice, late, true, RULES.keepEntry);

  await give(rig, bob, blocks.extend(bob.tip, 'B', 1), RULES.ownBranch);
  await expectTip(rig, alice, bob.tip, RULES.switch);
  await expectPassedOn(rig, [alice], bob.tip, RULES.relay);
  await expectPending(rig, bob, lost, true, RULES.undone);
  await expectPending(rig, bob, shared, false, RULES.undone);
  await expectPending(rig, bob, late, false, RULES.minedEntry);
  await expectPassedOn(rig, [alice, bob], lost, RULES.undone);
  await expectServed(rig, alice, 'headers', [a1, blocks.genesis], branchOf(bob.tip).slice(1), RULES.sideBranch);
  await expectServed(rig, alice, 'blocks', [a1], [a1], RULES.blocks);

  alice.tip = blocks.extend(alice.tip, 'A', 8);
  await expectTip(rig, alice, alice.tip, RULES.switch, 10);
  await expectPending(rig, bob, lost, false, RULES.minedEntry);
  await rig.disconnect(bob);
}

/** A peer with short lists of headers has the same effect as a fork of more than 2,000 blocks. */
async function resolveDeepFork(rig: Rig, alice: Peer): Promise<void> {
  const tip = rig.blocks.extend(rig.blocks.genesis, 'C', alice.tip.node.height + 2);
  const carol = await rig.connect('carol', { tip, maxHeaders: 4 });
  await expectTip(rig, carol, tip, RULES.deepFork, 30);
  await rig.disconnect(carol);
  alice.tip = tip;
}

/** Only undone blocks can give a program more new entries at once than fit into one message. */
async function undoLargeBlocks(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const forkPoint = alice.tip;
  const batches = [0, 1, 2].map(() => blocks.entries(44, MAX_DATA_BYTES));
  batches.push(blocks.entries(LIMITS.transactions + 1));
  for (const entries of batches)
    await give(rig, alice, blocks.mine(alice.tip, `a block with ${entries.length} entries`, entries));
  await give(rig, alice, blocks.extend(forkPoint, 'D', batches.length + 1), RULES.ownBranch);
  for (const entries of batches) await expectPassedOn(rig, [alice], entries.at(-1)!, RULES.undone);
}

async function followMostWork(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  await give(rig, alice, blocks.extend(blocks.genesis, 'A', 8), RULES.retarget);
  const bob = await rig.connect('bob');
  const b3 = blocks.extend(blocks.genesis, 'B', 3, 1);
  await give(rig, bob, b3, RULES.ownBranch);
  const lazy = blocks.mine(b3, 'a block B4 with the old bits', [], { bits: b3.node.bits, flaw: RULES.oldBits });
  await cheat(rig, alice, lazy, RULES.oldBits);
  await give(rig, bob, blocks.extend(b3, 'B', 1, 1), RULES.retarget);
  // B5 is not sent, so the program must see from the work of a shorter chain that it is behind.
  bob.tip = blocks.extend(bob.tip, 'B', 1, 1);
  await expectTip(rig, bob, bob.tip, RULES.mostWork, 10);
  await give(rig, alice, blocks.extend(alice.tip, 'A', 2));
  await expectTip(rig, bob, bob.tip, RULES.mostWork);
  await give(rig, alice, blocks.extend(alice.tip, 'A', 2), RULES.retarget);
  await expectTip(rig, alice, alice.tip, RULES.mostWork);

  // The time before block 8 is within the limits, that before block 12 above them, and that before block 16 negative.
  await give(rig, bob, blocks.extend(bob.tip, 'B', 3, 7), RULES.retarget);
  await give(rig, bob, blocks.extend(bob.tip, 'B', 3, 100), RULES.retarget);
  const b11 = bob.tip;
  await expectOwnBlock(rig, bob);
  const b13 = blocks.mine(bob.tip, 'B13', [], { time: b11.node.time + 20 });
  await give(rig, bob, blocks.extend(b13, 'B', 3), RULES.retarget);
}
