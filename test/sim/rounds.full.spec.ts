import { appendFileSync, rmSync } from 'node:fs';
import type { Registry } from 'prom-client';
import { afterEach, expect, it } from 'vitest';
import { MAX_ROUND } from '../../src/log/consensus/membership/finality.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { signVote, type SignedVote } from '../../src/log/consensus/membership/vote.js';
import { StatusQuery } from '../../src/node/api/ops/status-query.js';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { installRecovery, planRecovery, signRecovery } from '../../src/log/node/maintenance/recover/recover-members.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { VoteFile, type KeptVotes } from '../../src/log/node/members/record/vote-file.js';
import { RESERVED_ROUNDS } from '../../src/log/node/members/voting/round-supply.js';
import { writeMembers } from '../support/members.js';
import { testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';

const NAMES = ['ann', 'bob', 'cyd'];
const FIRST_RESERVED = MAX_ROUND - RESERVED_ROUNDS;
let net: SimNetwork;
let configs: NodeConfig[];

afterEach(() => net.close());

const members = (name: string): MembersService => net.node(name).app.get(MembersService);
/** A simulated node has no servers, which is always one of its problems. */
const problemsOf = (name: string): string[] =>
  (net.node(name).app.get(StatusQuery).status().problems ?? []).filter((text) => !text.startsWith('listening:'));
const concernsOf = (name: string): string[] | undefined => net.node(name).app.get(StatusQuery).status().concerns;
const reasonsOf = (name: string): string[] => (members(name).view().obstacles ?? []).map(({ reason }) => reason);
const metricOf = (name: string, metric: string): Promise<string> =>
  net.node(name).app.get<Registry>(REGISTRY).getSingleMetricAsString(metric);

/** Founds a network, and restarts it with the vote records that it would have after this round. */
async function foundInRound(round: number): Promise<void> {
  net = new SimNetwork({ isRecording: true, settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(NAMES, { bootstrap: NAMES });
  await net.inVersion(1);
  await makeFinal();
  await net.pass(1_000);
  configs = net.nodes.map(({ config }) => config);
  const genesis = net.node('ann').chain.genesis.hash;
  for (const name of NAMES) await net.stop(name);
  for (const config of configs) {
    const file = new VoteFile(config.members.votesPath!);
    file.save(movedTo(round, file.load(genesis) as KeptVotes));
  }
  for (const name of NAMES) await net.restart(name);
  await net.meshed();
}

function movedTo(round: number, record: KeptVotes): KeptVotes {
  const move = (vote: SignedVote): SignedVote => {
    const { key } = configs[NAMES.indexOf(vote.member)]!.members;
    return signVote({ ...vote, round, source: vote.kind === 'commit' ? round : round - 1 }, key!, record.genesis);
  };
  const { own, certified, final } = record;
  return {
    ...record,
    own: own.map(move),
    certified: { ...certified, round, votes: certified.votes.map(move) },
    final: { ...final, round, votes: final.votes.map(move) },
  };
}

async function makeFinal(): Promise<void> {
  await net.post('ann', `at ${net.clock.nowMs()}`);
  await net.final();
}

/** Posts entries for a while, and returns the final height afterwards. */
async function tryToMakeFinal(): Promise<number> {
  for (let count = 0; count < 5; count++) {
    await net.post('ann', `at ${net.clock.nowMs()}`);
    await net.pass(10_000);
  }
  return members('ann').finalBlock.height;
}

function declareUnusedKeyStolen(): void {
  appendFileSync(net.listPath, `# stolen unused ${publicKeyLine(testKey('unused').publicKey)}\n`);
}

async function expectRestartedRounds(): Promise<void> {
  await net.inVersion(2);
  await makeFinal();
  await net.signed();
  for (const name of NAMES) {
    expect(members(name).memberNames).toEqual(NAMES);
    expect(members(name).membership.voting.round).toBeLessThan(10);
    expect(problemsOf(name)).toEqual([]);
    expect(concernsOf(name)).toBeUndefined();
    expect(await metricOf(name, 'minichain_faults_total')).toMatch(/ 0$/);
  }
  expect(net.violations).toEqual([]);
}

it('a node warns once three quarters of the rounds are used, and a version with the same members ends the warning', async () => {
  await foundInRound(Math.floor(0.75 * MAX_ROUND));
  expect(problemsOf('bob')).toEqual([]);
  await makeFinal();
  expect(problemsOf('bob')).toEqual([expect.stringContaining('75 % of the voting rounds are used')]);
  expect(await metricOf('bob', 'minichain_counter_used_ratio')).toMatch(/{counter="rounds".*} 0\.75/);
  await net.pass(180_000);
  await makeFinal();
  expect(net.log.filter((line) => line.includes('75 % of the voting rounds'))).toHaveLength(NAMES.length);
  declareUnusedKeyStolen();
  await expectRestartedRounds();
});

it('members keep the last rounds for a handover, which makes the waiting entries final', async () => {
  await foundInRound(FIRST_RESERVED - 3);
  await makeFinal();
  const height = await tryToMakeFinal();
  expect(net.node('ann').chain.tip.height).toBeGreaterThan(height);
  await net.kill('cyd');
  await net.restart('cyd');
  expect(await tryToMakeFinal()).toBe(height);
  for (const name of NAMES) {
    expect([members(name).membership.voting.round, reasonsOf(name)]).toEqual([FIRST_RESERVED, ['rounds']]);
    expect(members(name).problem).toContain('reserved for a new version of the member list');
    expect(concernsOf(name)).toEqual(['members-warning', 'tip-held-up']);
  }
  declareUnusedKeyStolen();
  await expectRestartedRounds();
});

it('the last round is enough for a handover', async () => {
  await foundInRound(MAX_ROUND - 1);
  declareUnusedKeyStolen();
  await expectRestartedRounds();
});

it('after the last round nothing fails, even with a lost vote record, and a recovery restarts the rounds', async () => {
  await foundInRound(MAX_ROUND);
  const { height } = members('ann').finalBlock;
  await net.kill('cyd');
  rmSync(configs[2]!.members.votesPath!);
  await net.restart('cyd');
  declareUnusedKeyStolen();
  expect(await tryToMakeFinal()).toBe(height);
  await net.stop('cyd');
  await net.restart('cyd');
  await net.pass(10_000);
  for (const name of NAMES) {
    expect(members(name).membership.scan.handover).toBeDefined();
    expect(reasonsOf(name)).toEqual(['rounds']);
    expect(members(name).problem).toContain('`minichain member recover`');
    expect(await metricOf(name, 'minichain_faults_total')).toMatch(/ 0$/);
  }
  for (const name of NAMES) await net.stop(name);
  writeMembers(net.directory, NAMES);
  let plan = await planRecovery(configs[0]!, { at: String(height) }, Math.floor(net.clock.nowMs() / 1000));
  for (const config of configs) plan = await signRecovery(config, plan);
  for (const config of configs) await installRecovery(config, plan);
  for (const name of NAMES) await net.restart(name);
  await expectRestartedRounds();
  for (const id of net.acknowledged.keys()) expect(net.node('cyd').chain.entries.find(id)).toBeDefined();
});
