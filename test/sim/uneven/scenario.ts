// One node or one link differs from the others, while one node has a backlog.
import type { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import type { SimNetwork } from '../../support/sim-network.js';
import { Load } from '../backlog/load.js';
import { Culprit } from '../proposer/culprit.js';
import { SimMemberMesh, isFinalAt, membersOf } from '../proposer/network.js';
import { checkNoPenalty } from '../proposer/scenario.js';
import { LONGEST, type Scenario } from '../scenario.js';
import { FLAWS, FLAW_NAMES, MBIT, othersThan, type FlawName } from './flaws.js';

const RECORD_BYTES = 8_000;
const SLOW_WRITE_MS = 1_000;
const REQUEST_TIMEOUT_MS = 30_000;

interface Cast {
  readonly net: SimNetwork;
  readonly network: SimMemberMesh;
  readonly dice: SeededRandom;
  /** Records a figure of the case. The run fails if it exceeds the limit. */
  readonly report: (what: string, value: number, limit: number) => void;
}

/** Posts records to `origin`, and returns the time until they are final at `observer`. */
async function drain(network: SimMemberMesh, origin: string, observer: string, records: number): Promise<number> {
  const { clock } = network.net;
  const load = new Load(network, observer);
  load.recordBytes = RECORD_BYTES;
  const startMs = clock.monotonicMs();
  await load.fill(origin, records);
  await load.drained();
  return clock.monotonicMs() - startMs;
}

/** Posts an entry every 750 ms, to one of the writers, and returns how long each took to become final there. */
async function writeSteadily({ net, dice }: Cast, writers: readonly string[], count: number): Promise<number[]> {
  const waits: number[] = [];
  for (let entry = 0; entry < count; entry++) {
    const name = dice.pick(writers);
    const startMs = net.clock.monotonicMs();
    const id = await net.post(name, `entry ${entry}`);
    const unsubscribe = membersOf(net.node(name)).events.on('final', () => {
      if (!isFinalAt(net.node(name), id)) return;
      waits.push(net.clock.monotonicMs() - startMs);
      unsubscribe();
    });
    await net.pass(750);
  }
  await net.until('every entry is final', () => waits.length === count);
  return waits;
}

const percentSlow = (waits: readonly number[]): number =>
  (100 * waits.filter((waitMs) => waitMs > SLOW_WRITE_MS).length) / waits.length;

/** The seed decides whether the flaw is at the proposer, and whether a member or the follower has the backlog. */
async function withFlaw(flaw: FlawName, { net, network, dice, report }: Cast): Promise<void> {
  const { follower, proposer, successors } = network;
  const node = dice.below(3) > 0 ? proposer : dice.pick(successors);
  const origin = dice.below(2) > 0 ? follower : dice.pick(network.members.filter((name) => name !== node));
  const observer = dice.pick(network.members.filter((name) => name !== node && name !== origin));
  net.note(`${flaw} at ${node}, backlog at ${origin}, proposer ${proposer}`);
  // On links without a limit, the backlog would be gone before the flawed node gets the role.
  if (node !== proposer) net.setConditions({ bytesPerSecond: 3 * MBIT });
  await FLAWS[flaw]({ network, node, peer: origin });
  report('time for 3.2 MB in ms', await drain(network, origin, observer, 400), 20_000);
  const hasLostMessages = network.tap !== undefined;
  network.tap = undefined;
  // The flawed node may lose the role by a timeout, but the others only hand it over.
  for (const { name, lostRole } of membersOf(net.node(observer)).members()) {
    if (lostRole && (name !== node || lostRole.reason === 'omitted-entry')) net.violations.push(lostRole.text);
  }
  // Until they time out, the lost requests would look like a leak.
  if (hasLostMessages) await net.pass(REQUEST_TIMEOUT_MS);
}

const CASES: Record<string, (cast: Cast) => Promise<void>> = {
  ...Object.fromEntries(FLAW_NAMES.map((flaw) => [flaw, (cast: Cast) => withFlaw(flaw, cast)])),

  async 'a proposer that takes three entries per block'({ net, network, dice, report }) {
    const [observer, ...others] = network.successors.toReversed() as [string, ...string[]];
    const culprit = new Culprit(network, network.proposer, dice);
    culprit.propose(400, (parent) => {
      const own = culprit.newEntry('x'.repeat(16_000));
      return culprit.publish(parent, [own, ...culprit.pendingAfter(parent).slice(0, 3)]);
    });
    const origin = dice.pick([...others, network.follower]);
    net.note(`backlog at ${origin}`);
    report('time for 2 MB in ms', await drain(network, origin, observer, 250), 15_000);
    await culprit.remove();
  },

  async 'a member on a thin link has a lasting backlog'(cast) {
    const { net, network, dice, report } = cast;
    const thin = dice.pick(network.successors);
    const writers = othersThan(net, thin);
    net.setConditions({ latencyMs: [20, 22] });
    for (const other of writers) net.link(thin, other, { bytesPerSecond: 0.5 * MBIT, latencyMs: [20, 22] });
    const load = new Load(network, network.proposer);
    load.recordBytes = RECORD_BYTES;
    await load.fill(thin, 250);
    report("share of the others' writes over 1 s in %", percentSlow(await writeSteadily(cast, writers, 40)), 5);
    await load.drained();
  },

  async 'a censor complains without a reason'(cast) {
    const { net, network, dice, report } = cast;
    net.setConditions({ latencyMs: [20, 22] });
    const culprit = new Culprit(network, dice.pick(network.members), dice);
    culprit.propose(200, (parent) => culprit.publish(parent, [culprit.newEntry()]));
    culprit.complain();
    const waits = await writeSteadily(cast, othersThan(net, culprit.name), 120);
    report('wait of an entry in ms', Math.max(...waits), 10_000);
    report('share of writes over 1 s in %', percentSlow(waits), 10);
    await culprit.remove();
  },

  async 'a follower has no link to the proposer'({ net, network, dice, report }) {
    const { follower, members, successors } = network;
    const gateway = dice.pick(successors);
    for (const member of members) if (member !== gateway) net.node(follower).peers.controls.refuse(member);
    net.setConditions({ bytesPerSecond: 2 * MBIT, latencyMs: [20, 22] });
    report('time for 2 MB in ms', await drain(network, follower, gateway, 250), 15_000);
  },

  async 'all links are equally slow'({ net, network, dice, report }) {
    const [observer, ...others] = network.successors as [string, ...string[]];
    net.setConditions({ bytesPerSecond: MBIT, latencyMs: [50, 52] });
    report('time for 3.2 MB in ms', await drain(network, dice.pick(others), observer, 400), 37_000);
  },
};

export const UNEVEN_CASES = Object.keys(CASES);

/** The seed selects the case, so that consecutive seeds cover all of them. */
export const unevenWith = (cases: readonly string[]): Scenario => ({
  name: 'uneven',
  nodes: 5,
  hasCosts: true,
  settings: { NETWORK_NAME: 'members', BLOCKCHAIN_FAST_BLOCKS: 'true' },
  async run(stage) {
    const { net, dice } = stage;
    const network = await SimMemberMesh.start(stage, true);
    const name = cases[net.seed % cases.length]!;
    net.note(`case: ${name}`);
    const report: Cast['report'] = (what, value, limit) => {
      net.counts.set(`${LONGEST} ${what}: ${name}`, Math.round(value));
      net.note(`${what}: ${Math.round(value)}`);
      if (value > limit) net.violations.push(`${name}: the ${what} is ${Math.round(value)}, more than ${limit}`);
    };
    await CASES[name]!({ net, network, dice, report });
    for (const node of net.nodes) await checkNoPenalty(node);
  },
});

export const uneven = unevenWith(UNEVEN_CASES);
