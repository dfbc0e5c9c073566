import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../test/support/chain-builders.js';
import { entryText } from '../../../../test/support/entry-text.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Hash } from '../../../consensus/codec.js';
import type { Entry, Transaction } from '../../../consensus/transaction.js';
import type { MempoolService } from './mempool.service.js';

let clock: VirtualClock;

beforeEach(() => {
  clock = new VirtualClock();
});

function open(options: TestChainOptions = {}): TestChain {
  const node = openChain({ clock, ...options });
  onTestFinished(() => node.close());
  return node;
}

function post(mempool: MempoolService, ...data: string[]): Promise<Entry[]> {
  return clock.during('entries are stored', Promise.all(data.map((item) => mempool.submit(item))));
}

async function gossip(mempool: MempoolService, transaction: Transaction): Promise<string> {
  const taken = mempool.acceptFromPeer([transaction], 'peer-1');
  const [verdict] = await clock.during("the peer's entry is processed", taken);
  return verdict!.result;
}

function dataOf(mempool: MempoolService): string[] {
  return mempool.list(0, 10_000).map(entryText);
}

describe('blocks', () => {
  it('remove their entries from the mempool, regardless of the miner', async () => {
    const { mempool, chain } = open();
    const [a, , c] = await post(mempool, 'a', 'b', 'c');
    const removed: (readonly Hash[])[] = [];
    mempool.events.on('removed', (ids) => removed.push(ids));
    accept(chain, mineOn(chain.tip, [c!, 'of another node', a!]));
    expect(dataOf(mempool)).toEqual(['b']);
    expect(removed).toEqual([[c!.id, a!.id]]);
    accept(chain, mineOn(chain.tip, ['nothing of ours']));
    expect(removed).toHaveLength(1);
  });

  it('remove their entries before any `tip` listener runs, regardless of subscription order', async () => {
    const sizes: number[] = [];
    const { mempool, chain } = open({ onChain: ({ events }) => events.on('tip', () => sizes.push(mempool.size)) });
    const waiting = await post(mempool, 'mined by a peer');
    accept(chain, mineOn(chain.tip, waiting));
    expect(sizes).toEqual([0]);
  });

  it('on a side branch remove nothing', async () => {
    const { mempool, chain } = open();
    const [a] = await post(mempool, 'a');
    accept(chain, mineOn(chain.genesis));
    expect(accept(chain, mineOn(chain.genesis, [a!])).kind).toBe('side');
    expect(dataOf(mempool)).toEqual(['a']);
  });

  it('that are disconnected return the entries missing from the new branch, in order, at the front and even above the limits', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, dataDir, limits: { maxTransactions: 2, maxBytes: 1_000_000 } });
    const { mempool, chain } = first;
    const [shared, mine] = [entry('shared'), entry('2nd')];
    const old = [mineOn(chain.genesis, ['1st', shared, mine])];
    old.push(mineOn(nodeOf(old[0]!, chain.genesis), ['3rd', '4th']));
    acceptBatch(chain, old);
    await post(mempool, 'young', 'younger');
    const added: unknown[] = [];
    mempool.events.on('added', ({ transactions, origin }) => added.push([origin, transactions.map(entryText)]));
    const branch = mineChain(chain.genesis, 3, (index) => (index === 1 ? [shared] : []));
    acceptBatch(chain, branch.blocks);
    expect(chain.tip.hash).toBe(branch.blocks[2]!.hash);
    const expected = ['1st', '2nd', '3rd', '4th', 'young', 'younger'];
    expect(dataOf(mempool)).toEqual(expected);
    expect(added).toEqual([[undefined, ['1st', '2nd', '3rd', '4th']]]);
    expect(await gossip(mempool, entry('more'))).toBe('full');
    first.close();
    const again = open({ dataDir });
    expect(dataOf(again.mempool)).toEqual(expected);
    accept(again.chain, mineOn(again.chain.tip, (await again.mempool.select(1_000_000, 1_000)).entries));
    expect(again.mempool.size).toBe(0);
    expect(again.mempool.bytes).toBe(0);
  });

  it('that are reconnected remove their entries again', () => {
    const { mempool, chain } = open();
    const mine = mineChain(chain.genesis, 1, () => ['a', 'b']);
    const theirs = mineChain(chain.genesis, 2);
    for (const block of [...mine.blocks, ...theirs.blocks]) accept(chain, block);
    expect(dataOf(mempool)).toEqual(['a', 'b']);
    acceptBatch(chain, mineChain(mine.nodes[0]!, 2).blocks);
    expect(dataOf(mempool)).toEqual([]);
  });

  it('whose commit fails leave the mempool as it was, in memory and on disk', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ clock, dataDir });
    const { mempool, chain } = node;
    const [a] = await post(mempool, 'a', 'b');
    accept(chain, mineOn(chain.genesis, ['old']));
    const better = mineChain(chain.genesis, 2, () => [a!]);
    accept(chain, better.blocks[0]!);
    chain.events.on('committing', () => {
      throw new Error('power cut');
    });
    expect(() => accept(chain, mineOn(better.nodes[0]!))).toThrow('power cut');
    expect(dataOf(mempool)).toEqual(['a', 'b']);
    node.close();
    expect(dataOf(open({ dataDir }).mempool)).toEqual(['a', 'b']);
  });

  it('move entries correctly when a `tip` listener submits the next block', async () => {
    const { mempool, chain } = open();
    const [a] = await post(mempool, 'a');
    const first = mineOn(chain.genesis, [a!]);
    const other = mineChain(chain.genesis, 2);
    const seen: string[][] = [];
    chain.events.once('tip', () => {
      seen.push(dataOf(mempool));
      acceptBatch(chain, other.blocks);
    });
    accept(chain, first);
    expect(seen).toEqual([[]]);
    expect(chain.tip.hash).toBe(other.blocks[1]!.hash);
    expect(dataOf(mempool)).toEqual(['a']);
  });
});
