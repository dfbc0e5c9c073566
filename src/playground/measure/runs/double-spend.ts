// Eve pays the shop, and mines a secret branch in which the same coin returns to her. She always shows her branch in
// the end, and a trial counts as her win only if the ledger of the shop's node says so. All trials share one chain.
import { decodeBlock } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { signPayment, type Outpoint, type Payment } from '../../../consensus/coins/payment.js';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import type { CoreNode } from '../../../node/core-node.js';
import type { SeededRandom } from '../../simulation/seeded-random.js';
import { proportion } from '../estimate.js';
import { raceRulesOf, type Result, type ValuesOf } from '../experiments.js';
import type { RaceRules } from '../formulas.js';
import { Attacker } from './attacker.js';
import { Forge } from './forge.js';
import { FoundBlocks } from './found-blocks.js';
import type { Run } from './run.js';
import { Testbed } from './testbed.js';

/** Each trial spends a reward of the trial before it, so the rewards must never end. */
const COINS = { COINS_ENABLED: true, COINS_MATURITY: 1, COINS_HALVING_INTERVAL: 10_000_000 };

export type Finder = 'eve' | 'honest';

/** How one side mines, and how its blocks reach the shop's node. Each reward goes to Eve, for her next trial. */
interface Side {
  mine(payment: Payment | undefined): BlockNode | Promise<BlockNode>;
  deliver(): unknown;
}

export async function doubleSpend(values: ValuesOf<'double-spend'>, run: Run): Promise<Result> {
  const rules = raceRulesOf(values);
  await using testbed = new Testbed({ seed: run.seed, idle: 'skip', settings: COINS });
  const [shop, evesNode] = await testbed.addAll(run.usesLinks ? ['shop', 'eve'] : ['shop']);
  const { chain } = shop!;
  const eve = practiceWallet('eve');
  const shopKey = practiceWallet('shop').key;
  const attacker = evesNode && new Attacker(testbed, evesNode);
  const secret = attacker?.branch ?? new Forge('eve', chain, testbed.clock);
  const open = new Forge('honest', chain, testbed.clock);
  const sides: Record<Finder, Side> = {
    eve: { ...inBatches(secret, eve.key), ...(attacker && { deliver: () => attacker.publish() }) },
    honest: attacker ? byMiner(testbed, shop!, eve.key) : inBatches(open, eve.key),
  };
  const payTo = (owner: Buffer, coin: Outpoint): Payment => {
    const outputs = [{ owner, amountCents: chain.params.coins!.rewardCents }];
    return signPayment({ payer: eve.key, inputs: [coin], outputs }, chain.genesis.hash, eve.sign);
  };

  let wins = 0;
  let done = 0;
  let sample: Result['sample'] = [];
  const result = (): Result => ({ measured: proportion(wins, done), details: {}, sample });
  let rewardHeight = (await sides.honest.mine(undefined)).height;
  sides.honest.deliver();
  while (done < values.trials) {
    const [reward] = decodeBlock(chain.blocks.bytesOf(chain.nodeAt(rewardHeight)!.hash)!).transactions;
    const coin = { id: reward!.id, index: 0 };
    const payments = { honest: payTo(shopKey, coin), eve: payTo(eve.key, coin) };
    const isSpentBy = (finder: Finder): boolean => chain.ledger!.at(chain.tip).spenderOf(coin) === payments[finder].id;
    rewardHeight = chain.tip.height + 1;
    secret.startAt((evesNode ?? shop!).chain.tip);
    open.startAt(chain.tip);

    const found = new FoundBlocks(chain);
    const finders = drawRace(rules, testbed.luck);
    const hashes: string[] = [];
    for (const [i, finder] of finders.entries()) {
      const block = await sides[finder].mine(finders.indexOf(finder) === i ? payments[finder] : undefined);
      found.add(block, finder, finder === 'eve');
      if (finder === 'eve') hashes.push(block.hash);
    }
    sides.honest.deliver();
    if (!isSpentBy('honest')) throw new Error('the shop was not paid');
    sides.eve.deliver();
    for (const hash of hashes) found.publish(hash);
    await testbed.settle();
    // Without links nothing else gives the thread a turn, in which it can be told to stop.
    await testbed.clock.advance(0);

    if (isSpentBy('eve')) wins += 1;
    if (++done === 1) sample = found.sample();
    run.report(done, result);
  }
  return result();
}

function inBatches(forge: Forge, owner: Buffer): Side {
  return {
    mine: (payment) => forge.mine({ owner, payments: payment === undefined ? [] : [{ payment, feeCents: 0 }] }),
    deliver: () => forge.deliver(),
  };
}

function byMiner(testbed: Testbed, node: CoreNode, owner: Buffer): Side {
  return {
    async mine(payment) {
      if (payment !== undefined) await testbed.clock.during('the shop is paid', node.mempool.postPayment(payment));
      const block = await testbed.mine(node, owner);
      await testbed.settle();
      return block;
    },
    deliver() {},
  };
}

/** Draws who finds each block, until Eve publishes or gives up. Links are taken to have no delay. */
export function drawRace(rules: Required<RaceRules>, luck: SeededRandom): Finder[] {
  const { share, confirmations, premined, lead, giveUp, isSteady } = rules;
  const finders: Finder[] = [];
  const lengths = { eve: 0, honest: 0 };
  const add = (finder: Finder): void => {
    finders.push(finder);
    lengths[finder] += 1;
  };
  while (lengths.eve < premined) add('eve');
  // Time is counted in the honest miners' blocks here. Only Eve's blocks come by chance.
  const gap = (): number => (-Math.log(1 - luck.next()) * (1 - share)) / share;
  const onTime = isSteady ? confirmations : 0;
  while (lengths.honest < onTime) {
    for (let time = gap(); time < 1; time += gap()) add('eve');
    add('honest');
  }
  const isOpen = (): boolean => lengths.eve - lengths.honest < lead && lengths.honest - lengths.eve < giveUp;
  while (lengths.honest < confirmations || isOpen()) add(luck.next() < share ? 'eve' : 'honest');
  return finders;
}
