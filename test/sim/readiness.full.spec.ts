import { afterEach, beforeEach, expect, it } from 'vitest';
import { HealthService } from '../../src/node/api/ops/health.service.js';
import { MemberStatus } from '../../src/node/api/optional/member-status.js';
import { membershipOf } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';

const MEMBERS = ['alice', 'bob', 'carol'];
let net: SimNetwork;

const health = (name: string): HealthService => net.node(name).app.get(HealthService);

/** Records what gRPC health checks are told. */
function watchReadiness(name: string): boolean[] {
  const states: boolean[] = [];
  health(name).setReady('listening', true);
  health(name).onChange((isReady) => states.push(isReady));
  return states;
}

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS);
  await net.meshed();
  await net.inVersion(1);
  await net.pass(2_000);
});

afterEach(() => net.close());

it('a member that lost its disk is unready until it has the final blocks again', async () => {
  await net.mine('alice', 30);
  await net.final();
  await net.stop('carol');
  net.eraseDisk('carol');
  net.partition(['alice', 'bob'], ['carol']);
  await net.restart('carol');
  const states = watchReadiness('carol');
  await net.pass(10_000);
  expect(health('carol').reasons()).toEqual([expect.stringMatching(/^sync: .*final/)]);
  net.heal();
  await net.final();
  await net.pass(1_000);
  expect(states).toEqual([false, true]);
});

it('a new node is unready while it lacks the first block of the list version', async () => {
  net.setConditions({ latencyMs: [200, 200] });
  await net.add('dave', { bootstrap: ['alice'], settings: { MEMBERS_LIST: net.listPath } });
  watchReadiness('dave');
  await net.until('dave knows version 1', () => net.node('dave').app.get(MemberStatus).listSummary?.version === 1);
  expect(net.node('dave').chain.tip.height).toBe(0);
  expect(health('dave').reasons()).toEqual([expect.stringMatching(/^sync: /)]);
  expect(net.node('dave').app.get(MemberStatus).health?.state).toBe('behind');
  await net.final();
  expect(health('dave').reasons()).toEqual([]);
});

it.each([
  ['prepare', [true]],
  ['commit', [true, false]],
] as const)('a quorum of %s votes for a block that nobody serves gives the readiness %j', async (kind, expected) => {
  const states = watchReadiness('carol');
  net.partition(['alice', 'bob'], ['carol']);
  await net.post('alice', 'only here');
  await net.final(['alice', 'bob']);
  const votes = membershipOf(net.node('alice')).voting.view.filter((vote) => vote.kind === kind);
  const { voting } = membershipOf(net.node('carol'));
  voting.accept(votes);
  expect(voting.missingBlock).toBeDefined();
  await net.pass(4_000);
  expect(states).toEqual([true]);
  await net.pass(30_000);
  expect(states).toEqual(expected);
});

it("a node reports that it is behind from the members' votes for a block that it lacks, until that arrives", async () => {
  const sync = (): unknown => net.node('carol').peers.syncStatus();
  net.partition(['alice', 'bob'], ['carol']);
  await net.post('alice', 'only here');
  await net.final(['alice', 'bob']);
  expect(sync()).toMatchObject({ isBehind: false, mayBeBehind: false });
  membershipOf(net.node('carol')).voting.accept(membershipOf(net.node('alice')).voting.view);
  expect(sync()).toMatchObject({ isBehind: false, mayBeBehind: true });
  await net.pass(10_000);
  expect(sync()).toMatchObject({ isBehind: true, mayBeBehind: true });
  net.heal();
  await net.final();
  expect(sync()).toMatchObject({ isBehind: false, mayBeBehind: false });
});

it('a node stays ready without peers and without a quorum', async () => {
  const states = watchReadiness('carol');
  await net.stop('alice');
  await net.stop('bob');
  await net.post('carol', 'never final');
  await net.pass(60_000);
  expect(states).toEqual([true]);
});
