import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  genesisNode,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../../test/support/chain-builders.js';
import { entryText } from '../../../../../test/support/entry-text.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../../consensus/block.js';
import { isEntry } from '../../../../consensus/transaction.js';
import type { Selection } from './entry-selection.js';

describe('a reorganisation that moves many entries', () => {
  const limits = { maxTransactions: 100_000, maxBytes: 100_000_000 };
  let clock: VirtualClock;
  beforeEach(() => {
    clock = new VirtualClock();
  });

  function open(options: TestChainOptions = {}): TestChain {
    const node = openChain({ clock, limits, ...options });
    onTestFinished(() => node.close());
    return node;
  }

  /** More entries than one step reconciles. */
  const PER_BLOCK = 900;

  function fullChain(length: number, name: string): Block[] {
    return mineChain(genesisNode(), length, (index) =>
      Array.from({ length: PER_BLOCK }, (_, entryIndex) => `${name} ${index} ${entryIndex}`),
    ).blocks;
  }

  /** Lets the reconciliation finish, and returns by how much `read` grew from zero in each event-loop iteration. */
  async function growthPerTurn(mempool: TestChain['mempool'], read: () => number): Promise<number[]> {
    const samples: number[] = [];
    const sample = (): void => {
      samples.push(read());
      if (mempool.isReconciling) clock.after(0, sample);
    };
    sample();
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    return samples.map((value, turn) => value - (samples[turn - 1] ?? 0));
  }

  it('returns them step by step and in order, and never selects one that is in the chain', async () => {
    const { chain, mempool } = open();
    const mine = fullChain(4, 'mine');
    const shared = mine[1]!.transactions.filter(isEntry).slice(0, 500);
    acceptBatch(chain, mine);
    // Store these as side blocks first, so that their entries must be read from disk when they become active.
    const theirs = mineChain(genesisNode(), 5, (index) => (index === 2 ? shared : [])).blocks;
    acceptBatch(chain, theirs.slice(0, 4));
    await clock.during('an entry is stored', mempool.submit('young'));
    let reconciled = 0;
    mempool.events.on('reconciled', () => reconciled++);
    accept(chain, theirs[4]!);
    expect(chain.tip.hash).toBe(theirs[4]!.hash);
    expect(mempool.isReconciling).toBe(true);
    expect(reconciled).toBe(0);
    // An entry that is still waiting to return to the mempool can already be found with find().
    const early = mine[0]!.transactions.find(isEntry)!;
    expect(mempool.has(early.id)).toBe(false);
    expect(mempool.find(early.id)).toEqual(early);
    const inChain = new Set(shared.map(({ id }) => id));
    let selected: Selection | undefined;
    void mempool.select(10_000_000, 100_000).then((selection) => (selected = selection));
    await clock.until('entries are selected', () => selected !== undefined, 10_000);
    expect(selected!.parent).toBe(chain.tip);
    expect(selected!.entries.some((item) => entryText(item) === 'young')).toBe(true);
    for (const { id } of selected!.entries) expect(inChain.has(id)).toBe(false);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect(reconciled).toBe(1);
    const expected = mine
      .flatMap(({ transactions }) => transactions.filter(isEntry))
      .filter(({ id }) => !inChain.has(id));
    expect(mempool.ids()).toEqual([...expected.map(({ id }) => id), mempool.ids().at(-1)]);
    expect(mempool.list(mempool.size - 1, 1)[0]).toMatchObject({ data: 'young' });
    expect(mempool.acknowledgedCount).toBe(mempool.size);
  });

  it('returns an entry only once if two successively disconnected branches contained it', async () => {
    const { chain, mempool, database } = open();
    const both = entry('in both');
    acceptBatch(chain, mineChain(genesisNode(), 1, () => [both]).blocks);
    // A block with this many entries is too big to be reconciled before the next reorganisation.
    const big = Array.from({ length: 1_100 }, (_, index) => `${index}`);
    acceptBatch(chain, mineChain(genesisNode(), 2, (index) => (index === 0 ? [both] : big)).blocks);
    acceptBatch(chain, mineChain(genesisNode(), 3).blocks);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    const counts = (): unknown[] => [
      database.prepare('SELECT count(*) FROM mempool').pluck().get(),
      mempool.size,
      mempool.acknowledgedCount,
    ];
    expect(counts()).toEqual([1_101, 1_101, 1_101]);
    expect(mempool.bytes).toBe(mempool.list(0, 2_000).reduce((sum, { bytes }) => sum + bytes.length, 0));
    accept(chain, mineOn(chain.tip, mempool.list(0, 2_000)));
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect([...counts(), mempool.bytes]).toEqual([0, 0, 0, 0]);
  });

  it('writes the same number of rows in its commit, however many entries the blocks contain', () => {
    const rowsWritten = (entries: number): number => {
      const { chain, database } = open();
      const branchOf = (name: string) => (block: number) =>
        Array.from({ length: entries }, (_, index) => `${name} ${block} ${index}`);
      acceptBatch(chain, mineChain(genesisNode(), 12, branchOf('mine')).blocks);
      const theirs = mineChain(genesisNode(), 12, branchOf('theirs'));
      acceptBatch(chain, theirs.blocks);
      const changes = database.prepare<[], number>('SELECT total_changes()').pluck();
      const before = changes.get()!;
      let written = 0;
      chain.events.on('committing', () => (written = changes.get()! - before));
      expect(accept(chain, mineOn(theirs.nodes[11]!))).toMatchObject({ kind: 'reorganised', depth: 12 });
      return written;
    };
    const forSmallBlocks = rowsWritten(5);
    expect(forSmallBlocks).toBeGreaterThan(0);
    expect(rowsWritten(200)).toBe(forSmallBlocks);
  });

  it('resumes where it stopped after a restart', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, dataDir, limits });
    const mine = fullChain(4, 'mine');
    acceptBatch(first.chain, mine);
    acceptBatch(first.chain, mineChain(genesisNode(), 5).blocks);
    expect(first.mempool.isReconciling).toBe(true);
    const before = first.mempool.size;
    expect(before).toBeLessThan(4 * PER_BLOCK);
    first.close();
    const again = open({ dataDir });
    expect(again.mempool.size).toBe(before);
    await clock.until('the mempool is reconciled', () => !again.mempool.isReconciling, 10_000);
    expect(again.mempool.ids()).toEqual(
      mine.flatMap(({ transactions }) => transactions.filter(isEntry)).map(({ id }) => id),
    );
    expect(again.database.prepare('SELECT count(*) FROM unsettled_blocks').pluck().get()).toBe(0);
  });

  it('decodes a big block in several steps, and returns its entries in order', async () => {
    const { chain, mempool } = open();
    const mine = mineChain(genesisNode(), 3, (block) =>
      Array.from({ length: block === 1 ? 4_500 : 3 }, (_, entry) => `mine ${block} ${entry}`),
    ).blocks;
    acceptBatch(chain, mine);
    let decoded = 0;
    const transactionsOf = chain.blocks.transactionsOf.bind(chain.blocks);
    vi.spyOn(chain.blocks, 'transactionsOf').mockImplementation(function* (node) {
      for (const rest = transactionsOf(node); ; decoded++) {
        const next = rest.next();
        if (next.done === true) return;
        yield next.value;
      }
    });
    acceptBatch(chain, mineChain(genesisNode(), 4).blocks);
    const steps = await growthPerTurn(mempool, () => decoded);
    expect(mempool.ids()).toEqual(mine.flatMap(({ transactions }) => transactions.filter(isEntry)).map(({ id }) => id));
    expect(decoded).toBeGreaterThan(4_500);
    expect(Math.max(...steps)).toBeLessThan(3_000);
  });

  it('can be undone while one of its big blocks is half decoded', async () => {
    const { chain, mempool } = open();
    const mine = mineChain(genesisNode(), 1, () => Array.from({ length: 4_500 }, (_, entry) => `mine ${entry}`)).blocks;
    acceptBatch(chain, mine);
    acceptBatch(chain, mineChain(genesisNode(), 2).blocks);
    expect(mempool.isReconciling).toBe(true);
    expect(mempool.size).toBe(0);
    acceptBatch(chain, mineChain(chain.node(mine[0]!.hash)!, 2).blocks);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect(mempool.size).toBe(0);
    acceptBatch(chain, mineChain(genesisNode(), 4, () => ['other']).blocks);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect(mempool.size).toBe(4_500);
  });

  it('reads only some blocks per step if the entries are spread over many blocks of the new branch', async () => {
    const { chain, mempool } = open();
    const mine = mineChain(genesisNode(), 2, (index) => Array.from({ length: 100 }, (_, at) => `mine ${index} ${at}`));
    acceptBatch(chain, mine.blocks);
    const entries = mine.blocks.flatMap(({ transactions }) => transactions.filter(isEntry));
    const kept = entries.filter((_, index) => index % 3 > 0);
    const theirs = mineChain(genesisNode(), kept.length, (index) => [kept[index]!]).blocks;
    acceptBatch(chain, theirs);
    // So few entries would return in a single step, if the blocks to read did not limit it.
    const returned = await growthPerTurn(mempool, () => mempool.size);
    expect(returned.filter((count) => count > 0).length).toBeGreaterThan(1);
    expect(mempool.ids()).toEqual(entries.filter((_, index) => index % 3 === 0).map(({ id }) => id));
  });

  it('leaves the mempool unchanged if it is undone immediately', async () => {
    const { chain, mempool } = open();
    const mine = fullChain(4, 'mine');
    acceptBatch(chain, mine);
    acceptBatch(chain, mineChain(genesisNode(), 5).blocks);
    expect(mempool.isReconciling).toBe(true);
    const mineTip = chain.node(mine[3]!.hash)!;
    acceptBatch(chain, mineChain(mineTip, 2).blocks);
    expect(chain.isActive(mineTip)).toBe(true);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect(mempool.size).toBe(0);
  });

  it('marks an entry as acknowledged even if a peer sent it again in the meantime', async () => {
    const { chain, mempool } = open();
    const mine = fullChain(3, 'mine');
    acceptBatch(chain, mine);
    acceptBatch(chain, mineChain(genesisNode(), 4).blocks);
    const early = mine[0]!.transactions.find(isEntry)!;
    expect(mempool.has(early.id)).toBe(false);
    const taken = await clock.during('the entry is processed', mempool.acceptFromPeer([early], 'peer'));
    expect(taken).toMatchObject([{ result: 'accepted' }]);
    await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
    expect(mempool.size).toBe(3 * PER_BLOCK);
    expect(mempool.acknowledgedCount).toBe(mempool.size);
  });
});
