import { afterEach, describe, expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { checkInvariants } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';

const SEED = scaled(1, chooseSeed());
/** Far below the five minutes after which a full node would evict a peer for the newcomer. */
const JOIN_MS = 10_000;
const SETTLE_MS = 1_000;

describe(`a network that grows through one address (seed ${SEED})`, () => {
  let net: SimNetwork;
  afterEach(() => net.close());

  const names = (): string[] => net.nodes.map(({ config }) => config.node.nodeId);
  const peersOf = (name: string): string[] =>
    net
      .node(name)
      .peers.views.list()
      .flatMap(({ connected, id }) => (connected ? id! : []));
  const isWhole = (): boolean => {
    const reached = new Set(names().slice(0, 1));
    for (const name of reached) for (const peer of peersOf(name)) if (!net.dead.includes(peer)) reached.add(peer);
    return reached.size === net.nodes.length;
  };
  const join = async (count: number): Promise<void> => {
    for (let added = 0; added < count; added++) {
      const name = `n${net.nodes.length + 1}`;
      await net.add(name, { bootstrap: name === 'n1' ? [] : ['n1'] });
      await net.until(`${name} has joined`, isWhole, JOIN_MS);
      await net.pass(SETTLE_MS);
    }
  };

  it('is a full mesh up to twelve nodes, in which no link moves', async () => {
    net = new SimNetwork({ seed: SEED });
    await join(12);
    await net.meshed(JOIN_MS);
    const reasons: string[] = [];
    for (const { peers } of net.nodes) peers.events.on('disconnected', ({ reason }) => void reasons.push(reason));
    await net.pass(130_000);
    expect(reasons).toEqual([]);
  });

  it('connects 40 nodes, and stays whole without that address and the best-connected node', async () => {
    net = new SimNetwork({ seed: SEED });
    await join(40);
    await net.mine('n40', 2);
    await net.converged();

    await net.kill('n1');
    const [hub] = names().toSorted((a, b) => peersOf(b).length - peersOf(a).length);
    await net.kill(hub!);
    const hasNoticed = (name: string): boolean => peersOf(name).every((peer) => !net.dead.includes(peer));
    await net.until('the survivors are whole', () => names().every(hasNoticed) && isWhole());
    await net.mine(names().at(-1)!, 1);
    await net.converged();
    expect(net.nodes.map(({ chain }) => chain.tip.height)).toEqual(Array(38).fill(3));
    await checkInvariants(net);
  });

  it('shuts out a newcomer if the nodes dial until they are full', async () => {
    net = new SimNetwork({ seed: SEED, settings: { NETWORK_MAX_PEERS: '3', NETWORK_MAX_OUTBOUND: '3' } });
    await expect(join(5)).rejects.toThrow('n5 has joined');
  });
});
