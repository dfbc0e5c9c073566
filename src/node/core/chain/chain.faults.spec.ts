import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  chainData,
  genesisNode,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { ChainStore, MAX_BLOCK_ID } from './store/chain.store.js';

function open(options: TestChainOptions = {}): TestChain {
  const node = openChain(options);
  onTestFinished(() => node.close());
  return node;
}

/** Captures the state that a fault must not change: the in-memory state and every database row. */
function imageOf({ chain, mempool, database }: TestChain): unknown {
  const tables = database.prepare<[], string>(`SELECT name FROM sqlite_schema WHERE type = 'table'`).pluck().all();
  return {
    tip: chain.tip,
    competing: chain.competingTips(),
    locator: chain.locator(),
    waiting: mempool.ids(),
    bytes: mempool.bytes,
    rows: tables.map((table) => database.prepare(`SELECT * FROM ${table} ORDER BY 1`).all()),
  };
}

/** Returns the error that `attempt` throws, which must be an internal fault and not a RuleError. */
function faultOf(attempt: () => unknown): Error {
  try {
    attempt();
  } catch (error) {
    if (error instanceof Error && !(error instanceof RuleError)) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

describe('a listener of `committing` that throws', () => {
  const mine = mineChain(genesisNode(), 3, (index) => [`mine ${index}`]);
  const theirs = mineChain(genesisNode(), 5, (index) => [`theirs ${index}`]);

  it.each([
    ['an extension', mine.blocks.slice(0, 2), [mine.blocks[2]!]],
    ['a reorganisation', [...mine.blocks, ...theirs.blocks.slice(0, 3)], [theirs.blocks[3]!]],
    ['a batch with a reorganisation in it', mine.blocks, theirs.blocks],
  ])('rolls back %s, which succeeds when retried', (_what, before, blocks) => {
    const node = open();
    const { chain } = node;
    acceptBatch(chain, before);
    const image = imageOf(node);
    const faults: Error[] = [];
    const emitted: string[] = [];
    node.faults.on((error) => faults.push(error));
    chain.events.on('tip', () => emitted.push('tip'));
    chain.events.on('block', () => emitted.push('block'));
    chain.events.once('committing', () => {
      throw new Error('power cut');
    });
    expect(faultOf(() => acceptBatch(chain, blocks)).message).toBe('power cut');
    expect(imageOf(node)).toEqual(image);
    expect(faults.map(({ message }) => message)).toEqual(['power cut']);
    expect(emitted).toEqual([]);
    expect(acceptBatch(chain, blocks).error).toBeUndefined();
    expect(chain.tip.hash).toBe(blocks.at(-1)!.hash);
  });

  it('leaves adopted orphans in the pool', () => {
    const { chain } = open();
    const { blocks } = mineChain(chain.genesis, 3);
    accept(chain, blocks[2]!);
    accept(chain, blocks[1]!);
    chain.events.once('committing', () => {
      throw new Error('power cut');
    });
    faultOf(() => accept(chain, blocks[0]!));
    expect(chain.orphans.count).toBe(2);
    accept(chain, blocks[0]!);
    expect(chain.tip.hash).toBe(blocks[2]!.hash);
    expect(chain.orphans.count).toBe(0);
  });

  it('is not allowed to submit blocks', () => {
    const { chain } = open();
    const { blocks } = mineChain(chain.genesis, 2);
    chain.events.once('committing', () => void accept(chain, blocks[1]!));
    expect(faultOf(() => accept(chain, blocks[0]!)).message).toMatch(/must not submit blocks/);
    expect(chain.tip).toBe(chain.genesis);
  });
});

describe('a full disk', () => {
  it('is reported as a fault and changes nothing, and blocks are accepted again once there is space', () => {
    const dataDir = temporaryDirectory();
    const node = open({ dataDir });
    const { chain, database } = node;
    const { blocks } = mineChain(chain.genesis, 60, (index) => [`${index} ${'x'.repeat(3_000)}`]);
    const faults: Error[] = [];
    node.faults.on((error) => faults.push(error));
    acceptBatch(chain, blocks.slice(0, 5));
    const pages = database.pragma('page_count', { simple: true }) as number;
    database.pragma(`max_page_count = ${pages + 20}`);
    let taken = 5;
    const fault = faultOf(() => {
      for (; taken < blocks.length; taken++) accept(chain, blocks[taken]!);
    });
    expect(fault).toMatchObject({ code: 'SQLITE_FULL' });
    expect(taken).toBeGreaterThan(5);
    const image = imageOf(node);
    expect(chain.tip.height).toBe(taken);
    expect(faultOf(() => acceptBatch(chain, blocks.slice(taken)))).toMatchObject({ code: 'SQLITE_FULL' });
    expect(imageOf(node)).toEqual(image);
    expect(faults).toHaveLength(2);
    expect(chainData(chain)).toHaveLength(taken);
    database.pragma('max_page_count = 1000000');
    expect(acceptBatch(chain, blocks.slice(taken)).outcomes).toHaveLength(blocks.length - taken);
    expect(chain.tip.height).toBe(60);
    expect(database.pragma('integrity_check', { simple: true })).toBe('ok');
  });

  it('leaves the old branch intact if it interrupts a reorganisation', () => {
    const node = open({ dataDir: temporaryDirectory() });
    const { chain, database } = node;
    const mine = mineChain(chain.genesis, 30, (index) => [`mine ${index} ${'x'.repeat(1_000)}`]);
    const theirs = mineChain(chain.genesis, 30);
    acceptBatch(chain, [...mine.blocks, ...theirs.blocks]);
    const winning = mineOn(theirs.nodes[29]!, ['y'.repeat(16_000), 'z'.repeat(16_000)]);
    const image = imageOf(node);
    database.pragma(`max_page_count = ${database.pragma('page_count', { simple: true }) as number}`);
    expect(faultOf(() => accept(chain, winning))).toMatchObject({ code: 'SQLITE_FULL' });
    expect(imageOf(node)).toEqual(image);
    database.pragma('max_page_count = 1000000');
    expect(accept(chain, winning)).toMatchObject({ kind: 'reorganised', depth: 30 });
  });
});

describe('the last block id', () => {
  it('is used, and the next block is refused as a fault of this node that changes nothing', () => {
    const node = open();
    const [first, second] = mineChain(genesisNode(), 2, (index) => [`entry ${index}`]).blocks;
    const lastId = vi.spyOn(ChainStore.prototype, 'lastId', 'get').mockReturnValue(MAX_BLOCK_ID - 1);
    onTestFinished(() => lastId.mockRestore());
    expect(accept(node.chain, first!).kind).toBe('extended');
    lastId.mockReturnValue(MAX_BLOCK_ID);
    const before = imageOf(node);
    expect(faultOf(() => accept(node.chain, second!)).message).toContain('the block ids are used up');
    expect(imageOf(node)).toEqual(before);
  });
});
