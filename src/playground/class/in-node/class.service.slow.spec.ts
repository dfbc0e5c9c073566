import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SimulatedMiner } from '../../../../test/support/simulated-miner.js';
import { SimNetwork } from '../../../../test/support/sim-network.js';
import { DATABASE } from '../../../node/base/common/injection-keys.js';
import type { Database } from '../../../node/base/storage/database.js';
import { openStoredText } from '../../../node/base/storage/stored-text.js';
import type { Node } from '../../../node/node.js';
import { WorkDesk } from './desk/work-desk.js';
import { ClusterControls } from '../../lab/in-node/cluster-controls.js';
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

function join(): Guest {
  return room.join({ code: 'K7M2', name: 'Ada' });
}

function database(): Database {
  return node.app.get<Database>(DATABASE);
}

async function restart(how: 'stop' | 'kill' | 'reindex' = 'stop'): Promise<void> {
  await network[how]('a');
  node = await network.restart('a');
  room = node.app.get(ClassService);
}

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
  await restart();
  expect(room.join({ code: 'K7M2', name: 'Cleo' }).number).toBe(3);
});

it.each<[string, () => void, Guest['state']]>([
  ['approval was on', () => room.set({ approvesNames: true }), 'waiting'],
  ['a name was hidden', () => room.change(join().number, { state: 'hidden' }), 'waiting'],
  [
    'a guest was removed, and approval was turned off again',
    () => {
      room.change(join().number, { state: 'removed' });
      room.set({ approvesNames: false });
    },
    'waiting',
  ],
  ['the room was closed', () => room.set({ isOpen: false }), 'waiting'],
  ['the stored value is damaged', () => openStoredText(database(), 'class_approves_names').save('t', 'now'), 'waiting'],
  ['the room was closed and opened again', () => [false, true].forEach((isOpen) => room.set({ isOpen })), 'here'],
  ['a guest was only admitted', () => room.change(join().number, { state: 'here' }), 'here'],
])('after restarts, names need approval or not if %s', async (_, act, expected) => {
  act();
  for (const how of ['kill', 'stop'] as const) {
    await restart(how);
    expect(join().state).toBe(expected);
  }
  room.set({ approvesNames: false });
  await restart();
  expect(join().state).toBe('here');
});

it('the way of mining stays after a crash, a clean restart and a reindex', async () => {
  room.set({ mode: 'fastest' });
  await restart('kill');
  await restart('stop');
  await restart('reindex');
  expect(room.view().mode).toBe('fastest');
  room.set({ mode: 'all' });
  await restart();
  expect(room.view().mode).toBe('all');
});

it('removing a guest turns approval on at once, and hiding a name does not', () => {
  room.change(join().number, { state: 'hidden' });
  const second = join();
  expect(second.state).toBe('here');
  room.change(second.number, { state: 'removed' });
  expect(join().state).toBe('waiting');
});

it('turning approval off shows no waiting name after a removal, even after a restart', async () => {
  const admitAll = (): Guest['state'] => {
    const guest = join();
    room.set({ approvesNames: false });
    return guest.state;
  };
  room.set({ approvesNames: true });
  expect(admitAll()).toBe('here');
  room.change(join().number, { state: 'removed' });
  expect(admitAll()).toBe('hidden');
  await restart();
  expect(admitAll()).toBe('hidden');
});

it('a lesson that was ended leaves no settings to the next class on its chain', async () => {
  vi.spyOn(node.app.get(ClusterControls), 'endCluster').mockResolvedValue();
  room.change(join().number, { state: 'removed' });
  room.set({ mode: 'fastest', isOpen: false });
  await room.end('keep');
  await restart();
  expect(room.view()).toMatchObject({ mode: 'all', approvesNames: false, isOpen: true });
});

it('the teacher can remove a guest and end the lesson while the node cannot write', async () => {
  const endCluster = vi.spyOn(node.app.get(ClusterControls), 'endCluster').mockResolvedValue();
  room.set({ mode: 'fastest' });
  const guest = join();
  database().pragma('query_only = ON');
  expect(() => room.change(guest.number, { state: 'removed' })).toThrow('readonly');
  expect([guest.state, join().state]).toEqual(['removed', 'waiting']);
  await expect(room.end('keep')).rejects.toThrow('readonly');
  expect(endCluster).toHaveBeenCalledWith('keep');
  database().pragma('query_only = OFF');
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
