import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { Peer } from '../../src/node/core/peers/peer.js';
import { PeerTable } from '../../src/node/core/peers/peer-table.js';
import { collectGarbage } from '../support/collect-garbage.js';
import { SimNetwork } from '../support/sim-network.js';
import { SimMemberMesh } from './proposer/network.js';

function newNetwork(settings = {}): SimNetwork {
  const net = new SimNetwork({ seed: 1, settings });
  onTestFinished(() => net.close());
  return net;
}

/** A peer's caches take about 3 MiB on a busy network, so even a bounded collection must not keep closed ones. */
async function expectPeersFreedAfterDisconnecting(net: SimNetwork): Promise<void> {
  const closed: WeakRef<Peer>[] = [];
  // A spy would keep its arguments alive.
  const remove = Reflect.get(PeerTable.prototype, 'remove');
  onTestFinished(() => void (PeerTable.prototype.remove = remove));
  PeerTable.prototype.remove = function (peer) {
    closed.push(new WeakRef(peer));
    remove.call(this, peer);
  };
  net.partition();
  await net.pass(120_000);
  await nextTurn();
  collectGarbage();
  expect(closed).toHaveLength(net.nodes.length * (net.nodes.length - 1));
  expect(closed.flatMap((peer) => peer.deref()?.nodeId ?? [])).toEqual([]);
}

it('frees a disconnected peer whose blocks were declined', async () => {
  const net = newNetwork({ NETWORK_NAME: 'members' });
  const network = await SimMemberMesh.start({ net, names: ['alice', 'bob', 'carol', 'follower'] });
  await net.post('alice', 'an entry');
  await net.final();
  // The follower misses a final block, and then mines a rival of it.
  const announcedTo: string[] = [];
  network.tap = (body, from, to) => {
    if (from === 'follower' && ['newBlock', 'newCompactBlock'].includes(body.$case)) announcedTo.push(to);
    return to === 'follower' ? undefined : body;
  };
  await net.post('alice', 'another entry');
  await net.final(network.members);
  const [rival] = await net.mine('follower', 1);
  await net.pass(100);
  expect(new Set(announcedTo)).toEqual(new Set(network.members));
  expect(net.node('alice').chain.node(rival!.hash)).toBeUndefined();
  await expectPeersFreedAfterDisconnecting(net);
});

it('frees a disconnected peer whose clock was wrong', async () => {
  const net = newNetwork();
  await net.add('right');
  await net.add('ahead', { bootstrap: ['right'], clockOffsetMs: 24 * 3_600_000 });
  await net.meshed();
  await net.mine('ahead', 1);
  await net.until('both nodes warn', () => net.nodes.every(({ peers }) => peers.clockProblem !== undefined));
  await expectPeersFreedAfterDisconnecting(net);
});
