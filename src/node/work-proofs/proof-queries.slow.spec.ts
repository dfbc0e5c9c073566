import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  acceptBatch,
  entry,
  genesisNode,
  mineChain,
  mineOn,
  openChain,
  nodeOf,
  type TestChain,
} from '../../../test/support/chain-builders.js';
import { callerLeft } from '../base/common/http/caller-signal.js';
import { LinkedNode } from '../../consensus/block-tree.js';
import { createParams } from '../../consensus/params.js';
import { Turns } from '../base/common/time/turns.js';
import { AnchorQueries } from '../../log/node/work-proofs/anchors/anchor-queries.js';
import { AnchorStore } from '../../log/node/work-proofs/anchors/anchors.store.js';
import { BlockHashTree } from '../../log/node/work-proofs/anchors/block-hash-tree.js';
import { decodeMerkleBlock } from '../../consensus/proofs/bitcoin/merkle-block.js';
import { verifyJsonProof } from '../../consensus/proofs/work/verify-proof.js';
import { ProofQueries } from './proof-queries.js';
import { StatementIndex } from '../../log/node/work-proofs/witness/statement-index.js';
import { StatementStore } from '../../log/node/work-proofs/witness/statement.store.js';
import { WitnessQueries } from '../../log/node/work-proofs/witness/witness-queries.js';

let node: TestChain | undefined;
/** The signal of a caller that never disconnects. */
const staying = new AbortController().signal;

afterEach(() => node?.close());

function queriesOf({ chain, mempool, database }: TestChain, onTurn = (): void => {}): ProofQueries {
  const turns = new Turns((task) => {
    onTurn();
    setImmediate(task);
  });
  const store = new StatementStore(database);
  const witnesses = new WitnessQueries(chain, new StatementIndex(chain, store, turns), store);
  const anchors = new AnchorQueries({
    ...{ chain, store: new AnchorStore(database), tree: new BlockHashTree(chain, turns), calendars: [] },
  });
  return new ProofQueries({ chain, mempool, witnesses, anchors, turns });
}

async function textOf(queries: ProofQueries, id: string, from?: 'checkpoint'): Promise<string> {
  const { head, headers } = await queries.json({ id, caller: staying }, from);
  return JSON.stringify({ ...head, headers: [...headers] });
}

