import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  acceptBatch,
  entry,
  genesisNode,
  mineChain,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../test/support/chain-builders.js';
import { entryText } from '../../../../test/support/entry-text.js';
import { signedEntry, testKey } from '../../../../test/support/signing.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Entry, Poolable } from '../../../consensus/transaction.js';

let clock: VirtualClock;

beforeEach(() => {
  clock = new VirtualClock();
});

function open(options: TestChainOptions): TestChain {
  const node = openChain({ clock, ...options });
  onTestFinished(() => node.close());
  return node;
}

const lines = (count: number): Entry[] => Array.from({ length: count }, (_, n) => entry(`line ${n}`));
const dataOf = (entries: readonly Poolable[]): string[] => entries.map(entryText);

describe('a full mempool', () => {
  const limits = { maxTransactions: 10_000, maxBytes: 20_000 };

  it.each(['data', 'signed'])("refuses all of a peer's entries after a %s entry that does not fit", async (kind) => {
    const { chain, mempool } = open({ limits });
    const text = 'x'.repeat(16_000);
    const large = kind === 'data' ? entry(text) : signedEntry(text, chain.genesis.hash, testKey('author'));
    // The later entries fill more than one slice.
    const sent = [entry('first'), large, ...lines(600)];
    const results = await clock.during('the results', mempool.acceptFromPeer(sent, 'peer'));
    expect(results.map(({ result }) => result)).toEqual(['accepted', ...Array<string>(601).fill('full')]);
    expect(mempool.size).toBe(1);
  });
});

describe('entries of disconnected blocks', () => {
  const limits = { maxTransactions: 10_000, maxBytes: 10_000_000 };
  const all = lines(2_701);

  /** Mines all lines but the last into three blocks, and starts a reorganisation that takes several steps. */
  async function disconnect({ chain, mempool }: TestChain): Promise<void> {
    acceptBatch(chain, mineChain(genesisNode(), 3, (index) => all.slice(index * 900, (index + 1) * 900)).blocks);
    await clock.during('the last line is stored', mempool.acceptFromPeer(all.slice(-1), 'peer'));
    acceptBatch(chain, mineChain(genesisNode(), 4).blocks);
    expect(mempool.isReturning).toBe(true);
  }

  it('are selected first, even if the selection starts before they have returned', async () => {
    const node = open({ limits });
    await disconnect(node);
    const { entries } = await clock.during('the selection', node.mempool.select(1_000_000, 3));
    expect(dataOf(entries)).toEqual(['line 0', 'line 1', 'line 2']);
  });

  it('return in order, in memory and on disk, even if a peer sends some of them meanwhile', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, limits, dataDir });
    await disconnect(first);
    const results = await clock.during('the results', first.mempool.acceptFromPeer(all.slice(0, 2), 'peer'));
    expect(results.map(({ result }) => result)).toEqual(['accepted', 'accepted']);
    await clock.until('the entries have returned', () => !first.mempool.isReturning);
    expect(dataOf(first.mempool.list(0, 10_000))).toEqual(dataOf(all));
    first.close();
    expect(dataOf(open({ limits, dataDir }).mempool.list(0, 10_000))).toEqual(dataOf(all));
  });

  it('return in order after a restart in the middle of the reorganisation', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, limits, dataDir });
    await disconnect(first);
    first.close();
    const { mempool } = open({ limits, dataDir });
    expect(mempool.isReturning).toBe(true);
    const { entries } = await clock.during('the selection', mempool.select(10_000_000, 10_000));
    expect(dataOf(entries)).toEqual(dataOf(all));
  });
});
