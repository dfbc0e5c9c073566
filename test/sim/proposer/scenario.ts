import assert from 'node:assert/strict';
import type { Registry } from 'prom-client';
import { REGISTRY } from '../../../src/node/base/common/injection-keys.js';
import type { Node } from '../../../src/node/node.js';
import type { SimNetwork } from '../../support/sim-network.js';
import { LONGEST, type Scenario, type Stage } from '../scenario.js';
import { Culprit } from './culprit.js';
import { FAULTS, FAULT_NAMES, SLOW_SERVER, type Fault, type FaultName } from './faults.js';
import { SimMemberMesh, isFinalAt, membersOf, nameOf } from './network.js';

const ENTRIES = 10;
const DEFAULT_LIMIT_MS = 5_000;
const MAX_MISDATING_MS = 10 * 60_000;
/** One peer's allowance of 32 empty blocks, what it regains during a run, and a few proposals that failed. */
const MAX_SIDE_BLOCKS = 45;
const MISSED_BLOCK = 'honest proposers that lost the role for lack of a block';

/**
 * One party is faulty while the honest nodes receive entries. The seed selects the fault, so that consecutive seeds cover
 * all of them. A faulty member has the proposer's role in three runs of four.
 */
export const proposerWith = (faults: readonly FaultName[]): Scenario => ({
  name: 'proposer',
  nodes: 5,
  settings: { NETWORK_NAME: 'members' },
  banned: [SLOW_SERVER],
  async run(stage) {
    const { net, dice } = stage;
    net.setConditions({ latencyMs: [1, 2 + dice.below(15)] });
    const network = await SimMemberMesh.start(stage);
    const drawn = faults[net.seed % faults.length]!;
    // Three members do not tolerate one that equivocates.
    const name = drawn === 'equivocating' && network.members.length === 3 ? 'none' : drawn;
    const fault: Fault = FAULTS[name];
    const hasRole = !fault.isKeyless && Math.floor(net.seed / faults.length) % 4 !== 3;
    const honest = net.nodes;
    const culprit = await chooseCulprit(network, stage, fault, hasRole);
    if (!fault.isKeyless) honest.splice(honest.indexOf(culprit.node), 1);
    net.note(`fault of ${culprit.name}: ${name}`);
    network.faulty.add(culprit.name);
    for (const node of honest) watchBlocks(net, node);
    const proposers = watchRole(network, fault);

    await fault.start(culprit);
    const longestMs = await writeEntries(stage, honest, fault.limitMs ?? DEFAULT_LIMIT_MS);
    net.counts.set(`${LONGEST} time to final in ms: ${name}`, longestMs);
    assert.ok(proposers.length <= (hasRole ? 2 : 1), `the role kept moving: ${proposers.join(' ')}`);
    if (hasRole && fault.losesRole !== undefined) checkBlame(honest, culprit.name, fault.losesRole);
    for (const node of honest) await checkNode(node);

    if (fault.isBusy) await culprit.remove();
    await checkIdle(network, honest);
    if (!fault.isBusy) await culprit.remove();
  },
});

export const proposer = proposerWith(FAULT_NAMES);

async function chooseCulprit(
  network: SimMemberMesh,
  { net, dice }: Stage,
  fault: Fault,
  hasRole: boolean,
): Promise<Culprit> {
  if (!fault.isKeyless) return new Culprit(network, hasRole ? network.proposer : dice.pick(network.successors), dice);
  await network.add('stranger');
  await net.meshed();
  await net.inVersion(1);
  return new Culprit(network, 'stranger', dice);
}

/** Posts entries at random times, and returns the longest time until one was final on all honest nodes. */
async function writeEntries({ net, dice }: Stage, honest: readonly Node[], limitMs: number): Promise<number> {
  const postedMs = new Map<string, number>();
  let longestMs = 0;
  const noteFinal = (): void => {
    for (const [id, atMs] of postedMs) {
      longestMs = Math.max(longestMs, net.clock.monotonicMs() - atMs);
      if (honest.every((node) => isFinalAt(node, id))) postedMs.delete(id);
    }
  };
  for (const node of honest) membersOf(node).events.on('final', noteFinal);
  for (let entry = 0; entry < ENTRIES; entry++) {
    await net.pass(dice.below(1_200));
    const atMs = net.clock.monotonicMs();
    postedMs.set(await net.post(nameOf(dice.pick(honest)), `entry ${entry}`), atMs);
  }
  await net.until('every entry is final', () => postedMs.size === 0, limitMs);
  assert.ok(longestMs <= limitMs, `an entry took ${longestMs} ms to become final, more than ${limitMs} ms`);
  return longestMs;
}

