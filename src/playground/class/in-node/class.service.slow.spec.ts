import { afterEach, beforeEach, expect, it } from 'vitest';
import { SimulatedMiner } from '../../../../test/support/simulated-miner.js';
import { SimNetwork } from '../../../../test/support/sim-network.js';
import type { Node } from '../../../node/node.js';
import { WorkDesk } from './desk/work-desk.js';
import { LabOrders } from '../../lab/in-node/lab-orders.js';
import { LabService } from '../../lab/in-node/lab.service.js';
import { ClassService } from './class.service.js';
import type { Guest } from './guests.js';

const SETTINGS = {
  CLASS_PORT: '0',
  CLASS_CODE: 'K7M2',
  LAB_ENABLED: 'true',
  BLOCKCHAIN_DIFFICULTY: '0',
};
const NULL_STREAM = { send: () => {}, end: () => {} };

let network: SimNetwork;
let node: Node;
let room: ClassService;

beforeEach(async () => {
  network = new SimNetwork();
  node = await network.add('a', { settings: SETTINGS, autoMine: true, isDurable: true });
  room = node.app.get(ClassService);
});

afterEach(() => network.close());

/** Mines until the guest has found a share. */
async function work(guest: Guest): Promise<void> {
  const desk = node.app.get(WorkDesk);
  const hand = new SimulatedMiner(desk, guest.miner!, 1_000_000);
  await network.clock.until('there is work', () => desk.latest !== undefined);
  let nonce: number | undefined;
  while (nonce === undefined) [nonce] = hand.search(100);
  const { kind } = await network.clock.during('a verdict', room.found(guest, desk.latest!.id, nonce));
  expect(['share', 'block']).toContain(kind);
}

it('the node leaves mining to the guests and resumes its configured mining a minute after the last guest stops', async () => {
  const guest = room.join({ code: 'K7M2', name: 'Ada' });
  // The node keeps mining when a guest merely joins, because the guest might never mine.
  expect(node.miner.settings.autoMine).toBe(true);
  await work(guest);
  expect(node.miner.settings.autoMine).toBe(false);
  for (let seconds = 0; seconds < 150; seconds += 50) {
    await network.pass(50_000);
    await work(guest);
    expect(node.miner.settings.autoMine).toBe(false);
  }
  await network.pass(59_000);
  expect(node.miner.settings.autoMine).toBe(false);
  await network.pass(2_000);
  expect(node.miner.settings).toEqual({ autoMine: true, mineEmptyBlocks: 'on_tie' });
  await work(guest);
  expect(node.miner.settings.autoMine).toBe(false);
});

it('a mining mode set in the lab applies whether or not guests mine', async () => {
  const lab = node.app.get(LabService);
  await lab.change({ kind: 'mining', nodes: 'all', mode: 'always', hashRate: 1 });
  await work(room.join({ code: 'K7M2', name: 'Ada' }));
  expect(lab.view().mining.mode).toBe('always');
  await network.pass(61_000);
  expect(lab.view().mining.mode).toBe('always');
  await work(room.join({ code: 'K7M2', name: 'Ben' }));
  await node.app.get(LabOrders).restore('reset', {}, { headers: {} });
  expect(lab.view().mining.mode).toBe('off');
});

it('guests of a later class on the same chain get new numbers', async () => {
  const hand = new SimulatedMiner(node.app.get(WorkDesk), 'guest 2', 5_000, 100);
  for (let ms = 0; hand.blocks === 0 && ms < 60_000; ms += 500) {
    await network.pass(500);
    hand.mine(500);
  }
  await network.stop('a');
  node = await network.restart('a');
  room = node.app.get(ClassService);
  expect(room.join({ code: 'K7M2', name: 'Cleo' }).number).toBe(3);
});

it.each([
  ['was on', true, 'here', 'waiting'],
  ['was off, but a name was hidden', false, 'hidden', 'waiting'],
  ['was off, but a guest was removed', false, 'removed', 'waiting'],
  ['was off', false, 'here', 'here'],
] as const)('after restarts, names need approval or not if approval %s', async (_, approvesNames, state, expected) => {
  const rejoin = async (): Promise<Guest['state']> => {
    await network.stop('a');
    room = (await network.restart('a')).app.get(ClassService);
    return room.join({ code: 'K7M2', name: 'Ada' }).state;
  };
  room.set({ approvesNames: true });
  room.change(room.join({ code: 'K7M2', name: 'Ada' }).number, { state });
  room.set({ approvesNames });
  expect([await rejoin(), await rejoin()]).toEqual([expected, expected]);
  room.set({ approvesNames: false });
  expect(await rejoin()).toBe('here');
});

it('a guest loses its slot after a long absence but keeps it during a brief disconnection', async () => {
  const small = await network.add('b', { settings: { ...SETTINGS, CLASS_MAX_GUESTS: '1' } });
  room = small.app.get(ClassService);
  const ada = room.join({ code: 'K7M2', name: 'Ada' });
  room.connect(ada, NULL_STREAM);
  await network.pass(300_000);
  expect(() => room.join({ code: 'K7M2', name: 'Ben' })).toThrow('The room is full');
  room.disconnected(ada, NULL_STREAM);
  await network.pass(50_000);
  expect(() => room.join({ code: 'K7M2', name: 'Ben' })).toThrow('The room is full');
  await network.pass(20_000);
  room.join({ code: 'K7M2', name: 'Ben' });
  expect(() => room.connect(ada, NULL_STREAM)).toThrow('The room is full');
  // Ben never connects, so his slot becomes free again.
  await network.pass(16_000);
  room.connect(ada, NULL_STREAM);
});

it("the class reports that the machine lacks its link's address", async () => {
  // No machine has this address, which is reserved for documentation. A simulated node does not listen on it.
  const moved = await network.add('b', { settings: { ...SETTINGS, CLASS_HOST: '203.0.113.77' } });
  await network.pass(5_000);
  expect([room, moved.app.get(ClassService)].map((each) => each.view().isAddressGone)).toEqual([false, true]);
});
