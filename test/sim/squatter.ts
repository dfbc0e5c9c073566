import { ScriptedPeer } from '../support/scripted-peer.js';
import { addressOf } from '../support/sim-node.js';
import { grow, type Scenario } from './scenario.js';

const SQUATTERS = ['squatter1', 'squatter2', 'squatter3'];
const DIAL_EVERY_MS = 700;

/**
 * Attackers impersonate honest nodes by dialling everyone with the node ids and addresses of others, both before and
 * after those nodes connect. All honest nodes must still find each other.
 */
export const squatting: Scenario = {
  name: 'squatting',
  nodes: 6,
  banned: SQUATTERS,
  async run(stage) {
    const { net, dice, names } = stage;
    let isActive = true;
    const keepDialling = (name: string): void => {
      if (!isActive) return;
      const victim = dice.pick(names);
      const present = net.nodes.find(({ config }) => config.node.nodeId === victim);
      const stolen = dice.pick(names.filter((other) => other !== victim));
      if (present !== undefined) {
        const squatter = new ScriptedPeer(net.net, name);
        squatter.dial(addressOf(victim));
        const change = {
          nodeId: stolen,
          advertisedAddress: addressOf(stolen),
          instanceNonce: BigInt(dice.below(2 ** 32)),
        };
        squatter.sayHello(present.chain.genesis, present.chain.genesis, change);
      }
      net.clock.after(DIAL_EVERY_MS, () => keepDialling(name));
    };
    for (const name of SQUATTERS) keepDialling(name);
    await grow(stage, names);
    const isMeshed = (): boolean =>
      net.nodes.every(({ peers }) => {
        const keys = new Set(peers.views.list().flatMap(({ key, connected }) => (connected ? key : [])));
        return net.nodes.every((other) => other.peers === peers || keys.has(other.peers.key));
      });
    await net.until('all honest nodes are connected to each other', isMeshed);
    for (let round = 0; round < 10; round++) {
      await net.mine(dice.pick(names), 1 + dice.below(3));
      await net.post(dice.pick(names), `entry ${round}`);
      await net.pass(dice.below(3_000));
    }
    if (!isMeshed()) throw new Error('squatters have ended sessions of honest nodes');
    isActive = false;
    for (const name of SQUATTERS) net.net.drop(name);
  },
};
