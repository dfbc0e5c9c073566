import { MempoolFullError } from '../../src/node/core/mempool/mempool.events.js';
import type { MachineCosts } from '../support/sim-machine.js';
import { SimNetwork } from '../support/sim-network.js';
import { MemberNetwork, membersOf } from './proposer/network.js';

/** Load on four members. Small blocks and a high cost per entry stand in for backlogs that would take long to simulate. */
export interface Backlog {
  readonly costs: MachineCosts;
  readonly bytesPerSecond: number;
  /** Each of two members is offered this many entries a second, for `seconds`. */
  readonly rate: number;
  readonly seconds: number;
  readonly entryBytes: number;
  /** Whether the members are split into pairs while the entries arrive. The measurement then starts afterwards. */
  readonly isSplit: boolean;
}

export interface BacklogResult {
  /** The longest time in which entries waited and none became final. */
  readonly longestStallMs: number;
  readonly finalPerSecond: number;
  readonly failedRounds: number;
  /** The accepted entries that were not final at the end. */
  readonly left: number;
}

const USUAL: Backlog = { costs: {}, bytesPerSecond: Infinity, rate: 10, seconds: 30, entryBytes: 150, isSplit: false };
export const BACKLOGS = {
  'steady load': { ...USUAL, costs: { entryMs: 4 }, rate: 25 },
  overload: { ...USUAL, costs: { entryMs: 4 }, rate: 250 },
  'the end of a split': { ...USUAL, costs: { entryMs: 4 }, rate: 70, isSplit: true },
  'slow links': { ...USUAL, bytesPerSecond: 16_000, rate: 50, seconds: 1, entryBytes: 4_000 },
  'slow disks': { ...USUAL, costs: { syncMs: 300 } },
} satisfies Record<string, Backlog>;

const SETTINGS = {
  NETWORK_NAME: 'members',
  BLOCKCHAIN_FAST_BLOCKS: 'true',
  BLOCKCHAIN_MAX_BLOCK_BYTES: '65536',
  MEMPOOL_MAX_TRANSACTIONS: '2000',
};
const MAX_DRAIN_SECONDS = 90;

export async function playBacklog(backlog: Backlog, seed: number): Promise<BacklogResult> {
  const net = new SimNetwork({ seed, hasCosts: true, settings: SETTINGS });
  try {
    return await measure(await MemberNetwork.start({ net, names: ['n1', 'n2', 'n3', 'n4', 'n5'] }), backlog);
  } finally {
    await net.close();
  }
}

async function measure(network: MemberNetwork, backlog: Backlog): Promise<BacklogResult> {
  const { net, proposer } = network;
  const [first, observer, last] = network.successors as [string, string, string];
  const [{ chain }, members] = [net.node(observer), membersOf(net.node(observer))];
  await net.remove(network.follower);
  net.setCosts(backlog.costs);
  net.setConditions({ latencyMs: [50, 52], bytesPerSecond: backlog.bytesPerSecond });

  const term = (): number => members.round! - members.finalBlock!.height;
  const firstTerm = term();
  let [accepted, final, longestStallMs] = [0, 0, 0];
  let { height } = members.finalBlock!;
  let startMs = net.clock.monotonicMs();
  let progressMs = startMs;
  const noteProgress = (): void => {
    longestStallMs = Math.max(longestStallMs, net.clock.monotonicMs() - progressMs);
    progressMs = net.clock.monotonicMs();
  };
  members.events.on('final', (block) => {
    const before = final;
    while (height < block.height)
      final += Iterator.from(chain.transactionsOf(chain.nodeAt(++height)!)).toArray().length - 1;
    if (final > before) noteProgress();
  });
  const offer = async (name: string): Promise<void> => {
    try {
      await net
        .node(name)
        .mempool.submitAll(Array.from({ length: backlog.rate }, () => 'x'.repeat(backlog.entryBytes)));
      if (accepted === final) progressMs = net.clock.monotonicMs();
      accepted += backlog.rate;
    } catch (error) {
      if (!(error instanceof MempoolFullError)) throw error;
    }
  };

  if (backlog.isSplit) net.partition([proposer, first], [observer, last]);
  const offers: Promise<void>[] = [];
  for (let second = 0; second < backlog.seconds; second++) {
    offers.push(offer(first), offer(last));
    await net.pass(1_000);
  }
  await net.clock.during('all entries are accepted or refused', Promise.all(offers));
  if (backlog.isSplit) {
    net.heal();
    await net.until('a link joins the pairs', () => net.nodes.some(({ peers }) => peers.summary().connected > 1));
    startMs = progressMs = net.clock.monotonicMs();
    longestStallMs = 0;
  }
  const left = (): number => accepted - final;
  for (let second = 0; second < MAX_DRAIN_SECONDS && left() > 0; second++) await net.pass(1_000);
  if (left() > 0) noteProgress();
  const finalPerSecond = (1000 * final) / (progressMs - startMs);
  return { longestStallMs, finalPerSecond, failedRounds: term() - firstTerm, left: left() };
}
