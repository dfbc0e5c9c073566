import { afterEach, describe, expect, it } from 'vitest';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { isEntry, type Entry } from '../../src/consensus/transaction.js';
import { MempoolFullError } from '../../src/node/core/mempool/mempool.events.js';
import type { Node } from '../../src/node/node.js';
import { writeMembers } from '../support/members.js';
import { postAll } from '../support/post-all.js';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { SimNetwork } from '../support/sim-network.js';

const MEMBERS = ['alice', 'bob', 'carol'];
const NODES = [...MEMBERS, 'dave'];
const SEEDS = scaled(1, 4);
const ACTIONS = 60;

let net: SimNetwork;
/** Number of lines that each node has accepted. A line's data starts with that node's name and the line's number. */
let posted: Map<string, number>;

afterEach(() => net.close());

/** Leaves out the approvals that members post. */
function linesOf(entries: readonly Entry[]): string[] {
  return entries.map(({ data }) => data).filter((data) => NODES.some((name) => data.startsWith(`${name} `)));
}

function linesUpTo({ chain }: Node, tip: BlockNode): string[] {
  const blocks = Array.from({ length: tip.height }, (_, n) => chain.nodeAt(n + 1)!);
  return blocks.flatMap((block) => linesOf([...Iterator.from(chain.blocks.transactionsOf(block))].filter(isEntry)));
}

/** Describes the first line that is not the next one of its node. */
function findDisorder(lines: Iterable<string>): string | undefined {
  const counts = new Map<string, number>();
  for (const line of lines) {
    const [origin, number] = line.split(' ') as [string, string];
    const next = counts.get(origin) ?? 0;
    if (Number(number) !== next) return `line ${number} of ${origin} in the place of line ${next}`;
    counts.set(origin, next + 1);
  }
  return undefined;
}

/** Checks, after every change, the order in which the node would mine. */
function watchOrder(node: Node): void {
  const { chain, mempool, config } = node;
  let mined = linesUpTo(node, chain.tip);
  let minedAt = chain.tip;
  let announced = chain.tip;
  const check = (): void => {
    if (minedAt !== chain.tip) [mined, minedAt] = [linesUpTo(node, chain.tip), chain.tip];
    // Voting can move the tip again during a tip event. The mempool follows with the next event, before any mining.
    const isCatchingUp = mempool.isReturning || announced !== chain.tip;
    const pending = isCatchingUp ? [] : linesOf(mempool.list(0, Infinity).filter(isEntry));
    const disorder = findDisorder(new Set([...mined, ...pending]));
    if (disorder !== undefined) net.violations.push(`${config.node.nodeId} has ${disorder}`);
  };
  check();
  chain.events.on('tip', ({ tip }) => {
    announced = tip;
    check();
  });
  mempool.events.on('added', check);
  mempool.events.on('reconciled', check);
}

async function start(seed: number, hasMembers: boolean, maxPending: number): Promise<void> {
  const settings = {
    NETWORK_NAME: 'order',
    MEMPOOL_MAX_TRANSACTIONS: String(maxPending),
    BLOCKCHAIN_MAX_BLOCK_BYTES: '32768',
  };
  net = new SimNetwork({ seed, settings });
  posted = new Map(NODES.map((name) => [name, 0]));
  net.startWatchers.push(watchOrder);
  net.setConditions({ latencyMs: [1, 40] });
  if (hasMembers) writeMembers(net.directory, MEMBERS);
  for (const name of NODES) {
    const options = { bootstrap: NODES.filter((other) => other !== name), autoMine: name !== 'dave', isDurable: true };
    if (hasMembers) await net.addMember(name, { ...options, key: MEMBERS.includes(name) ? name : null });
    else await net.add(name, options);
  }
  await net.meshed();
  if (hasMembers) await net.inVersion(1);
}

/** Posts a few batches of lines. Some lines are long, so that they do not fit into the rest of a block. */
async function postLines(name: string): Promise<void> {
  const { random, clock } = net;
  for (let batch = 0; batch < 3; batch++) {
    const first = posted.get(name)!;
    const lines = Array.from({ length: 1 + random.below(8) }, (_, n) =>
      `${name} ${first + n} `.padEnd(random.below(8) === 0 ? 12_000 : 0, 'x'),
    );
    try {
      await clock.during(`${name} stores its lines`, postAll(net.node(name).mempool, lines));
      posted.set(name, first + lines.length);
    } catch (error) {
      if (!(error instanceof MempoolFullError)) throw error;
    }
    await net.pass(random.below(30));
  }
}

async function act(): Promise<void> {
  const { random } = net;
  const name = NODES[random.below(NODES.length)]!;
  const choice = random.below(10);
  if (net.dead.includes(name)) await net.restart(name);
  else if (choice < 6) await postLines(name);
  else if (choice === 6) await net.kill(name);
  else if (choice === 7) net.heal();
  else {
    const side = NODES.filter((other) => other === name || random.below(4) === 0);
    net.partition(
      side,
      NODES.filter((other) => !side.includes(other)),
    );
  }
  await net.pass(random.below(4) === 0 ? random.below(5_000) : random.below(50));
}

describe.each([
  { hasMembers: true, maxPending: 20 },
  { hasMembers: false, maxPending: 50_000 },
  ...scaled(
    [],
    [
      { hasMembers: true, maxPending: 50_000 },
      { hasMembers: false, maxPending: 20 },
    ],
  ),
])('with members: $hasMembers, and mempools for $maxPending entries', ({ hasMembers, maxPending }) => {
  it.each(Array.from({ length: SEEDS }, (_, run) => run))(
    'the lines of each node keep their order across cuts and restarts, run %i',
    async (run) => {
      await start(chooseSeed() + run, hasMembers, maxPending);
      for (let action = 0; action < ACTIONS; action++) await act();
      net.heal();
      for (const name of net.dead) await net.restart(name);
      await net.meshed();
      const total = posted.values().reduce((sum, count) => sum + count);
      await net.until('all lines are mined', () => net.nodes.every(({ mempool }) => mempool.size === 0));
      await (hasMembers ? net.final() : net.converged());
      expect(net.violations.slice(0, 3), `seed ${net.seed}`).toEqual([]);
      const alice = net.node('alice');
      expect(linesUpTo(alice, alice.chain.tip)).toHaveLength(total);
    },
  );
});
