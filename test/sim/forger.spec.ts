import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { memberFolder, writeMembers } from '../support/members.js';
import { scaled } from '../support/scale.js';
import { checkInvariants } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';
import type { SimNodeOptions } from '../support/sim-node.js';

const MEMBERS = ['alice', 'bob', 'carol'];
/** Far more than what counts as far behind; in the long form also more than a message of headers has. */
const FORGED = scaled(400, 2_500);

describe('nobody who knows the members follows a forger with far more blocks', () => {
  let net: SimNetwork;
  let list: string;

  /** A node of this name that knows the members; it votes if it is one. */
  const add = (name: string, bootstrap: readonly string[], options: SimNodeOptions = {}): Promise<unknown> =>
    net.add(name, {
      bootstrap,
      autoMine: true,
      isDurable: true,
      ...options,
      settings: {
        MEMBERS_LIST: list,
        ...(MEMBERS.includes(name) ? { MEMBERS_FOLDER: memberFolder(join(net.directory, 'keys'), name) } : {}),
        ...options.settings,
      },
    });
  /** Carol mines alone, and the others post. @returns the hash of a block that is final for them. */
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
    list = writeMembers(net.directory, MEMBERS);
    for (const name of MEMBERS) await add(name, MEMBERS);
    await net.meshed();
    await net.post('bob', 'before');
    await net.final();
  });
  afterEach(() => net.close());

  it('the forger itself comes back', async () => {
    const paid = await forge();
    net.heal();
    await net.final();
    await net.converged();
    expect(isKept('carol', paid)).toBe(true);
    await checkInvariants(net);
  });

  it('a newcomer that has heard of nobody else leaves its chain', async () => {
    const paid = await forge();
    net.partition(['alice', 'bob'], ['carol', 'dave']);
    await add('dave', ['carol']);
    await net.until('dave has the forged chain', () => net.node('dave').chain.tip.height > FORGED);
    net.heal();
    await net.final();
    expect(isKept('dave', paid)).toBe(true);
    await net.converged();
    await checkInvariants(net);
  });

  it('a newcomer that meets all at once takes the final chain', async () => {
    const paid = await forge();
    net.partition(['alice', 'bob', 'dave']);
    net.heal();
    await add('dave', ['carol', 'alice']);
    await net.final();
    expect(isKept('dave', paid)).toBe(true);
    await net.converged();
    await checkInvariants(net);
  });

  it('a node that was away, also with a limit for reorganisations', async () => {
    await add('dave', MEMBERS, { settings: { BLOCKCHAIN_MAX_REORG_DEPTH: '10' } });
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

  it('a node that only watches, from its very start on', async () => {
    await add('dave', MEMBERS);
    const paid = await forge();
    net.partition(['alice', 'bob', 'dave'], ['carol']);
    await net.until('dave has the block', () => isKept('dave', paid));
    await net.final(['dave']);
    await net.kill('dave');
    net.partition(['alice', 'bob'], ['carol', 'dave']);
    await net.restart('dave');
    await net.until('dave meets carol', () => net.node('dave').peers.summary().connected === 1);
    await net.pass(60_000);
    expect(isKept('dave', paid)).toBe(true);
    net.heal();
    await net.final();
    await checkInvariants(net);
  });

  it('a member whose chain is gone, and not its votes', async () => {
    const paid = await forge();
    await net.kill('alice');
    net.eraseDisk('alice');
    net.partition(['alice', 'carol'], ['bob']);
    await net.restart('alice');
    await net.until('alice has the forged chain', () => net.node('alice').chain.tip.height > FORGED);
    net.heal();
    await net.final();
    for (const name of MEMBERS) expect(isKept(name, paid)).toBe(true);
  });

  it('an old node does, is named for it, and neither bans nor is banned', async () => {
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
      expect(node.peers.list().filter(({ connected }) => connected)).toHaveLength(3);
      expect(node.peers.list().filter(({ score }) => score > 0)).toEqual([]);
      const named = node.peers.list().filter(({ problem }) => problem?.includes('another branch') === true);
      expect(named.map(({ id: name }) => name)).toEqual(MEMBERS.includes(node.config.node.nodeId) ? ['old'] : []);
    }
  });
});
