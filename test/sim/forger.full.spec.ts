import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { checkInvariants } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';

const MEMBERS = ['alice', 'bob', 'carol'];
/**
 * Length of the forged branch, above the threshold of 144 for being far behind. In the long run it also exceeds one
 * headers message.
 */
const FORGED = scaled(160, 2_500);

describe('when a forger has a much longer branch than the final chain', () => {
  let net: SimNetwork;

  /**
   * Isolates carol, who mines a long branch while the others finalise an entry. Returns the hash of their final block.
   */
  const forge = async (): Promise<string> => {
    net.partition(['alice', 'bob'], ['carol']);
    await net.post('alice', 'paid');
    await net.final(['alice', 'bob']);
    await net.mine('carol', FORGED);
    return net.node('alice').chain.tip.hash;
  };
  const isKept = (name: string, hash: string): boolean => {
    const { chain } = net.node(name);
    const block = chain.node(hash);
    return block !== undefined && chain.isActive(block);
  };

  beforeEach(async () => {
    net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
    await net.addMembers(MEMBERS, { bootstrap: MEMBERS });
    await net.meshed();
    await net.post('bob', 'before');
    await net.final();
  });
  afterEach(() => net.close());

  it('the forger itself returns to the final chain', async () => {
    const paid = await forge();
    net.heal();
    await net.final();
    await net.converged();
    expect(isKept('carol', paid)).toBe(true);
    await checkInvariants(net);
  });

  it('a new node that first synced from the forger leaves the forged chain', async () => {
    const paid = await forge();
    net.partition(['alice', 'bob'], ['carol', 'dave']);
    await net.addMember('dave', { key: null, bootstrap: ['carol'] });
    await net.until('dave has the forged chain', () => net.node('dave').chain.tip.height > FORGED);
    net.heal();
    await net.final();
    expect(isKept('dave', paid)).toBe(true);
    await net.converged();
    await checkInvariants(net);
  });

  it('a new node that connects to both sides follows the final chain', async () => {
    const paid = await forge();
    net.partition(['alice', 'bob', 'dave']);
    net.heal();
    await net.addMember('dave', { key: null, bootstrap: ['carol', 'alice'] });
    await net.final();
    expect(isKept('dave', paid)).toBe(true);
    await net.converged();
    await checkInvariants(net);
  });

  it('a node that was cut off returns to the final chain, despite max_reorg_depth', async () => {
    await net.addMember('dave', { key: null, bootstrap: MEMBERS, settings: { BLOCKCHAIN_MAX_REORG_DEPTH: '10' } });
    await net.final();
    const paid = await forge();
    net.partition(['alice', 'bob'], ['carol', 'dave']);
    await net.until('dave has the forged chain', () => net.node('dave').chain.tip.height > FORGED);
    await net.kill('dave');
    net.heal();
    await net.restart('dave');
    await net.final();
    expect(isKept('dave', paid)).toBe(true);
    await net.converged();
    await checkInvariants(net);
  });

  it('a follower keeps its final block after a restart, even if it reaches only the forger', async () => {
    await net.addMember('dave', { key: null, bootstrap: MEMBERS });
    const paid = await forge();
    net.partition(['alice', 'bob', 'dave'], ['carol']);
    await net.until('dave has the block', () => isKept('dave', paid));
    await net.final(['dave']);
    await net.kill('dave');
    net.partition(['alice', 'bob'], ['carol', 'dave']);
    await net.restart('dave');
    await net.until('dave connects to carol', () => net.node('dave').peers.views.summary().connected === 1);
    await net.pass(60_000);
    expect(isKept('dave', paid)).toBe(true);
    net.heal();
    await net.final();
    await checkInvariants(net);
  });

  it('a member that lost its database but kept its votes returns to the final chain', async () => {
    const paid = await forge();
    await net.kill('alice');
    net.eraseDisk('alice');
    net.partition(['alice', 'carol'], ['bob']);
    await net.restart('alice');
    await net.until('alice has blocks of the forger', () => net.node('alice').chain.tip.height > 0);
    await net.pass(30_000);
    net.heal();
    await net.final();
    for (const name of MEMBERS) expect(isKept(name, paid)).toBe(true);
  });

  it('a node without the member list follows the forger and is reported, but nobody is banned', async () => {
    await net.add('old', { bootstrap: MEMBERS, isDurable: true });
    const paid = await forge();
    net.partition(['alice', 'bob'], ['carol', 'old']);
    await net.until('old has the forged chain', () => net.node('old').chain.tip.height > FORGED);
    net.heal();
    await net.final(MEMBERS);
    await net.post('alice', 'after');
    await net.pass(300_000);
    await net.final(MEMBERS);
    for (const name of MEMBERS) expect(isKept(name, paid)).toBe(true);
    expect(net.node('old').chain.tip.height).toBeGreaterThan(FORGED);
    for (const node of net.nodes) {
      expect(node.peers.views.list().filter(({ connected }) => connected)).toHaveLength(3);
      expect(node.peers.views.list().filter(({ score }) => score > 0)).toEqual([]);
      const named = node.peers.views.list().filter(({ problem }) => problem?.includes('a different branch') === true);
      expect(named.map(({ id: name }) => name)).toEqual(MEMBERS.includes(node.config.node.nodeId) ? ['old'] : []);
    }
  });
});
