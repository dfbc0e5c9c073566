import { removableDirectory } from '../support/removable-directory.js';
import type { Contender, Delivery } from './contenders/contender.js';
import { Litecoin } from './contenders/litecoin.js';
import { litecoinVersion } from './contenders/litecoin-daemons.js';
import { Minichain } from './contenders/minichain.js';
import { unlessInterrupted } from './interruption.js';
import { median, percentile, type Report, type Row } from './report.js';

const LAUNCHES = 3;
const ROUNDS = 5;
const BLOCKS_PER_ROUND = 20;
const ENTRIES_PER_ROUND = 10;
const POSTS_PER_ROUND = 5_000;
const CONNECTIONS = 32;

/** Measurements of one contender. Each list is in round order. */
class Results {
  readonly launchMs: number[] = [];
  readonly memoryMiB: number[] = [];
  readonly blocks: Delivery[] = [];
  readonly entries: Delivery[] = [];
  readonly postsPerSecond: number[] = [];
}

/** Compares three connected minichain nodes with three Litecoin Core nodes, if litecoind is installed. */
export async function run(): Promise<Report> {
  const version = litecoinVersion();
  const directory = removableDirectory();
  const started: Contender[] = [];
  const start = (): Contender[] => {
    const at = `${directory.path}/${started.length}`;
    const contenders = [
      new Minichain(`${at}-minichain`),
      ...(version === undefined ? [] : [new Litecoin(`${at}-litecoind`)]),
    ];
    started.push(...contenders);
    return contenders;
  };
  try {
    const [ours, theirs] = await unlessInterrupted((signal) => measure(start, signal));
    const name = `three nodes of minichain, medians of ${ROUNDS} rounds, ${CONNECTIONS} connections for entries`;
    if (theirs === undefined)
      return { name: `${name} (litecoind is not installed: nothing to compare with)`, rows: rowsOf(ours!) };
    return { name: `${name}, beside ${version}`, rows: rowsOf(ours!, theirs) };
  } finally {
    await Promise.all(started.map((contender) => contender.stop()));
    directory.remove();
  }
}

/** @param start creates new contenders, always in the same order. */
async function measure(start: () => Contender[], signal: AbortSignal): Promise<Results[]> {
  const results = [new Results(), new Results()];
  let contenders: Contender[] = [];
  const forEachContender = async (work: (contender: Contender, results: Results) => Promise<void>): Promise<void> => {
    for (const [index, contender] of contenders.entries()) {
      signal.throwIfAborted();
      await work(contender, results[index]!);
    }
  };
  for (let launch = 0; launch < LAUNCHES; launch++) {
    await forEachContender((contender) => contender.stop());
    contenders = start();
    await forEachContender(async (contender, { launchMs, memoryMiB }) => {
      const startMs = performance.now();
      await contender.launch();
      launchMs.push(performance.now() - startMs);
      memoryMiB.push(await contender.residentMiB());
    });
  }
  await forEachContender((contender) => contender.prepare());
  for (let round = 0; round <= ROUNDS; round++) {
    await forEachContender(async (contender, { blocks, entries }) => {
      // The first round is a warm-up.
      const keep = (list: Delivery[], delivery: Delivery): unknown => round > 0 && list.push(delivery);
      for (let block = 0; block < BLOCKS_PER_ROUND; block++) keep(blocks, await contender.mineOne());
      for (let entry = 0; entry < ENTRIES_PER_ROUND; entry++) keep(entries, await contender.postOne());
    });
  }
  // Finish and stop one contender before the next, because litecoind keeps relaying these transactions for minutes.
  for (const [index, contender] of [...contenders.entries()].toReversed()) {
    for (let round = 0; round <= ROUNDS; round++) {
      signal.throwIfAborted();
      const rate = await contender.postMany(POSTS_PER_ROUND, CONNECTIONS);
      if (round > 0) results[index]!.postsPerSecond.push(rate);
    }
    await contender.stop();
  }
  return results.slice(0, contenders.length);
}

/** Builds the report rows. If `theirs` is undefined, the rows contain only minichain's values. */
function rowsOf(ours: Results, theirs?: Results): Row[] {
  const compare = (label: string, unit: string, valueOf: (results: Results) => number, note?: string): Row[] => {
    const value = valueOf(ours);
    if (theirs === undefined) return [{ label, value, unit }];
    const baseline = valueOf(theirs);
    return [
      // The baseline is 0 if the peer has the data before the response arrives. There is no ratio in that case.
      { label, value, unit, ...(baseline > 0 && { ratio: value / baseline }) },
      { label: `litecoind (baseline): ${label}`, value: baseline, unit, ...(note !== undefined && { note }) },
    ];
  };
  const called = ({ requestedMs, respondedMs }: Delivery): number => respondedMs - requestedMs;
  const taken = ({ requestedMs, arrivedMs }: Delivery): number => arrivedMs - requestedMs;
  const travelled = ({ respondedMs, arrivedMs }: Delivery): number => Math.max(0, arrivedMs - respondedMs);
  return [
    ...compare('launch to three connected nodes', 'ms', ({ launchMs }) => median(launchMs)),
    ...compare('memory of a node after that', 'MiB', ({ memoryMiB }) => median(memoryMiB)),
    ...compare('request that mines a block', 'ms', ({ blocks }) => median(blocks.map(called)), 'generatetoaddress'),
    // A node may announce the block before it responds, so only the total time is always comparable.
    ...compare('that request until a peer has the block', 'ms', ({ blocks }) => median(blocks.map(taken))),
    ...compare('its answer until a peer has it', 'ms', ({ blocks }) => median(blocks.map(travelled))),
    ...compare('its answer until a peer has it, p99', 'ms', ({ blocks }) => percentile(blocks.map(travelled), 0.99)),
    ...compare(
      'entry posted until a peer has it',
      'ms',
      ({ entries }) => median(entries.map(travelled)),
      'relayed immediately to whitelisted peers; other peers get it after a deliberate delay of seconds',
    ),
    ...compare(
      'entries, one a request',
      'posts/s',
      ({ postsPerSecond }) => median(postsPerSecond),
      'sendrawtransaction, signed in advance; checks a signature and coins, and stores nothing durably',
    ),
  ];
}
