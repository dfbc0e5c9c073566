import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { Finality } from '../../src/log/consensus/membership/finality.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { writeMembers } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';

let net: SimNetwork;

afterEach(() => {
  vi.restoreAllMocks();
  return net.close();
});

const members = (name: string) => net.node(name).app.get(MembersService);

async function found(names: string[], running = names): Promise<void> {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  writeMembers(net.directory, names);
  for (const name of running) await net.addMember(name, { bootstrap: running.filter((other) => other !== name) });
  await net.meshed();
  if (running === names) await net.inVersion(1);
}

async function makeFinal(...names: string[]): Promise<string> {
  const id = await net.post(names[0]!, `at ${net.clock.nowMs()}`);
  await net.until(`an entry is final for ${names.join(', ')}`, () => names.every((name) => isFinal(name, id)));
  return id;
}

function isFinal(name: string, id: string): boolean {
  const { chain } = net.node(name);
  const node = chain.entries.find(id)?.node;
  return node !== undefined && chain.isFinal(node) === true;
}

async function loseRecords(names: string[], { withData = false } = {}): Promise<void> {
  const dataDirs = names.map((name) => net.node(name).config.node.dataDir);
  for (const name of names) await net.kill(name);
  for (const name of names) rmSync(join(net.memberFolderOf(name), 'votes.json'));
  if (withData) for (const path of dataDirs) rmSync(path, { recursive: true });
}

it('two members that lost their records and data wait for the only member that knows the final block', async () => {
  await found(['ann', 'bob', 'cyd', 'dan']);
  await net.kill('dan');
  const paid = await makeFinal('ann', 'bob', 'cyd');
  await net.kill('cyd');
  await loseRecords(['ann', 'bob'], { withData: true });
  for (const name of ['ann', 'bob', 'dan']) await net.restart(name);
  const later = await net.post('dan', 'not paid');
  await net.pass(120_000);
  expect(isFinal('dan', later)).toBe(false);
  expect(members('ann').problem).toContain('It waits for cyd to respond, because bob lost votes too');

  await net.restart('cyd');
  await makeFinal('ann', 'bob', 'cyd', 'dan');
  expect([isFinal('dan', paid), isFinal('dan', later), members('dan').alarms]).toEqual([true, true, []]);
});

it.each([2, 3, 4])('%i members that all lost their records resume once all have responded', async (count) => {
  const names = ['ann', 'bob', 'cyd', 'dan'].slice(0, count);
  await found(names);
  await loseRecords(names);
  for (const name of names) await net.restart(name);
  const id = await makeFinal(...names);
  expect(isFinal('ann', id)).toBe(true);
});

it('three of four new members found a network', async () => {
  await found(['ann', 'bob', 'cyd', 'dan'], ['ann', 'bob', 'cyd']);
  expect(isFinal('cyd', await makeFinal('ann', 'bob', 'cyd'))).toBe(true);
});

it('one of three members resumes without a new block if no round is open', async () => {
  await found(['ann', 'bob', 'cyd']);
  await makeFinal('ann', 'bob', 'cyd');
  const { hash } = net.node('bob').chain.tip;
  await loseRecords(['ann']);
  await net.restart('ann');
  await net.until('ann votes', () => members('ann').problem === undefined);
  expect(net.node('ann').chain.tip.hash).toBe(hash);
});

it('one of three members sits out an open round, and mines a block to close it if the network is idle', async () => {
  await found(['ann', 'bob', 'cyd']);
  await makeFinal('ann', 'bob', 'cyd');
  const { height } = net.node('bob').chain.tip;
  const { certifiedRound } = members('bob').membership.voting;
  // A prepare that was overtaken by the commits of the round before stays open. The simulator rarely produces one.
  vi.spyOn(Finality.prototype, 'othersRound', 'get').mockReturnValue(certifiedRound + 1);
  await loseRecords(['ann']);
  await net.restart('ann');
  await net.until('ann waits', () => members('ann').problem?.includes('for bob and cyd to agree on a block') === true);
  await net.until('ann votes', () => members('ann').problem === undefined);
  expect(net.node('bob').chain.tip.height).toBe(height + 1);

  await net.kill('cyd');
  await makeFinal('ann', 'bob');
});
