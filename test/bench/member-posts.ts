import { join } from 'node:path';
import { removableDirectory } from '../support/removable-directory.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import { nextText } from './contenders/writers.js';
import { postRate } from './post-rate.js';
import { median, type Report } from './report.js';

const POSTS = 3_000;
const ROUNDS = 16;
const WARM_UP_ROUNDS = 2;
const CONNECTIONS = 32;

/** Measures the rate of posts that do not wait for finality, on three members and on three nodes without members. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const rates = await withNetwork(join(directory.path, 'members'), {}, (members) =>
      withNetwork(join(directory.path, 'plain'), { hasMembers: false }, (plain) => alternate({ members, plain })),
    );
    // Compute the ratio per round, because the speed of a shared machine drifts by more than the cost of members.
    const ratio = median(rates.members.map((rate, round) => rate / rates.plain[round]!));
    return {
      name: `posts that do not wait, three nodes; medians of ${ROUNDS} rounds of ${POSTS} posts`,
      rows: [
        { label: 'posts without members (baseline)', value: median(rates.plain), unit: 'posts/s' },
        { label: 'posts with members', value: median(rates.members), unit: 'posts/s', ratio },
        { label: 'posts that members cost', value: 100 * (1 - ratio), unit: '%', limit: 10 },
      ],
    };
  } finally {
    directory.remove();
  }
}

async function alternate(networks: Record<'members' | 'plain', MemberNetwork>) {
  const rates = { members: [] as number[], plain: [] as number[] };
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    for (const side of round % 2 === 0 ? (['members', 'plain'] as const) : (['plain', 'members'] as const)) {
      const rate = await rateOf(networks[side]);
      if (round >= 0) rates[side].push(rate);
    }
  }
  return rates;
}

/**
 * Returns posts per second. Waits until the network is idle, because remaining work would slow the next measurement.
 */
export async function rateOf(network: MemberNetwork): Promise<number> {
  const bodies = Array.from({ length: POSTS }, () => JSON.stringify({ data: nextText() }));
  const rate = await postRate({ port: network.nodes[0]!.httpPort, path: '/blocks', status: 202 }, bodies, CONNECTIONS);
  await network.idle();
  return rate;
}
