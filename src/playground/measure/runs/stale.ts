// Honest nodes mine while blocks are still travelling. The nodes choose their peers themselves.
import { seriesShare } from '../estimate.js';
import type { Earnings, Result, ValuesOf } from '../experiments.js';
import { FoundBlocks } from './found-blocks.js';
import type { Run } from './run.js';
import { linkOf, Testbed } from './testbed.js';

/** How long the nodes get to find their peers. */
const DISCOVERY_MS = 10_000;
/** The miners whose blocks measure the time that a block travels. */
const MAX_SOURCES = 20;

interface Miner {
  readonly name: string;
  readonly share: number;
}

export async function stale(values: ValuesOf<'stale'>, run: Run): Promise<Result> {
  const { interval, delay, nodes: count, outbound, slow, blocks } = values;
  const firstShare = values.share || 1 / count;
  const miners = Array.from({ length: count }, (_, i) => ({
    name: `miner-${i + 1}`,
    share: i === 0 ? firstShare : (1 - firstShare) / (count - 1),
  }));
  const settings = { NETWORK_MAX_OUTBOUND: outbound };
  await using testbed = new Testbed({ seed: run.seed, idle: run.runsIdleTime ? 'run' : 'skip', settings });
  const { nodes, net, luck } = testbed;
  for (const [i, { name }] of miners.entries()) await testbed.add(name, i === 0 ? [] : [miners[luck.below(i)]!.name]);
  await testbed.clock.advance(DISCOVERY_MS);
  net.conditions = linkOf(delay);
  for (const { name } of miners.slice(1)) net.setLink(miners[0]!.name, name, linkOf(delay + slow));

  const travelMs = await measureTravel(testbed, miners);
  const found = new FoundBlocks(nodes.at(-1)!.chain);
  const result = (): Result => {
    const verdicts = found.verdicts();
    return {
      measured: seriesShare(verdicts.map(({ isKept }) => !isKept)),
      details: { travelMs },
      earnings: earningsOf(miners, verdicts),
      sample: found.sample(),
    };
  };
  const rates = miners.map(({ share }) => share / (1_000 * interval));
  for (let done = 1; done <= blocks; done++) {
    const finder = await testbed.nextFinder(rates);
    found.add(await testbed.mine(nodes[finder]!), miners[finder]!.name);
    run.report(done, result);
  }
  await testbed.settle();
  return result();
}

/**
 * Sends single blocks through the network while nobody else mines, which gives the formula its delay.
 * @returns the mean time from one miner to another, with both weighted by their shares.
 */
async function measureTravel(testbed: Testbed, miners: readonly Miner[]): Promise<number> {
  const sources = testbed.nodes.slice(0, MAX_SOURCES);
  const firstShare = miners[0]!.share;
  let totalMs = 0;
  for (const [i, source] of sources.entries()) {
    // The other sources represent all other miners.
    const weight = i === 0 ? firstShare : (1 - firstShare) / (sources.length - 1);
    const sentMs = testbed.nowMs;
    const ends = testbed.nodes.map(({ chain }, to) =>
      chain.events.on('tip', () => void (totalMs += weight * miners[to]!.share * (testbed.nowMs - sentMs))),
    );
    await testbed.mine(source);
    await testbed.settle();
    for (const end of ends) end();
  }
  return totalMs;
}

function earningsOf(miners: readonly Miner[], verdicts: ReturnType<FoundBlocks['verdicts']>): Earnings {
  const chain = verdicts.filter(({ isKept }) => isKept);
  const staleOf = (isFirst: boolean): boolean[] =>
    verdicts.flatMap(({ miner, isKept }) => ((miner === miners[0]!.name) === isFirst ? !isKept : []));
  return {
    miners: miners.map((one) => ({ ...one, earned: seriesShare(chain.map(({ miner }) => miner === one.name)) })),
    stale: { first: seriesShare(staleOf(true)), others: seriesShare(staleOf(false)) },
  };
}
