// Stages 8 to 10: share blocks.
import { MAX_DATA_BYTES } from '../../../../consensus/data-field.js';
import { LIMITS } from '../../../../node/core/peers/protocol/wire.js';
import { branchOf, hashOf, headerOf, tipOf, type Known } from '../blocks.js';
import { sentTo, type Peer, type Rig } from '../rig.js';
import { RULES, check, type Rule } from '../rules.js';
import {
  cheat,
  expectNoEcho,
  expectPassedOn,
  expectRequest,
  expectTip,
  give,
  offer,
  withAlice,
  type Stage,
} from './steps.js';

const NOT_MINED = { hashRange: [0x800000, 0xffffff] } as const;

export const SHARE_BLOCKS: readonly Stage[] = [
  { title: 'Pass blocks on', run: withAlice(passOn) },
  { title: 'Help others to catch up', run: withAlice(serve, serveWithinLimits) },
  { title: 'Catch up', run: withAlice(catchUp, catchUpWithCare) },
];

async function passOn(rig: Rig, alice: Peer): Promise<void> {
  const [bob, carol] = [await rig.connect('bob'), await rig.connect('carol')];
  const block = rig.blocks.mine(alice.tip, 'A1');
  await give(rig, alice, block);
  await expectPassedOn(rig, [bob, carol], block, RULES.relay);
  const isNewTip = sentTo(bob, 'new_block').every(({ tip }) => tip.hash === block.hash);
  check(isNewTip, 'A1 as the tip in your new_block', 'your old tip', RULES.relay);
  await expectNoEcho(rig, alice, bob, block);
  await offer(rig, carol, block);
  await expectNoEcho(rig, alice, bob, block);
  const bad = rig.blocks.mine(block, 'a block that is not mined', [], { ...NOT_MINED, flaw: RULES.sendValid });
  await cheat(rig, alice, bad, RULES.sendValid);
}

function listed(blocks: readonly (Known | undefined)[]): string {
  const labels = blocks.map((known) => known?.label ?? 'an unknown block');
  if (labels.length > 10) return `${labels[0]} to ${labels.at(-1)} (${labels.length} in all)`;
  return labels.join(', ') || 'none';
}

/** Asks for headers after a locator, or for blocks. */
export async function expectServed(
  rig: Rig,
  peer: Peer,
  kind: 'headers' | 'blocks',
  asked: readonly Known[],
  wanted: readonly Known[],
  rule: Rule,
): Promise<void> {
  const hashes = asked.map(({ hash }) => hash);
  const items =
    kind === 'headers'
      ? (await rig.ask(peer, 'get_headers', { locator: hashes }, `the locator is ${listed(asked)}`)).headers
      : (await rig.ask(peer, 'get_blocks', { hashes }, `the hashes are ${listed(asked)}`)).blocks;
  const got = items.map((item) => rig.blocks.find(hashOf(headerOf(item))));
  const isRight = got.length === wanted.length && got.every((known, index) => known === wanted[index]);
  check(isRight, `the ${kind}: ${listed(wanted)}`, listed(got), rule);
}

async function serve(rig: Rig, alice: Peer): Promise<void> {
  const { genesis } = rig.blocks;
  const a3 = rig.blocks.extend(genesis, 'A', 3);
  const a8 = rig.blocks.extend(a3, 'A', 5);
  const [chain, unknown] = [branchOf(a8), rig.blocks.mine(a3, 'B4')];
  await give(rig, alice, a8);
  const bob = await rig.connect('bob');
  await expectServed(rig, bob, 'headers', [genesis], chain.slice(1), RULES.headers);
  await expectServed(rig, bob, 'headers', branchOf(unknown).reverse(), chain.slice(4), RULES.headers);
  await expectServed(rig, bob, 'headers', [a8, genesis], [], RULES.headers);
  await expectServed(rig, bob, 'headers', [unknown], chain.slice(1), RULES.headers);
  await expectServed(rig, bob, 'blocks', [a8, unknown, a3], [a8, a3], RULES.blocks);
  await rig.disconnect(bob);
}

