import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { statementOf } from '../../src/consensus/proofs/witness/statement.js';
import { signedEntry, testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
/** Time to settle an entry in the worst case, in which five empty blocks take 20 s each. */
const SETTLED_MS = 110_000;

describe('a network that mines until entries are settled', () => {
  let net: SimNetwork;
  beforeEach(async () => {
    net = new SimNetwork({ settings: { BLOCKCHAIN_MINE_EMPTY_BLOCKS: 'until_settled' } });
    for (const name of NAMES) {
      await net.add(name, { autoMine: true, bootstrap: NAMES.filter((other) => other !== name) });
    }
    await net.meshed();
  });
  afterEach(() => net.close());

  const confirmations = (name: string, id: string): number => {
    const { chain } = net.node(name);
    const node = chain.entries.find(id)?.node;
    return node === undefined ? 0 : chain.tip.height - node.height + 1;
  };
  const height = (): number => net.node('n2').chain.tip.height;

  it('gives an entry 6 confirmations and then stays idle, even after statements by three witnesses', async () => {
    const id = await net.post('n1', 'to be settled');
    await net.pass(SETTLED_MS);
    expect(confirmations('n2', id)).toBeGreaterThanOrEqual(6);
    const settled = height();
    await net.pass(600_000);
    expect(height()).toBe(settled);

    const { chain } = net.node('n1');
    const statement = statementOf({ height: 1, hash: chain.nodeAt(1)!.hash });
    for (const name of ['n1', 'n2', 'n3']) {
      const signed = signedEntry(statement, chain.genesis.hash, testKey(`witness ${name}`));
      await net.clock.during('a statement is stored', net.node(name).mempool.submit(statement, { signed }));
      await net.pass(30_000);
    }
    await net.pass(600_000);
    expect(height()).toBe(settled + 3);
  });

  it('settles entries only on the larger side of a partition, and everywhere once it heals', async () => {
    net.partition(['n1', 'n2'], ['n3', 'n4', 'n5']);
    await net.pass(2_000);
    const few = await net.post('n1', 'posted to the smaller side');
    const many = await net.post('n3', 'posted to the larger side');
    await net.pass(SETTLED_MS);
    expect(confirmations('n2', few)).toBe(1);
    expect(confirmations('n4', many)).toBeGreaterThanOrEqual(6);
    net.heal();
    await net.pass(60_000 + SETTLED_MS);
    for (const name of NAMES) {
      for (const id of [few, many]) expect(confirmations(name, id)).toBeGreaterThanOrEqual(6);
    }
  });

  it('keeps settling entries when a node is shut down', async () => {
    await net.stop('n1');
    const id = await net.post('n2', 'without n1');
    await net.pass(SETTLED_MS);
    expect(confirmations('n5', id)).toBeGreaterThanOrEqual(6);
  });
});
