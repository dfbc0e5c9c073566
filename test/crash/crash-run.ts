import { cpSync, existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import Sqlite from 'better-sqlite3';
import { removableDirectory } from '../support/removable-directory.js';
import { TINY_TREE } from '../support/tiny-tree.js';
import { loadChain } from '../../src/node/core/chain/loading/load-chain.js';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { hashFromBytes } from '../../src/consensus/codec.js';
import { createParams } from '../../src/consensus/params.js';
import { createOptionalTables } from '../../src/node/base/storage/table-schema.js';
import { DATABASE_FILE } from '../../src/node/base/storage/data-files.js';
import { NodeProcess, type ChainBody } from '../support/node-process.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { waitFor } from '../support/wait.js';
import { unfinishedPages } from '../support/write-ahead-log.js';
import { Rival } from './rival.js';

const DIFFICULTY = 2;
const POSTERS = 4;
/** Minimum chain height for deep reorganisations, which replace between half this many blocks and this many. */
const DEEP = 300;
const STACK_TRACE = /^\s+at /m;

export interface CrashReport {
  readonly seed: number;
  /** Number of SIGKILLs, by what the node was doing at the time. */
  readonly kills: { readonly load: number; readonly reorganisation: number; readonly start: number };
  /** Number of SIGTERMs, sent during start-up or while the node was fetching a branch. */
  readonly terminations: number;
  /** Kills that left a half-written commit in the write-ahead log. */
  readonly unfinishedCommits: number;
  readonly acknowledged: number;
  readonly reorganisations: number;
  readonly height: number;
  readonly slowestStartMs: number;
}

export interface CrashOptions {
  readonly seed: number;
  readonly kills: number;
  readonly say?: (line: string) => void;
}

/**
 * Repeatedly kills a real node while entries are posted, blocks are mined and branches overtake each other. Checks the
 * database's integrity after each kill, and after each start that no acknowledged entry is lost.
 * @throws an Error that includes the seed if a guarantee is violated.
 */
export async function runCrashes({ seed, kills, say = () => undefined }: CrashOptions): Promise<CrashReport> {
  const directory = removableDirectory();
  const run = await CrashRun.create(seed, join(directory.path, 'node'), join(directory.path, 'copy'));
  try {
    for (let done = 0; done < kills;) {
      done += await run.round(done);
      say(run.line(done));
    }
    return await run.finish();
  } catch (error) {
    throw new Error(`crash run with seed ${seed} failed: ${(error as Error).message}\n${run.tail()}`, { cause: error });
  } finally {
    await run.end();
    directory.remove();
  }
}

/** Rounds of start, check, load and kill on one data directory. */
class CrashRun {
  readonly #random: SeededRandom;
  readonly #rival: Rival;
  readonly #acknowledged = new Set<string>();
  readonly #kills = { load: 0, reorganisation: 0, start: 0 };
  #terminations = 0;
  #unfinished = 0;
  #work = 0n;
  #height = 0;
  #slowestStartMs = 0;

  private constructor(
    private readonly seed: number,
    private readonly node: NodeProcess,
    private readonly copyDir: string,
  ) {
    this.#random = new SeededRandom(seed);
    const params = createParams({ network: 'minichain', difficulty: DIFFICULTY });
    this.#rival = new Rival(params, this.#random.fork());
  }

  static async create(seed: number, dataDir: string, copyDir: string): Promise<CrashRun> {
    const settings = { BLOCKCHAIN_DIFFICULTY: String(DIFFICULTY), BLOCKCHAIN_AUTO_MINE: 'false' };
    return new CrashRun(
      seed,
      await NodeProcess.create('crashing', dataDir, settings, [], resolve('test/crash/tiny-tree-node.mjs')),
      copyDir,
    );
  }

  /** Runs one round and returns the number of SIGKILLs that it sent. */
  async round(index: number): Promise<number> {
    const isStart = index % 5 === 2;
    const before = this.#kills.load + this.#kills.reorganisation + this.#kills.start;
    if (isStart) await this.#killStart();
    await this.#start();
    if (index % 10 === 4) {
      await this.#stopDuringSync();
      await this.#start();
    }
    if (index % 5 === 1 || index % 5 === 4) await this.#killReorganisation(index % 5 === 1);
    else await this.#killUnderLoad();
    return this.#kills.load + this.#kills.reorganisation + this.#kills.start - before;
  }

  line(done: number): string {
    return `${done} kills: height ${this.#height}, ${this.#acknowledged.size} acknowledged, ${this.#unfinished} unfinished commits`;
  }

  tail(): string {
    return this.node.output.split('\n').slice(-15).join('\n');
  }

  async finish(): Promise<CrashReport> {
    await this.#start();
    await waitFor('all entries are mined', async () => {
      await this.node.post('/mine', { blocks: 1 });
      return (await this.node.get<{ transactions: number }>('/mempool')).transactions === 0;
    });
    await this.#checkEntries();
    const exit = await this.node.kill('SIGTERM');
    if (exit !== 0) throw new Error(`the last stop ended with ${exit}`);
    this.#checkDisk();
    return {
      seed: this.seed,
      kills: this.#kills,
      terminations: this.#terminations,
      unfinishedCommits: this.#unfinished,
      acknowledged: this.#acknowledged.size,
      reorganisations: this.node.output.split('Reorganisation after block').length - 1,
      height: this.#height,
      slowestStartMs: Math.round(this.#slowestStartMs),
    };
  }

  async end(): Promise<void> {
    this.#rival.close();
    if (this.node.pid !== undefined && this.node.exit === null) await this.node.kill('SIGKILL');
  }

  async #start(): Promise<void> {
    const begin = performance.now();
    await this.node.spawn().ready();
    this.#slowestStartMs = Math.max(this.#slowestStartMs, performance.now() - begin);
    await this.#checkEntries();
  }

  /**
   * Checks that each acknowledged entry appears exactly once, in the chain or the mempool, and that chain work has not
   * decreased.
   */
  async #checkEntries(): Promise<void> {
    const { height, chainWork } = await this.node.get<{ height: number; chainWork: string }>('/status');
    const work = BigInt(`0x${chainWork}`);
    if (work < this.#work) throw new Error(`chain work fell from ${this.#work} to ${work}`);
    this.#work = work;
    this.#height = height;
    // Retries, because after a reorganisation entries return to the mempool in steps, and a step can run between two
    // page reads.
    await waitFor('each entry appears exactly once', async () => {
      await this.#checkOccurrences(height);
      return true;
    });
  }

  async #checkOccurrences(height: number): Promise<void> {
    const occurrences = new Map<string, number>();
    const count = (id: string): unknown => occurrences.set(id, (occurrences.get(id) ?? 0) + 1);
    for (let from = 0; from <= height; from += 1_000) {
      const { blocks } = await this.node.get<ChainBody>(`/chain?from=${from}&limit=1000`);
      for (const block of blocks) for (const { id } of block.transactions) count(id);
    }
    for (let offset = 0; ; offset += 1_000) {
      const { entries } = await this.node.get<{ entries: { id: string }[] }>(`/mempool?offset=${offset}&limit=1000`);
      for (const { id } of entries) count(id);
      if (entries.length < 1_000) break;
    }
    const lost = [...this.#acknowledged].filter((id) => !occurrences.has(id));
    const doubled = [...occurrences].filter(([, times]) => times > 1).map(([id]) => id);
    if (lost.length > 0) throw new Error(`${lost.length} acknowledged entries are lost, for example ${lost[0]}`);
    if (doubled.length > 0) throw new Error(`${doubled.length} entries appear twice, for example ${doubled[0]}`);
  }

  async #killUnderLoad(): Promise<void> {
    const stop = await this.#load({ isMining: true });
    await this.#rival.connect(this.node.p2pAddress);
    const endMs = performance.now() + 80 + this.#random.below(900);
    while (performance.now() < endMs) {
      await this.#rival.follow();
      this.#rival.overtake(1 + this.#random.below(6), 1 + this.#random.below(2));
      await pause(Math.min(60 + this.#random.below(120), Math.max(0, endMs - performance.now())));
    }
    await this.#kill('load', stop);
  }

  /**
   * Kills the node while it receives a branch that replaces much of the chain. Under load, the kill comes at a random
   * moment. Without load, it comes as soon as disk writes are observed.
   */
  async #killReorganisation(isLoaded: boolean): Promise<void> {
    if (this.#height < DEEP) await this.node.post('/mine', { blocks: DEEP });
    const stop = isLoaded ? await this.#load({ isMining: false }) : () => Promise.resolve();
    await this.#rival.connect(this.node.p2pAddress);
    await this.#rival.follow();
    const { served } = this.#rival;
    this.#rival.overtake(DEEP / 2 + this.#random.below(DEEP / 2), 2);
    await waitFor('the node fetches the branch', () => this.#rival.served > served);
    if (isLoaded) await pause(this.#random.below(400));
    else await this.#writes(1 + this.#random.below(12));
    await this.#kill('reorganisation', stop);
  }

  /** Resolves in the middle of a disk write, once the write-ahead log has changed `times` times, or after a second. */
  async #writes(times: number): Promise<void> {
    const file = join(this.node.dataDir, `${DATABASE_FILE}-wal`);
    const readStat = (): string => {
      const { size, mtimeNs } = statSync(file, { bigint: true });
      return `${size} ${mtimeNs}`;
    };
    const endMs = performance.now() + 1_000;
    for (let last = readStat(); times > 0 && performance.now() < endMs;) {
      // Polls in a tight loop because writes are brief, then yields so that the rival can serve blocks.
      for (const sliceMs = performance.now() + 3; times > 0 && performance.now() < sliceMs;) {
        const now = readStat();
        if (now !== last) times--;
        last = now;
      }
      if (times > 0) await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** Stops a starting node twice, with SIGKILL and then SIGTERM, each at a random moment in the first two seconds. */
  async #killStart(): Promise<void> {
    this.node.spawn();
    await pause(this.#random.below(2_000));
    await this.#kill('start', () => Promise.resolve());
    const outputStart = this.node.output.length;
    this.node.spawn();
    await pause(this.#random.below(2_000));
    // Until the program has installed its handler, the signal itself ends the process.
    await this.#terminate('start-up', outputStart, [0, 143, 'SIGTERM']);
  }

  async #stopDuringSync(): Promise<void> {
    if (this.#height < DEEP) await this.node.post('/mine', { blocks: DEEP });
    await this.#rival.connect(this.node.p2pAddress);
    await this.#rival.follow();
    const outputStart = this.node.output.length;
    this.#rival.overtake(DEEP / 2 + this.#random.below(DEEP / 2), 2);
    await pause(this.#random.below(300));
    await this.#terminate('a sync', outputStart, [0]);
    this.#rival.disconnect();
  }

  async #terminate(during: string, outputStart: number, allowed: readonly unknown[]): Promise<void> {
    const exit = await this.node.kill('SIGTERM');
    if (!allowed.includes(exit)) throw new Error(`SIGTERM during ${during} ended with ${exit}`);
    const output = this.node.output.slice(outputStart);
    if (STACK_TRACE.test(output)) throw new Error(`SIGTERM during ${during} ended with a stack trace:\n${output}`);
    this.#terminations++;
    this.#checkDisk();
  }

  async #kill(kind: keyof CrashReport['kills'], stop: () => Promise<void>): Promise<void> {
    await this.node.kill('SIGKILL');
    this.#kills[kind]++;
    this.#rival.disconnect();
    await stop();
    if (unfinishedPages(join(this.node.dataDir, `${DATABASE_FILE}-wal`)) > 0) this.#unfinished++;
    this.#checkDisk();
  }

  /**
   * Starts clients that post entries, mine, and record the highest chain work reported. They stop when the node dies or
   * the returned function is called.
   */
  async #load({ isMining }: { isMining: boolean }): Promise<() => Promise<void>> {
    const { node } = this;
    const ended = new AbortController();
    const first = this.#acknowledged.size;
    const repeat = async (what: () => Promise<void>): Promise<void> => {
      // A request in flight when the node dies fails whether or not it took effect, so the run assumes nothing about
      // it.
      while (!ended.signal.aborted) await what().catch(() => ended.abort());
    };
    const tasks = Array.from({ length: POSTERS }, (_, poster) =>
      repeat(async () => {
        const id = await node.submit(`poster ${poster} ${'p'.repeat(this.#random.below(300))}`);
        this.#acknowledged.add(id);
        await pause(this.#random.below(20));
      }),
    );
    if (isMining) {
      tasks.push(
        repeat(async () => {
          await node.post('/mine', { blocks: 1 + this.#random.below(3) });
          await pause(this.#random.below(60));
        }),
      );
    }
    tasks.push(
      repeat(async () => {
        const { chainWork } = await node.get<{ chainWork: string }>('/status');
        const work = BigInt(`0x${chainWork}`);
        if (work > this.#work) this.#work = work;
        await pause(10);
      }),
    );
    await waitFor('the load runs', () => this.#acknowledged.size > first);
    return async () => {
      ended.abort();
      await Promise.all(tasks);
    };
  }

  /** Checks a copy of the database, so that only the node itself recovers the original after a kill. */
  #checkDisk(): void {
    const file = join(this.node.dataDir, DATABASE_FILE);
    if (!existsSync(file)) return;
    rmSync(this.copyDir, { recursive: true, force: true });
    mkdirSync(this.copyDir);
    const copy = join(this.copyDir, DATABASE_FILE);
    for (const part of ['', '-wal']) if (existsSync(file + part)) cpSync(file + part, copy + part);
    const database = new Sqlite(copy);
    try {
      const found = database.pragma('integrity_check', { simple: true });
      if (found !== 'ok') throw new Error(`integrity_check after a kill: ${String(found)}`);
      if (database.pragma('user_version', { simple: true }) === 0) return;
      const twice = countMinedAndPending(database);
      if (twice !== 0) throw new Error(`${twice} entries are both mined and pending on disk`);
    } finally {
      database.close();
    }
  }
}

/**
 * Counts the stored mempool entries that are also in the active chain. Ignores blocks that still await reconciliation
 * (table `unsettled_blocks`).
 */
function countMinedAndPending(database: Sqlite.Database): number {
  const params = createParams({ network: 'minichain', difficulty: DIFFICULTY });
  createOptionalTables(database);
  const { store, state } = loadChain(database, params, 0, TINY_TREE);
  const unreconciled = new Set(database.prepare<[], number>('SELECT block_id FROM unsettled_blocks').pluck().all());
  const isReconciled = (node: BlockNode): boolean => state.isActive(node) && !unreconciled.has(node.id);
  const waiting = database.prepare<[], Buffer>('SELECT id FROM mempool').pluck().all();
  const isMined = (id: string): boolean =>
    (store.findLocations([id]).get(id) ?? []).some(({ blockId, offset }) => {
      const node = state.nodeById(blockId);
      return node !== undefined && isReconciled(node) && store.loadTransaction(node, offset).id === id;
    });
  return waiting.filter((id) => isMined(hashFromBytes(id))).length;
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
