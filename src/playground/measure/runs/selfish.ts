// Eve mines with a strategy against honest nodes of equal power. Nothing sets gamma: each honest node keeps the block
// that reached it first, so the delays of the links decide it.
import { findForkPoint } from '../../../consensus/block-tree.js';
import type { RaceEvent } from '../../assignments/race.js';
import { seriesShare } from '../estimate.js';
import type { Result, ValuesOf } from '../experiments.js';
import { Attacker } from './attacker.js';
import { FoundBlocks } from './found-blocks.js';
import type { Run, Strategy } from './run.js';
import { linkOf, Testbed } from './testbed.js';

/** The run that tells a student's strategy its gamma. With this share, about one block in nine leads to a tie. */
const GAMMA_RUN = { share: 0.3, blocks: 400 };

/** Earns as much as the strategy of Eyal and Sirer, but always publishes the whole branch. */
const eyalSirer: Strategy = (_event, { own, others }) => {
  if (own < others) return 'give-up';
  return others > 0 && own - others <= 1 ? 'publish' : 'keep';
};

export async function selfish(values: ValuesOf<'selfish'>, run: Run): Promise<Result> {
  if (run.withStrategy === undefined) return race(values, run, eyalSirer);
  const earlier = await race({ ...values, ...GAMMA_RUN }, { ...run, seed: run.seed + 1, report() {} }, eyalSirer);
  const odds = { alpha: values.share, gamma: earlier.details['gamma']! };
  return run.withStrategy(odds, (strategy) => race(values, run, strategy, odds.gamma));
}

/** @param earlierGamma is reported as gamma if the race has no tie. */
async function race(values: ValuesOf<'selfish'>, run: Run, strategy: Strategy, earlierGamma = 0): Promise<Result> {
  const { share, honest, delay, eveDelay, interval, blocks } = values;
  await using testbed = new Testbed({ seed: run.seed, idle: run.runsIdleTime ? 'run' : 'skip' });
  const names = Array.from({ length: honest }, (_, i) => `honest-${i + 1}`);
  const nodes = await testbed.addAll([...names, 'eve']);
  testbed.net.conditions = linkOf(delay / 2, 1.5 * delay);
  for (const name of names) testbed.net.setLink('eve', name, linkOf(eveDelay / 2, 1.5 * eveDelay));
  const miners = nodes.slice(0, -1);
  const found = new FoundBlocks(nodes[0]!.chain);
  const eve = new Attacker(testbed, nodes.at(-1)!);
  /** The published block with which Eve has drawn level. */
  let rival: string | undefined;
  let isNewTie = false;

  const decide = async (event: RaceEvent): Promise<void> => {
    const { tip } = eve.branch;
    const fork = findForkPoint(tip, eve.best).height;
    const lengths = { own: tip.height - fork, others: eve.best.height - fork };
    const action = await strategy(event, lengths);
    if (action === 'give-up') {
      eve.branch.startAt(eve.best);
      rival = undefined;
    }
    if (action !== 'publish') return;
    for (const hash of eve.publish()) found.publish(hash);
    isNewTie = event.found === 'others' && lengths.own === lengths.others;
    if (isNewTie) rival = tip.hash;
  };
  eve.listen();
  testbed.interrupt = {
    isDue: () => eve.news.length > 0,
    run() {
      eve.best = eve.news.shift()!;
      isNewTie = false;
      return decide({ found: 'others', on: eve.best.parent?.hash === rival ? 'yours' : 'theirs' });
    },
  };

  let ties = 0;
  let followers = 0;
  const result = (): Result => ({
    measured: seriesShare(found.verdicts().flatMap(({ miner, isKept }) => (isKept ? miner === 'eve' : []))),
    details: { gamma: ties === 0 ? earlierGamma : followers / ties, ties },
    sample: found.sample(),
  });
  const rates = [...miners.map(() => (1 - share) / honest), share].map((part) => part / (1_000 * interval));
  for (let done = 1; done <= blocks; done++) {
    const finder = miners[await testbed.nextFinder(rates)];
    if (isNewTie) {
      ties += 1;
      followers += miners.filter(({ chain }) => chain.tip.hash === rival).length / honest;
      isNewTie = false;
    }
    if (finder === undefined) {
      found.add(eve.branch.mine(), 'eve', true);
      await decide({ found: 'you' });
    } else found.add(await testbed.mine(finder), finder.config.node.nodeId);
    run.report(done, result);
  }
  await testbed.settle();
  // The assignment also counts a lead that is still secret at the end.
  if (eve.branch.tip.chainWork > eve.best.chainWork) for (const hash of eve.publish()) found.publish(hash);
  await testbed.settle();
  return result();
}
