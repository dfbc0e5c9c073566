// The chance of a block follows from the target that the node demands, so the real retarget steers the pace.
import { nextBits } from '../../../consensus/retarget.js';
import { workOf } from '../../../consensus/target.js';
import { batchMean } from '../estimate.js';
import { BITCOIN_SECONDS, type Result, type ValuesOf } from '../experiments.js';
import type { Run } from './run.js';
import { Testbed } from './testbed.js';

/** The hashes in one block interval. They are really computed, so they are few, but the target stays below its limit. */
const HASHES = 64;
/** The difficulty begins at its lowest, and can rise only fourfold in each period. */
const WARM_UP_PERIODS = 4;

export async function retarget({ period, periods }: ValuesOf<'retarget'>, run: Run): Promise<Result> {
  const settings = { BLOCKCHAIN_RETARGET_INTERVAL: period, BLOCKCHAIN_TARGET_SPACING_SECONDS: BITCOIN_SECONDS };
  await using testbed = new Testbed({ seed: run.seed, idle: run.runsIdleTime ? 'run' : 'sleep', settings });
  const miner = await testbed.add('miner');
  const { chain } = miner;
  /** @returns the mean time between its blocks, in seconds. */
  const minePeriod = async (): Promise<number> => {
    const startMs = testbed.nowMs;
    do {
      const needed = Number(workOf(nextBits(chain.tip, chain.params)));
      await testbed.nextFinder([HASHES / needed / (1_000 * BITCOIN_SECONDS)]);
      await testbed.mine(miner);
    } while ((chain.tip.height + 1) % period !== 0);
    return (testbed.nowMs - startMs) / period / 1_000;
  };
  for (let i = 0; i < WARM_UP_PERIODS; i++) await minePeriod();
  const seconds: number[] = [];
  const result = (): Result => ({ measured: batchMean(seconds), details: {}, sample: [] });
  while (seconds.length < periods) run.report(seconds.push(await minePeriod()), result);
  return result();
}