async function serveWithinLimits(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  await give(rig, alice, blocks.extend(alice.tip, 'A', LIMITS.headers + 1 - alice.tip.node.height));
  await expectServed(rig, alice, 'headers', [blocks.genesis], branchOf(alice.tip).slice(1, -1), RULES.headers);
  const large: Known[] = [];
  for (let count = 1; count <= 4; count++) {
    await give(rig, alice, blocks.mine(alice.tip, `large block ${count}`, blocks.entries(24, MAX_DATA_BYTES)));
    large.push(alice.tip);
  }
  // Each has about 394,000 bytes, so the third reaches the limit.
  await expectServed(rig, alice, 'blocks', large, large.slice(0, 3), RULES.answerBytes);
}

async function catchUp(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  // Bob sends no pong at first, so that each kind of message must be enough by itself.
  const bob = await rig.connect('bob', { tip: blocks.extend(blocks.genesis, 'A', 30), ignores: ['ping'] });
  await expectRequest(rig, bob, 'get_headers', RULES.behind);
  await expectRequest(rig, bob, 'get_blocks', RULES.fetch);
  await expectTip(rig, alice, bob.tip, RULES.fetch, 5);
  await expectPassedOn(rig, [alice], bob.tip, RULES.relay);
  await expectNoEcho(rig, bob, alice, bob.tip);

  const announcements = [
    () => rig.ask(bob, 'ping', { tip: tipOf(bob.tip) }, `the tip of bob is ${bob.tip.label}`),
    () => offer(rig, bob, bob.tip),
    // The next pong shows the tip.
    () => Promise.resolve((bob.ignores = [])),
  ];
  for (const announce of announcements) {
    const [old, before] = [bob.tip, sentTo(bob, 'get_headers').length];
    bob.tip = blocks.extend(old, 'A', 3);
    await announce();
    await expectRequest(rig, bob, 'get_headers', RULES.behind, before);
    checkLocator(old, sentTo(bob, 'get_headers')[before]!.locator);
    await expectTip(rig, alice, bob.tip, RULES.fetch, 5);
  }
  alice.tip = bob.tip;
  const requests = sentTo(alice, 'get_headers').length;
  await rig.askTip(alice);
  const isContent = sentTo(alice, 'get_headers').length === requests;
  check(isContent, 'no get_headers for alice, who has the same work as you', 'get_headers', RULES.behind);
  await rig.disconnect(bob);
}

/** Accepts any steps that at most double, such as Bitcoin's. */
function checkLocator(tip: Known, locator: readonly string[]): void {
  const hashes = branchOf(tip)
    .reverse()
    .map(({ hash }) => hash);
  const depths = locator.map((hash) => hashes.indexOf(hash));
  const isDense = depths.every((depth, index) => {
    const previous = depths[index - 1];
    return previous === undefined ? depth === 0 : depth >= previous && depth <= 2 * previous + 2;
  });
  const { height } = tip.node;
  const wanted = [0, 1, 3, 7, 15, 31].filter((depth) => depth < height).map((depth) => height - depth);
  const got = depths.map((depth) => (depth < 0 ? 'unknown' : height - depth)).join(', ') || 'an empty locator';
  check(isDense && depths.at(-1) === height, `a locator with the heights ${wanted.join(', ')}, 0`, got, RULES.locator);
}

async function catchUpWithCare(rig: Rig, alice: Peer): Promise<void> {
  const { blocks } = rig;
  const bad = blocks.mine(alice.tip, 'a block that is not mined', [], { ...NOT_MINED, flaw: RULES.checkFetched });
  const tip = blocks.mine(bad, 'the child of a block that is not mined');
  const mallory = await rig.connect('mallory', { tip, mayBeDropped: true });
  await rig.wait(6);
  await expectTip(rig, alice, alice.tip, RULES.checkFetched);
  await rig.disconnect(mallory);
  const carol = await rig.connect('carol', { tip: blocks.extend(alice.tip, 'A', LIMITS.blocksRequested + 8) });
  await expectTip(rig, carol, carol.tip, RULES.fetch, 20);
}
