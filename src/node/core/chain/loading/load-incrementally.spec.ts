import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { acceptBatch, easyParams, mineChain, openChain } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { createParams } from '../../../../consensus/params.js';
import { openDatabase, type Database } from '../../../base/storage/database.js';
import { WrongNetworkError } from './load-chain.js';
import { loadChainIncrementally, loadingLog, untilAborted } from './load-incrementally.js';

const silent = pino({ level: 'silent' });

let nowMs: number;
beforeEach(() => {
  nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(() => void vi.restoreAllMocks());

describe('loading a long chain', () => {
  let database: Database;
  beforeEach(() => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    acceptBatch(node.chain, mineChain(node.chain.genesis, 9, (index) => [`entry ${index}`]).blocks);
    // Simulate a crash before the entries are indexed.
    node.database.close();
    database = openDatabase(dataDir, silent);
  });
  afterEach(() => void database.close());

  it('reports its progress, yields to the event loop, and signals the end', async () => {
    // The clock advances by 30 ms each time it is read.
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 30));
    const reported: (string | undefined)[] = [];
    let iterations = 0;
    const count = (): void => {
      iterations++;
      if (reported.at(-1) !== undefined || reported.length === 0) setImmediate(count);
    };
    setImmediate(count);
    const { state } = await loadChainIncrementally(database, easyParams, 0, (text) => reported.push(text));
    expect(state.tip.height).toBe(9);
    expect(reported).toEqual([
      'Loading the chain: entries 30 %, 3 of 10 blocks',
      'Loading the chain: entries 70 %, 7 of 10 blocks',
      undefined,
    ]);
    expect(iterations).toBeGreaterThanOrEqual(2);
  });

  it('can be aborted and started again', async () => {
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 30));
    const stop = new AbortController();
    const reported: (string | undefined)[] = [];
    const report = untilAborted(stop.signal, (text) => {
      reported.push(text);
      stop.abort();
    });
    await expect(loadChainIncrementally(database, easyParams, 0, report)).rejects.toThrow('aborted');
    expect(reported).toEqual(['Loading the chain: entries 30 %, 3 of 10 blocks', undefined]);
    const { state } = await loadChainIncrementally(database, easyParams, 0, () => undefined);
    expect(state.tip.height).toBe(9);
  });

  it('signals only the end if it finishes quickly, even on failure', async () => {
    const reported: (string | undefined)[] = [];
    await loadChainIncrementally(database, easyParams, 0, (text) => reported.push(text));
    const other = createParams({ network: 'other', difficulty: 0 });
    const failing = loadChainIncrementally(database, other, 0, (text) => reported.push(text));
    await expect(failing).rejects.toThrow(WrongNetworkError);
    expect(reported).toEqual([undefined, undefined]);
  });
});

it('logs progress after 2 s and then every 10 s', () => {
  const lines: string[] = [];
  const log = pino({}, { write: (line) => void lines.push((JSON.parse(line) as { msg: string }).msg) });
  const report = loadingLog(log);
  for (; nowMs <= 25_000; nowMs += 500) report(`after ${nowMs} ms`);
  report(undefined);
  expect(lines).toEqual(['after 2000 ms', 'after 12000 ms', 'after 22000 ms']);
});
