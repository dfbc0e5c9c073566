import Sqlite from 'better-sqlite3';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { chooseSeed } from '../../../../../test/support/seed.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Timer } from '../../../base/common/time/clock.js';
import type { Block } from '../../../../consensus/block.js';
import { finishNow, type Steps } from '../../../../consensus/steps.js';
import { isEntry, type Entry } from '../../../../consensus/transaction.js';
import type { VerifiedBlock } from '../../../../consensus/verify-block.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { BlockDamagedError } from './block-damaged-error.js';

const MANY = 2_500;
/**
 * This many blocks, with MANY entries each, are enough to trigger a flush of the entry index. A flush writes STEP rows
 * at a time.
 */
const BLOCKS = 7;
const STEP = 2_000;

const entriesOf = ({ transactions }: Block): Entry[] => transactions.filter(isEntry);
const idsOf = (block: Block): string[] => entriesOf(block).map(({ id }) => id);

/** A clock whose 0 ms timers run one at a time on demand, like event-loop iterations. */
class SteppingClock extends VirtualClock {
  #waiting: (() => void)[] = [];

  override after(delayMs: number, run: () => void): Timer {
    if (delayMs > 0) return super.after(delayMs, run);
    this.#waiting.push(run);
    return { cancel: () => (this.#waiting = this.#waiting.filter((other) => other !== run)) };
  }

  /** Runs the next 0 ms timer. Returns false if there is none. */
  runNext(): boolean {
    const run = this.#waiting.shift();
    run?.();
    return run !== undefined;
  }
}

describe('the entry index', () => {
  let dataDir: string;
  let clock: SteppingClock;
  let node: TestChain;

  beforeEach(() => {
    dataDir = temporaryDirectory();
    clock = new SteppingClock();
    node = openChain({ dataDir, clock });
  });
  afterEach(() => node.close());

  const rows = (): unknown => node.database.prepare('SELECT count(*) FROM entries').pluck().get();
  const restartAfterCrash = (): void => {
    node.database.close();
    clock = new SteppingClock();
    node = openChain({ dataDir, clock });
  };
  /** Mines a block on the tip. */
  const next = (entries: readonly (string | Entry)[]): Block => mineOn(node.chain.tip, entries);
  const many = (name: string): string[] => Array.from({ length: MANY }, (_, index) => `${name} ${index}`);
  const runAll = (): void => {
    while (clock.runNext());
  };

  /** Accepts enough blocks to make the entry index flush during the following event-loop iterations. */
  const acceptEnough = (): Block[] =>
    Array.from({ length: BLOCKS }, (_, count) => {
      const block = next(many(`block ${count}`));
      accept(node.chain, block);
      return block;
    });

  it('writes rows in steps once many are buffered, and finds every entry throughout', () => {
    const ids = acceptEnough().flatMap(idsOf);
    expect(rows()).toBe(0);
    for (let written = 0; written < ids.length; written = Math.min(ids.length, written + STEP)) {
      expect(rows()).toBe(written);
      expect(node.chain.entries.confirmedAmong(ids).size).toBe(ids.length);
      clock.runNext();
    }
    expect([rows(), clock.runNext()]).toEqual([ids.length, false]);
    expect(node.chain.entries.confirmedAmong(ids).size).toBe(ids.length);
  });

  it('rejects an entry that is already in a block whose rows are still buffered', () => {
    const block = next(many('big'));
    accept(node.chain, block);
    expect(() => accept(node.chain, next([entriesOf(block).at(-1)!]))).toThrow('is already in this chain');
  });

  it('finds an entry that was absent at an earlier lookup, before and after its row is written', () => {
    const late = entry('late');
    expect(node.chain.entries.find(late.id)).toBeUndefined();
    accept(node.chain, next([late]));
    expect(node.chain.entries.find(late.id)?.node).toBe(node.chain.tip);
    node.chain.indexer.finish();
    expect(node.chain.entries.find(late.id)?.node).toBe(node.chain.tip);
  });

  it('recovers unwritten rows after a crash, before or during a flush', () => {
    const ids = acceptEnough().flatMap(idsOf);
    for (const stepCount of [0, 3]) {
      for (let runNext = 0; runNext < stepCount; runNext++) clock.runNext();
      restartAfterCrash();
      expect(rows()).toBe(stepCount * STEP);
      expect(node.chain.entries.confirmedAmong(ids).size).toBe(ids.length);
    }
    runAll();
    expect(rows()).toBe(ids.length);
  });

  it('is complete on disk after a clean shutdown', () => {
    const block = next(['one', 'two']);
    accept(node.chain, block);
    expect(rows()).toBe(0);
    node.close();
    node = openChain({ dataDir, clock });
    expect(rows()).toBe(2);
    expect(node.chain.entries.confirmedAmong(idsOf(block)).size).toBe(2);
  });

  it('forgets the entries of a block whose commit failed', () => {
    const off = node.chain.events.on('committing', () => {
      throw new Error('power cut');
    });
    const block = next(many('lost'));
    expect(() => accept(node.chain, block)).toThrow('power cut');
    off();
    accept(node.chain, block);
    node.chain.indexer.finish();
    expect(rows()).toBe(MANY);
  });

  it('does not treat a new block as indexed when it reuses the id from a failed commit after a restart', () => {
    accept(node.chain, next(['before']));
    const off = node.chain.events.on('committing', () => {
      throw new Error('power cut');
    });
    expect(() => accept(node.chain, next(['lost']))).toThrow('power cut');
    off();
    node.close();
    node = openChain({ dataDir, clock });
    const block = next(['after']);
    accept(node.chain, block);
    restartAfterCrash();
    expect(node.chain.entries.confirmedAmong(idsOf(block)).size).toBe(1);
  });

  it('flushes synchronously during back-to-back batches instead of buffering too many rows', () => {
    for (let count = 0; count < 14; count++) {
      const names = Array.from({ length: 9_900 }, (_, index) => `${count} ${index}`);
      acceptBatch(node.chain, [next(names)]);
    }
    expect(rows()).toBe(14 * 9_900);
  });

  it('writes rows after a minute, however few they are', async () => {
    accept(node.chain, next(['a']));
    accept(node.chain, next(['b']));
    runAll();
    await clock.advance(59_000);
    expect(rows()).toBe(0);
    await clock.advance(1_000);
    runAll();
    expect(rows()).toBe(2);
  });

  it('retries later if a step cannot be written', async () => {
    const ids = acceptEnough().flatMap(idsOf);
    const other = new Sqlite(join(dataDir, DATABASE_FILE));
    other.exec('BEGIN IMMEDIATE');
    runAll();
    await clock.advance(500);
    expect(rows()).toBe(0);
    other.exec('ROLLBACK');
    other.close();
    await clock.advance(1_000);
    runAll();
    expect(rows()).toBe(ids.length);
  });

  it('assumes that a block that is unreadable after a crash may contain any entry, until it is repaired', () => {
    const block = next(many('big'));
    accept(node.chain, block);
    node.database.close();
    const file = new Sqlite(join(dataDir, DATABASE_FILE));
    file.exec('UPDATE blocks SET body = zeroblob(length(body)) WHERE id = (SELECT max(id) FROM blocks)');
    file.close();
    node = openChain({ dataDir, clock });
    const unknown = entry('elsewhere');
    expect(() => node.chain.entries.confirmedAmong([unknown.id])).toThrow(BlockDamagedError);
    node.chain.damaged.repair(node.chain.validator.verify(block));
    expect(node.chain.entries.find(unknown.id)).toBeUndefined();
    expect(node.chain.entries.confirmedAmong(idsOf(block)).size).toBe(MANY);
    node.chain.indexer.finish();
    expect(rows()).toBe(MANY);
  });

  describe('with a look-ahead', () => {
    /** Verifies the block and runs `lookUps` steps of looking up its entries. */
    const lookingUp = (block: Block, lookUps: number): Steps<VerifiedBlock> => {
      const steps = node.chain.validator.verifyInSteps(block);
      for (let step = 0; step < 2 + lookUps; step++)
        if (steps.next().done === true) throw new Error('verification finished early');
      return steps;
    };

    it('rejects an entry that was in the chain before the look-ahead or was added during it', () => {
      const before = next(['before']);
      accept(node.chain, before);
      for (const wait of [0, 1, 3]) {
        const parent = node.chain.tip;
        const meanwhile = next([`meanwhile ${wait}`]);
        const above = nodeOf(meanwhile, parent);
        for (const again of [entriesOf(before)[0]!, entriesOf(meanwhile)[0]!]) {
          const steps = lookingUp(mineOn(above, [...many('ahead'), again]), wait);
          if (node.chain.tip === parent) accept(node.chain, meanwhile);
          const block = finishNow(steps);
          expect(() => node.chain.accept(block)).toThrow('is already in this chain');
        }
      }
    });

    it('accepts a block with new entries, whether or not the look-ahead finished', () => {
      for (const steps of [0, 1, 3]) {
        const block = next(many(`steps ${steps}`));
        lookingUp(block, steps);
        expect(node.chain.accept(block as VerifiedBlock).kind).toBe('extended');
      }
    });
  });

  const seed = chooseSeed();
  it(`agrees with a plain list when blocks and steps are interleaved at random (seed ${seed})`, () => {
    const random = new SeededRandom(seed);
    const known: { readonly id: string; readonly isActive: () => boolean }[] = [];
    for (let round = 0; round < 25; round++) {
      const dice = random.next();
      if (dice < 0.6) {
        const base = node.chain.nodeAt(Math.max(0, node.chain.tip.height - random.below(3)))!;
        const size = random.pick([3, 900, 1_100, 2_300]);
        const block = mineOn(
          base,
          Array.from({ length: size }, (_, index) => `${round} ${index}`),
        );
        acceptBatch(node.chain, [block]);
        const { hash } = block;
        for (const id of idsOf(block)) known.push({ id, isActive: () => node.chain.isActive(node.chain.node(hash)!) });
      } else if (dice < 0.9) clock.runNext();
      else restartAfterCrash();
      const ids = known.map(({ id }) => id);
      const active = known.filter(({ isActive }) => isActive()).map(({ id }) => id);
      expect(node.chain.entries.confirmedAmong(ids)).toEqual(new Set(active));
    }
  });
});
