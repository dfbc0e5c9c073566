// Stages 1 to 3: find other nodes and stay connected.
import { LIMITS } from '../../../../node/core/peers/protocol/wire.js';
import { tipOf } from '../blocks.js';
import { Rig, sentTo, type Bench, type Peer } from '../rig.js';
import { RULES, check, type Rule } from '../rules.js';
import { expectRequest, expectTip, withAlice, type Stage } from './steps.js';

export const FIND_PEERS: readonly Stage[] = [
  { title: 'Answer a ping', run: withAlice(answerPing) },
  { title: 'Find peers', run: findPeers },
  { title: 'Stay connected', run: stayConnected },
];

async function answerPing(rig: Rig, alice: Peer): Promise<void> {
  const { genesis } = rig.blocks;
  await rig.tick();
  await expectTip(rig, alice, genesis, RULES.ownTip);
  const bob = await rig.connect('bob', { mayBeDropped: true });
  await rig.ask(bob, 'ping', { tip: tipOf(rig.blocks.mine(genesis, 'A1')) }, 'bob has a block that you lack');
}

async function expectDial(rig: Rig, peer: Peer, rule: Rule): Promise<void> {
  check(await rig.until(() => peer.isOpen, 20), `{"dial":"${peer.address}"}`, 'no such dial in 20 seconds', rule);
}

async function findPeers(bench: Bench): Promise<void> {
  const rig = new Rig(bench);
  rig.routine = ['tick', 'ping', 'pong'];
  const alice = rig.peer('alice', { isReachable: true, knows: ['nobody:9091', 'bob:9091'] });
  const bob = rig.peer('bob', { isReachable: true, knows: ['alice:9091', 'carol:9091'] });
  const [carol, dave] = [rig.peer('carol', { isReachable: true }), rig.peer('dave', { isReachable: true })];
  await rig.start(['away:9091', alice.address]);
  await expectDial(rig, alice, RULES.dialFirst);
  await expectRequest(rig, alice, 'get_peers', RULES.askPeers);
  await expectDial(rig, bob, RULES.dialNew);
  await expectRequest(rig, bob, 'get_peers', RULES.askPeers);
  await expectDial(rig, carol, RULES.dialNew);

  const erin = await rig.connect('erin');
  await expectRequest(rig, erin, 'get_peers', RULES.askPeers);
  const before = rig.dials.length;
  await rig.send(alice, 'peers', { peers: [bob, erin, dave].map(({ address }) => ({ address })) });
  await expectDial(rig, dave, RULES.dialNew);
  for (const { address } of [bob, erin])
    check(!rig.dials.includes(address, before), `no dial of ${address}`, 'a dial', RULES.dialOnce);

  const phone = await rig.connect('phone', { address: '' });
  const told = (await rig.ask(phone, 'get_peers', {})).peers.map(({ address }) => address);
  for (const { address } of [alice, bob, carol, dave, erin])
    check(told.includes(address), `${address} in your answer`, told.join(', ') || 'an empty list', RULES.tellPeers);

  for (let count = 1; count <= LIMITS.addresses; count++) {
    await rig.connect(`guest-${count}`, { mayBeDropped: true });
    if (count % 25 === 0) await rig.tick();
  }
  const { peers } = await rig.ask(phone, 'get_peers', {}, `you have more than ${LIMITS.addresses} peers`);
  check(peers.length > 0, `up to ${LIMITS.addresses} addresses`, 'an empty list', RULES.tellPeers);
}

async function stayConnected(bench: Bench): Promise<void> {
  const rig = new Rig(bench);
  rig.routine = ['tick'];
  const [alice, bob] = [rig.peer('alice', { isReachable: true, knows: ['bob:9091'] }), rig.peer('bob')];
  await rig.start([alice.address]);
  await expectDial(rig, alice, RULES.dialFirst);
  await expectRequest(rig, alice, 'ping', RULES.heartbeat);
  for (let ticks = 0; ticks < 80; ticks++) await rig.tick(0);
  const before = rig.dials.length;
  await rig.wait(30);
  check(!rig.dials.includes(alice.address, before), 'no dial of alice:9091', 'a dial', RULES.dialOnce);
  const pings = sentTo(alice, 'ping').length;
  check(pings >= 4 && pings <= 16, 'about 7 pings in these 35 seconds', `${pings} pings`, RULES.heartbeat);
  const dials = rig.dials.filter((address) => address === bob.address).length;
  check(dials <= 16, 'about 7 dials of bob:9091, who is away', `${dials} dials`, RULES.redial);

  await dropSilentPeers(rig, alice);

  bob.isReachable = true;
  await expectDial(rig, bob, RULES.redial);
  const carol = await rig.connect('carol');
  await rig.disconnect(bob, carol, await rig.connect('phone', { address: '' }));
  await rig.wait(6);
  carol.isReachable = true;
  await expectDial(rig, carol, RULES.redial);
  Object.assign(alice, { ignores: [], isReachable: true, mayBeDropped: false });
  await expectDial(rig, alice, RULES.redial);
  await rig.wait(10);
}

/** Three peers fall silent at once, among others that stay. This finds a loop that removes from its own collection. */
async function dropSilentPeers(rig: Rig, alice: Peer): Promise<void> {
  const silence: Partial<Peer> = { ignores: ['ping', 'get_peers'], isReachable: false };
  const silent = [alice, await rig.connect('dave', silence), await rig.connect('erin', silence)];
  const frank = await rig.connect('frank');
  await rig.connect('grace');
  await rig.ask(alice, 'ping', { tip: tipOf(alice.tip) }, 'from now on, alice, dave and erin are silent');
  Object.assign(alice, silence);
  await rig.wait(18);
  for (const peer of silent) peer.mayBeDropped = true;
  await rig.until(() => silent.some(({ isOpen }) => !isOpen), 12);
  const left = silent.filter(({ isOpen }) => isOpen).map(({ name }) => name);
  check(
    left.length === 0,
    'a goodbye for alice, dave and erin at one tick',
    `none for ${left.join(', ')}`,
    RULES.dropSilent,
  );
  await expectRequest(rig, frank, 'ping', RULES.heartbeat);
}