function watchBlocks(net: SimNetwork, node: Node): void {
  const { chain } = node;
  const report = (what: string): void => void net.violations.push(`${nameOf(node)} ${what}`);
  membersOf(node).events.on('final', ({ height, time }) => {
    if (Math.abs(time * 1000 - net.clock.nowMs()) > MAX_MISDATING_MS) report(`made the misdated block ${height} final`);
  });
  chain.events.on('block', ({ outcome }) => {
    if (!('node' in outcome) || chain.isActive(outcome.node)) return;
    if (!chain.contains(outcome.node, chain.finalBlock!)) report('stored a rival of its final block');
  });
}

/**
 * Returns a list that grows with each new proposer. One known weakness does not count (docs/log/security.md): an honest
 * proposer loses the role if it lacks a block that the other members wait for.
 */
function watchRole(network: SimMemberMesh, { isBusy }: Fault): string[] {
  const { net, follower, faulty, members } = network;
  const proposers = [network.proposer];
  const lacksNextBlock = (proposer: string): boolean => {
    const { chain } = net.node(proposer);
    const others = members.filter((name) => name !== proposer && !faulty.has(name));
    const next = others.flatMap((name) => net.node(name).chain.nodeAt(chain.finalBlock!.height + 1) ?? []);
    return next.filter(({ hash }) => chain.node(hash) === undefined).length > 1;
  };
  membersOf(net.node(follower)).events.on('stepped', () => {
    const last = proposers.at(-1)!;
    if (network.proposer === last) return;
    if (isBusy && !faulty.has(last) && lacksNextBlock(last)) {
      net.counts.set(MISSED_BLOCK, (net.counts.get(MISSED_BLOCK) ?? 0) + 1);
      proposers.pop();
    }
    proposers.push(network.proposer);
  });
  return proposers;
}

/** A node that missed the decisive round names nobody, but no node may name an honest member. */
function checkBlame(honest: readonly Node[], culprit: string, reasons: readonly string[]): void {
  const losses = honest.flatMap((node) => membersOf(node).members()).filter(({ lostRole }) => lostRole !== null);
  assert.ok(losses.length > 0, `nobody reports that ${culprit} lost the role`);
  for (const { name, lostRole } of losses) {
    assert.ok(name === culprit && reasons.includes(lostRole!.reason), `wrong report: ${lostRole!.text}`);
  }
}

async function checkNode(node: Node): Promise<void> {
  const { chain } = node;
  let sideBlocks = -chain.finalBlock!.height;
  for (let height = 1; height <= chain.state.tree.topHeight; height++) sideBlocks += chain.state.tree.at(height).length;
  assert.ok(sideBlocks <= MAX_SIDE_BLOCKS, `${nameOf(node)} stores ${sideBlocks} blocks that are not final`);
  assert.ok(membersOf(node).proposerRule.isOn, `the rule is off at ${nameOf(node)}`);
  await checkNoPenalty(node);
}

/** None of the faults breaks a rule of the peer protocol, so any penalty is unjust. */
export async function checkNoPenalty(node: Node): Promise<void> {
  const { values } = await node.app.get<Registry>(REGISTRY).getSingleMetric('minichain_peer_misbehaviour_total')!.get();
  const codes = values.filter(({ value }) => value > 0).map(({ labels }) => labels.code);
  assert.ok(codes.length === 0, `${nameOf(node)} penalised a peer for ${codes.join(', ')}`);
}

export async function checkIdle({ net, votes }: SimMemberMesh, honest: readonly Node[]): Promise<void> {
  const names = honest.map(nameOf);
  const cast = (): number => names.reduce((sum, name) => sum + (votes.get(name) ?? 0), 0);
  await net.final(names);
  // Votes of the last round may still be on their way.
  await net.pass(500);
  const before = cast();
  await net.pass(4_000);
  assert.ok(cast() === before, `an idle network cast ${cast() - before} votes`);
}
