import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { encodeVarint } from '../../src/consensus/codec.js';
import { hash256 } from '../../src/consensus/hash.js';
import { RuleError } from '../../src/consensus/rule-error.js';
import { TRANSACTION_KINDS, decodeTransaction, type Entry } from '../../src/consensus/transaction.js';
import type { Node } from '../../src/node/node.js';
import { reindex } from '../../src/node/maintenance/reindex.js';
import { silentLog } from '../support/chain-builders.js';
import { SimNetwork } from '../support/sim-network.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const KIND_BYTE = 9;

/** A transaction kind that exists only in this test: a note of at most 100 bytes. */
const noteKind = {
  byte: KIND_BYTE,
  read(reader: { bytes(length: number): Buffer; varint(): number }) {
    return { kind: 'note', note: reader.bytes(reader.varint()).toString('utf8') };
  },
  check({ note }: { readonly note: string }): void {
    if (note.length > 100) throw new RuleError('bad-txn-data-length', 'a note has at most 100 bytes');
  },
};

function noteOf(text: string): Entry {
  const payload = Buffer.from(text);
  const bytes = Buffer.concat([Buffer.from([KIND_BYTE]), encodeVarint(payload.length), payload]);
  return { kind: 'note', note: text, id: hash256(bytes), bytes } as unknown as Entry;
}

/** Returns where an entry is: "chain", "mempool", both or neither. */
function locationOf({ chain, mempool }: Node, { id }: Entry): string {
  return [chain.entries.find(id) !== undefined ? 'chain' : '', mempool.has(id) ? 'mempool' : '']
    .filter(Boolean)
    .join('+');
}

describe('a new kind of transaction', () => {
  let net: SimNetwork;
  const table = TRANSACTION_KINDS as unknown as Record<string, unknown>;
  beforeAll(() => {
    // This table entry is all that a new kind needs at run time. In the source, the compiler points out the other
    // required changes.
    table['note'] = noteKind;
  });
  afterAll(() => {
    delete table['note'];
  });
  beforeEach(() => {
    net = new SimNetwork();
  });
  afterEach(() => net.close());

  const give = async (name: string, note: Entry): Promise<string> => {
    const [taken] = await net.clock.during(
      'the note is processed',
      net.node(name).mempool.acceptFromPeer([note], 'test'),
    );
    return taken!.result;
  };

  it('is decoded, and its own rules are enforced', async () => {
    await net.add('n1');
    expect(decodeTransaction(noteOf('hello').bytes)).toEqual(noteOf('hello'));
    expect(await give('n1', noteOf('x'.repeat(101)))).toBe('bad-txn-data-length');
    expect(await give('n1', noteOf('x'.repeat(100)))).toBe('accepted');
  });

  it('is gossiped, mined, returned by a reorganisation, kept across a restart, and reindexed', async () => {
    const dataDir = temporaryDirectory();
    await net.add('n1', { dataDir });
    await net.add('n2', { bootstrap: ['n1'] });
    await net.meshed();
    const [first, second] = [noteOf('first'), noteOf('second')];
    expect(await give('n1', first)).toBe('accepted');
    await net.until('the note is at n2', () => locationOf(net.node('n2'), first) === 'mempool');

    await net.mine('n2', 1);
    await net.converged();
    expect(net.nodes.map((node) => locationOf(node, first))).toEqual(['chain', 'chain']);

    // Only n1 mines the second note, while n2 mines a longer branch without it. The note returns to n1's mempool and is
    // relayed to n2.
    net.partition(['n1'], ['n2']);
    expect(await give('n1', second)).toBe('accepted');
    await net.mine('n1', 1);
    expect(locationOf(net.node('n1'), second)).toBe('chain');
    await net.mine('n2', 2);
    net.heal();
    await net.converged();
    expect(net.nodes.map((node) => locationOf(node, second))).toEqual(['mempool', 'mempool']);

    await net.stop('n1');
    const restarted = await net.restart('n1');
    expect(locationOf(restarted, first)).toBe('chain');
    expect(locationOf(restarted, second)).toBe('mempool');
    expect([...restarted.peers.controls.bans(), ...net.node('n2').peers.controls.bans()]).toEqual([]);
    const { params } = restarted.chain;
    await net.stop('n1');
    expect(await reindex({ dataDir, params, log: silentLog })).toMatchObject({ entries: 1, lostEntries: 0, height: 3 });
    const rebuilt = await net.restart('n1');
    expect(locationOf(rebuilt, first)).toBe('chain');
    expect(locationOf(rebuilt, second)).toBe('mempool');
    await net.mine('n1', 1);
    await net.converged();
    expect(net.nodes.map((node) => locationOf(node, second))).toEqual(['chain', 'chain']);
  });
});
