// @build program
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createParams } from '../../src/consensus/params.js';
import type { Block } from '../../src/consensus/block.js';
import {
  accept,
  acceptBatch,
  chainData,
  entry,
  genesisNode,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
} from '../support/chain-builders.js';
import { brokenRule } from '../support/rule-code.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';
import { unfinishedPages } from '../support/write-ahead-log.js';

const params = createParams({ network: 'minichain', difficulty: 0 });

/**
 * Accepts blocks in a child process that kills itself inside a commit.
 * @returns the signal that killed the process.
 */
async function dieWhileAccepting(dataDir: string, blocks: readonly Block[], trigger: string): Promise<unknown> {
  const file = join(dataDir, 'blocks.json');
  writeFileSync(file, JSON.stringify(blocks.map(({ bytes }) => bytes.toString('hex'))));
  const child = spawn(
    process.execPath,
    [resolve('test/crash/dies-in-commit.mjs'), resolve('.'), dataDir, file, trigger],
    {
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  const [, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
  return signal;
}

describe('a process killed inside the commit of a reorganisation', () => {
  it.each([
    ['when the block is written', 'INSERT ON main.blocks'],
    ['when the tip has moved', 'INSERT ON main.chain_tip'],
    ['when half of the moved blocks are recorded', 'INSERT ON main.unsettled_blocks WHEN new.block_id = 20'],
    ['when everything is written but not committed', 'at the end'],
  ])('%s restarts with the old branch intact', async (_when, trigger) => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir, params });
    const shared = entry('in both');
    const mine = mineChain(node.chain.genesis, 40, (index) =>
      index === 3 ? [shared] : [`mine ${index} ${'x'.repeat(4_000)}`],
    );
    acceptBatch(node.chain, mine.blocks);
    const theirs = mineChain(node.chain.genesis, 40, (index) =>
      index === 30 ? [shared] : [`theirs ${index} ${'y'.repeat(4_000)}`],
    );
    const last = mineOn(
      theirs.nodes[39]!,
      Array.from({ length: 10 }, (_, index) => `the last ${index} ${'z'.repeat(12_000)}`),
    );
    acceptBatch(node.chain, theirs.blocks);
    const before = { tip: node.chain.tip.hash, work: node.chain.tip.chainWork, data: chainData(node.chain) };
    node.close();

    expect(await dieWhileAccepting(dataDir, [last], trigger)).toBe('SIGKILL');
    if (trigger === 'at the end') expect(unfinishedPages(join(dataDir, 'node.db-wal'))).toBeGreaterThan(0);

    const clock = new VirtualClock();
    const after = openChain({ dataDir, params, clock });
    try {
      const { chain, mempool, database } = after;
      expect(database.pragma('integrity_check', { simple: true })).toBe('ok');
      expect({ tip: chain.tip.hash, work: chain.tip.chainWork, data: chainData(chain) }).toEqual(before);
      expect(mempool.ids()).toEqual([]);
      expect(accept(chain, last)).toMatchObject({ kind: 'reorganised', depth: 40 });
      expect(chain.tip.hash).toBe(nodeOf(last, theirs.nodes[39]!).hash);
      await clock.until('the mempool is reconciled', () => !mempool.isReconciling, 10_000);
      expect(mempool.size).toBe(39);
      expect(mempool.has(shared.id)).toBe(false);
    } finally {
      after.close();
    }
  });
});

describe('a process killed while it writes the entry index in steps', () => {
  const entries = Array.from({ length: 9 }, (_, block) =>
    Array.from({ length: 2_000 }, (__, index) => entry(`${block} ${index}`)),
  );
  const { blocks } = mineChain(genesisNode(params), entries.length, (index) => entries[index]!);
  const ids = entries.flat().map(({ id }) => id);

  it.each([
    ['in the first step', 'INSERT ON main.entries', 0],
    // Rows are written in the order of the last 48 bits of the ids.
    ['half way', `INSERT ON main.entries WHEN new.prefix >= ${2 ** 47}`, ids.length / 2],
    ['at the end of the last step', `INSERT ON main.meta WHEN new.key = 'entries_indexed_to'`, ids.length],
  ])('%s still finds every entry, and accepts none twice', async (_when, trigger, about) => {
    const dataDir = temporaryDirectory();
    openChain({ dataDir, params }).close();
    expect(await dieWhileAccepting(dataDir, blocks, trigger)).toBe('SIGKILL');

    const clock = new VirtualClock();
    const after = openChain({ dataDir, params, clock });
    const { chain, mempool, database } = after;
    try {
      const rows = (): number => database.prepare<[], number>('SELECT count(*) FROM entries').pluck().get()!;
      expect(rows()).toBeLessThan(ids.length);
      expect(Math.abs(rows() - about)).toBeLessThan(3_000);
      expect(chain.tip.hash).toBe(blocks.at(-1)!.hash);
      expect(chain.entries.confirmedAmong(ids).size).toBe(ids.length);
      const again = entries.map(([first]) => first!);
      const answers = mempool.acceptFromPeer(again, 'peer-1');
      await clock.advance(0);
      expect(new Set((await answers).map(({ result }) => result))).toEqual(new Set(['duplicate']));
      for (const one of again) {
        expect(brokenRule(() => accept(chain, mineOn(chain.tip, ['new', one])))).toBe('txn-already-in-chain');
      }
      chain.indexer.finish();
      expect(rows()).toBe(ids.length);
      expect(accept(chain, mineOn(chain.tip, ['new'])).kind).toBe('extended');
    } finally {
      after.close();
    }
  });
});
