import { afterEach, expect, it, vi } from 'vitest';
import type { LogHealth } from '../../src/log/node/members/members-schemas.js';
import { accept, mineOn, storedBlock } from '../support/chain-builders.js';
import { SimNetwork } from '../support/sim-network.js';
import { membersOf } from './proposer/network.js';

let net: SimNetwork;

const health = (name: string): LogHealth => membersOf(net.node(name)).health;

async function start(names = ['acme', 'bolt', 'corp'], autoMine = true): Promise<void> {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(names, { autoMine });
  await net.meshed();
  if (autoMine) await net.inVersion(1);
  await net.pass(30_000);
}

afterEach(() => net.close());

it('members and followers see the margin shrink and return while the log is idle', async () => {
  await start();
  await net.add('reader', { bootstrap: ['acme'], settings: { MEMBERS_LIST: net.listPath } });
  expect(health('acme').text).toBe('Entries become final. All members vote; the log can survive 1 failure.');
  await net.pass(10_000);
  await net.kill('bolt');
  await net.pass(130_000);
  const text = 'Entries become final. bolt has been unreachable for 2 minutes; one more failure would stop the log.';
  expect(health('acme')).toEqual({ state: 'degraded', voting: 2, quorum: 2, margin: 0, waitingSeconds: 0, text });
  expect(health('reader')).toEqual(health('acme'));
  await net.kill('corp');
  await net.pass(6_000);
  expect(health('reader')).toMatchObject({ state: 'no-quorum', margin: -1 });
  await net.restart('bolt');
  await net.restart('corp');
  await net.until('the log is healthy', () => health('reader').state === 'healthy');
});

it('a node that starts without a network claims nothing at first, and then that it is cut off', async () => {
  await start();
  await net.stop('acme');
  net.partition(['acme'], ['bolt', 'corp']);
  await net.restart('acme');
  expect(health('acme').state).toBe('starting');
  await net.pass(6_000);
  expect(health('acme')).toMatchObject({ state: 'cut-off', text: expect.stringContaining('for at least 6 seconds') });
  expect(health('bolt').state).toBe('degraded');
});

it('a single member is healthy without a margin', async () => {
  await start(['acme']);
  expect(health('acme').text).toBe('Entries become final. The only member votes; one failure would stop the log.');
});

it('the log is stalled if all members are there and nobody mines the waiting entries', async () => {
  await start(undefined, false);
  expect(health('acme')).toMatchObject({ state: 'stalled', margin: 1 });
  await net.mine('acme', 1);
  await net.until('the log is healthy', () => health('acme').state === 'healthy');
});

it('the log is stalled although new blocks keep taking the waiting entry and replacing each other', async () => {
  await start();
  const { chain } = net.node('acme');
  const final = chain.tip;
  // With the proposer rule on, the node would change its branch only once.
  for (const node of net.nodes) {
    vi.spyOn(membersOf(node).membership.ruleSwitch, 'isOn', 'get').mockReturnValue(false);
    node.miner.setSettings({ autoMine: false, mineEmptyBlocks: 'never' });
  }
  const gates = net.nodes.map((node) => vi.spyOn(membersOf(node).membership.gate, 'vote').mockReturnValue([]));
  await net.post('acme', 'waiting');
  await net.mine('acme', 1);
  await net.pass(1_000);
  const entries = storedBlock(chain, chain.tip.hash).transactions.slice(1);
  for (let length = 2; length <= 5; length++) {
    await net.pass(5_000);
    let parent = final;
    for (let at = 0; at < length; at++) {
      const time = Math.floor(net.clock.nowMs() / 1000) + at;
      const block = mineOn(parent, at === 0 ? entries : [], { params: chain.params, time });
      accept(chain, block);
      parent = chain.node(block.hash)!;
    }
    expect(chain.tip.hash).toBe(parent.hash);
  }
  expect(health('acme')).toMatchObject({ state: 'stalled', waitingSeconds: 20 });
  for (const gate of gates) gate.mockRestore();
  await net.final();
  await net.pass(30_000);
  await net.post('acme', 'after a quiet time');
  expect(health('acme')).toMatchObject({ state: 'healthy', waitingSeconds: 0 });
});

it('a busy log stays healthy, although presence messages carry old heights', async () => {
  await start();
  for (let entry = 0; entry < 30; entry++) {
    await net.post('acme', `entry ${entry}`);
    expect(health('acme').state).toBe('healthy');
    await net.pass(900);
  }
});

it('a member does not count while its final height stays behind', async () => {
  await start();
  const membership = membersOf(net.node('bolt')).membership;
  const stuck = vi.spyOn(membership, 'ownState', 'get');
  stuck.mockReturnValue(membership.ownState);
  await net.post('acme', 'news');
  await net.pass(20_000);
  expect(health('acme')).toMatchObject({ margin: 0, text: expect.stringContaining('bolt lacks final blocks') });
  stuck.mockRestore();
  await net.until('the log is healthy', () => health('acme').state === 'healthy');
});
