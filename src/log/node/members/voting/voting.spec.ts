import { expect, it, onTestFinished } from 'vitest';
import { membershipOf } from '../../../../../test/support/members.js';
import { SimNetwork } from '../../../../../test/support/sim-network.js';

async function found(names: string[]) {
  const net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  onTestFinished(() => net.close());
  await net.addMembers(names, { bootstrap: names });
  await net.inVersion(1);
  await net.until('the rule is on', () => net.nodes.every((node) => membershipOf(node).ruleSwitch.isOn));
  return net;
}

it('the next member takes over from a dead proposer once an entry waits', async () => {
  const names = ['acme', 'bolt', 'corp'];
  const net = await found(names);
  const proposer = () => membershipOf(net.nodes[0]!).voting.rule.proposer!;
  const dead = proposer();
  const next = names[(names.indexOf(dead) + 1) % names.length]!;
  await net.kill(dead);
  await net.pass(10_000);
  expect(proposer()).toBe(dead);
  await net.post(next, 'entry');
  await net.final();
  expect(proposer()).toBe(next);
});

it('a restarted sole member follows the rule from its first step, and replaces a block that has grown old', async () => {
  const net = await found(['acme']);
  const before = net.node('acme');
  membershipOf(before).gate.vote = () => [];
  const id = await net.post('acme', 'entry');
  const [old] = await net.mine('acme', 1);
  await net.kill('acme');
  await net.pass(3_600_000);
  const { chain } = await net.restart('acme');
  await net.final();
  expect([chain.entries.find(id) !== undefined, chain.isActive(chain.node(old!.hash)!)]).toEqual([true, false]);
});