describe('a JSON proof', () => {
  it("starts after the highest pinned block below the entry's block", async () => {
    const own = [entry('at 3'), entry('at 6')];
    const { blocks, nodes } = mineChain(genesisNode(), 9, (index) =>
      index === 2 || index === 5 ? [own[index === 2 ? 0 : 1]!] : [],
    );
    const checkpoints = new Map([3, 5, 8].map((height) => [height, nodes[height - 1]!.hash]));
    node = openChain({ params: createParams({ network: 'test', difficulty: 0, checkpoints }) });
    acceptBatch(node.chain, blocks);
    const queries = queriesOf(node);
    const above = verifyJsonProof(await textOf(queries, own[1]!.id, 'checkpoint'));
    expect(above).toMatchObject({ anchor: { height: 5 }, block: { height: 6 }, confirmations: 4 });
    expect(verifyJsonProof(await textOf(queries, own[0]!.id, 'checkpoint'))).toMatchObject({ anchor: undefined });
  });

  it('contains the headers of a single chain, even if a reorganisation occurs while they are read', async () => {
    const own = entry('here');
    const { blocks } = mineChain(genesisNode(), 600, (index) => (index === 1 ? [own] : []));
    node = openChain();
    acceptBatch(node.chain, blocks);
    const { head, headers } = await queriesOf(node).json({ id: own.id, caller: staying });
    const read: string[] = [];
    for (const header of headers) {
      if (read.length === 10) acceptBatch(node.chain, mineChain(genesisNode(), 601).blocks);
      read.push(header);
    }
    expect(node.chain.entries.find(own.id)).toBeUndefined();
    const text = JSON.stringify({ ...head, headers: read });
    expect(verifyJsonProof(text)).toMatchObject({ confirmations: 599, tip: { hash: blocks.at(-1)!.hash } });
  });

  it('looks at no later block until the headers are read', async () => {
    const own = entry('here');
    node = openChain();
    acceptBatch(node.chain, mineChain(genesisNode(), 600, (index) => (index === 1 ? [own] : [])).blocks);
    const [nodeAt, read] = [vi.spyOn(node.chain, 'nodeAt'), vi.spyOn(node.chain.blocks, 'activeHeaders')];
    const { headers } = await queriesOf(node).json({ id: own.id, caller: staying });
    const [first] = headers;
    expect(first).toHaveLength(160);
    expect(nodeAt.mock.calls.length).toBeLessThan(5);
    expect(read.mock.calls).toEqual([[1, 256]]);
  });

  it('finds the headers by height, without walking down from the tip', async () => {
    const own = entry('here');
    node = openChain();
    acceptBatch(node.chain, mineChain(genesisNode(), 600, (index) => (index === 1 ? [own] : [])).blocks);
    const { headers } = await queriesOf(node).json({ id: own.id, caller: staying });
    const walks = vi.spyOn(LinkedNode.prototype, 'towards');
    expect([[...headers].length, walks.mock.calls.length]).toEqual([600, 0]);
    walks.mockRestore();
  });

  it('is refused if it has more headers than verify accepts', async () => {
    const own = entry('here');
    node = openChain();
    acceptBatch(node.chain, [mineOn(genesisNode(), [own])]);
    vi.spyOn(node.chain, 'tip', 'get').mockReturnValue({ ...node.chain.tip, parent: undefined, height: 4_000_000 });
    const proof = queriesOf(node).json({ id: own.id, caller: staying });
    await expect(proof).rejects.toMatchObject({ status: 409, code: 'proof-too-long' });
  });

  it('takes several event-loop iterations for a full block, and is refused if the block is undone in between', async () => {
    const entries = Array.from({ length: 9_000 }, (_, n) => entry(`entry ${n} ${'x'.repeat(40)}`));
    const full = mineOn(genesisNode(), entries);
    node = openChain();
    const { chain } = node;
    acceptBatch(chain, [full]);
    let turns = 0;
    const queries = queriesOf(node, () => {
      turns += 1;
      if (turns === 1) acceptBatch(chain, mineChain(genesisNode(), 2).blocks);
    });
    const { id } = entries[8_500]!;
    await expect(queries.json({ id, caller: staying })).rejects.toMatchObject({ status: 409, code: 'block-undone' });
    acceptBatch(chain, mineChain(nodeOf(full, genesisNode()), 3).blocks);
    expect(verifyJsonProof(await textOf(queries, id))).toMatchObject({ entry: { data: entries[8_500]!.data } });
    expect(turns).toBeGreaterThan(1);
  });
});

describe('a proof of an entry in a full block', () => {
  const entries = Array.from({ length: 9_000 }, (_, n) => entry(`entry ${n} ${'x'.repeat(40)}`));

  /** @param onTurn called each time the work yields to the event loop. */
  function openFull(onTurn: (turn: number) => void = () => {}): { queries: ProofQueries; turns: () => number } {
    node = openChain();
    acceptBatch(node.chain, [mineOn(genesisNode(), entries)]);
    let turns = 0;
    return { queries: queriesOf(node, () => onTurn(++turns)), turns: () => turns };
  }

  it('stops its work when the caller disconnects', async () => {
    const caller = new AbortController();
    const { queries, turns } = openFull(() => caller.abort(callerLeft()));
    const proof = queries.merkleBlock({ id: entries[0]!.id, caller: caller.signal });
    await expect(proof).rejects.toMatchObject({ code: 'broken-off' });
    const seen = turns();
    for (let turn = 0; turn < 20; turn++) await nextTurn();
    expect(turns()).toBe(seen);
  });

  it('shares its work with other proofs of the block, and continues for the remaining callers', async () => {
    const leaving = new AbortController();
    const { queries, turns } = openFull(() => leaving.abort(callerLeft()));
    const left = queries.json({ id: entries[1]!.id, caller: leaving.signal });
    const stays = queries.merkleBlock({ id: entries[2]!.id, caller: staying });
    await expect(left).rejects.toMatchObject({ code: 'broken-off' });
    expect(decodeMerkleBlock(await stays).matches).toEqual([{ id: entries[2]!.id, pos: 3 }]);
    const seen = turns();
    expect(seen).toBeGreaterThan(0);
    for (const { id } of entries.slice(0, 100)) await queries.ots({ id, caller: staying });
    expect(turns()).toBe(seen);
  });
});
