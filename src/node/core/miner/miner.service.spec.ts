import { pino } from 'pino';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  accept,
  activeBlocks,
  chainData,
  entry,
  mineOn,
  nodeOf,
  openChain,
  storedBlock,
  type TestChain,
} from '../../../../test/support/chain-builders.js';
import { coinParams, earn, outputsFor, paymentOf, walletOf } from '../../../../test/support/coins.js';
import { watchSyncs } from '../../../../test/support/commit-syncs.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Random } from '../../base/common/random.js';
import type { MineEmptyBlocks, NodeConfig } from '../../base/config/node-config.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { decodeHeader, type BlockHeader } from '../../../consensus/header.js';
import { createParams, type ConsensusParams } from '../../../consensus/params.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { DatabaseBusyError } from '../../base/storage/storage-errors.js';
import type { OwnRule } from '../chain/branches/own-rule.js';
import type { Hasher, SearchResult } from './hashing/hasher.js';
import { InlineHasher } from './hashing/inline-hasher.js';
import type { MinerEventMap } from './miner.events.js';
import { MinerMetrics } from './reports/miner.metrics.js';
import { MinerService } from './miner.service.js';
import { MinerStoppedError } from './scheduling/mine-queue.js';

/** A hasher whose searches stay pending until the test ends them. */
class HeldHasher implements Hasher {
  readonly headers: BlockHeader[] = [];
  hashesDone = 0;
  isStopped = false;
  #held:
    | { header: Buffer; target: Buffer; resolve: (result: SearchResult) => void; reject: (error: Error) => void }
    | undefined;

  async start(): Promise<void> {}

  limit(): void {}

  search(header: Buffer, target: Buffer): Promise<SearchResult> {
    this.headers.push(decodeHeader(header));
    return new Promise((resolve, reject) => {
      this.#held = { header, target, resolve, reject };
    });
  }

  cancel(): void {
    this.end({ kind: 'cancelled' });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.cancel();
  }

  get isSearching(): boolean {
    return this.#held !== undefined;
  }

  async find(): Promise<void> {
    this.end(await new InlineHasher().search(this.#held!.header, this.#held!.target));
    await flush();
  }

  end(result: SearchResult): void {
    this.#held?.resolve(result);
    this.#held = undefined;
  }

  fail(error: Error): void {
    this.#held?.reject(error);
    this.#held = undefined;
  }
}

interface Rig<H extends Hasher> extends TestChain {
  readonly hasher: H;
  readonly miner: MinerService;
  readonly logged: { readonly level: number; readonly msg: string; readonly retryMs?: number }[];
  /** Advances the clock and runs everything that becomes due. */
  pass(ms: number): Promise<void>;
  post(...data: string[]): Promise<void>;
  metric(name: string, labels?: string): Promise<string | undefined>;
}

interface RigOptions {
  readonly auto?: boolean;
  readonly emptyBlocks?: MineEmptyBlocks;
  readonly params?: ConsensusParams;
  /** The value that the fake random source always returns, from 0 to 1. */
  readonly random?: number;
  readonly clock?: VirtualClock;
}

const closers: (() => Promise<void>)[] = [];

function startMiner<H extends Hasher>(hasher: H, options: RigOptions = {}): Rig<H> {
  const { auto = true, emptyBlocks = 'on_tie', params, random: next = 0.5, clock = new VirtualClock() } = options;
  const node = openChain({ clock, limits: { maxTransactions: 6_000, maxBytes: 2 ** 24 }, ...(params && { params }) });
  const config = {
    node: { nodeId: 'node-1' },
    coins: {},
    blockchain: { autoMine: auto, mineEmptyBlocks: emptyBlocks, maxHashRate: 0 },
  } as NodeConfig;
  const random: Random = { next: () => next, bytes: (length) => Buffer.alloc(length, 0xff) };
  const logged: Rig<H>['logged'] = [];
  const log = pino({ level: 'info' }, { write: (line) => void logged.push(JSON.parse(line)) });
  const { chain, mempool, faults, registry } = node;
  const metrics = new MinerMetrics(registry);
  const miner = new MinerService(config, clock, random, log, hasher, chain, mempool, faults, metrics);
  miner.start();
  closers.push(async () => {
    await miner.stop();
    node.close();
  });
  return {
    ...node,
    hasher,
    miner,
    logged,
    pass: (ms) => clock.advance(ms),
    async post(...data) {
      const submitted = Promise.all(data.map((item) => mempool.submit(item)));
      await clock.advance(0);
      await submitted;
    },
    async metric(name, labels = '') {
      const lines = (await registry.metrics()).split('\n');
      return lines.find((line) => line.startsWith(`minichain_miner_${name}${labels} `))?.split(' ')[1];
    },
  };
}

async function flush(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setImmediate(resolve));
}

/** Adds two competing blocks of equal work on top of the genesis block. The first one is the active tip. */
function makeTie({ chain }: TestChain): [BlockNode, BlockNode] {
  const blocks = [mineOn(chain.genesis), mineOn(chain.genesis)];
  for (const block of blocks) accept(chain, block);
  return blocks.map((block) => nodeOf(block, chain.genesis)) as [BlockNode, BlockNode];
}

afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

describe('auto mining', () => {
  it('mines submitted entries in order, and then stays idle', async () => {
    const rig = startMiner(new InlineHasher());
    await rig.post('a', 'b', 'c');
    expect(chainData(rig.chain)).toEqual(['a', 'b', 'c']);
    expect(rig.chain.tip.height).toBe(1);
    expect(storedBlock(rig.chain, rig.chain.tip.hash).transactions[0]).toMatchObject({
      kind: 'coinbase',
      miner: 'node-1',
    });
    await rig.pass(60_000);
    expect(rig.chain.tip.height).toBe(1);
    expect(rig.miner.status).toMatchObject({ auto: true, active: false });
    expect(await rig.metric('blocks_mined_total')).toBe('1');
  });

  it('mines what was in the mempool before it started', async () => {
    const rig = startMiner(new InlineHasher());
    rig.miner.setPaused('test', true);
    await rig.post('a');
    rig.miner.setPaused('test', false);
    await flush();
    expect(chainData(rig.chain)).toEqual(['a']);
  });

  it('mines nothing when it is off', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    await rig.post('a');
    makeTie(rig);
    await rig.pass(60_000);
    expect(rig.hasher.headers).toEqual([]);
    expect(rig.miner.status).toMatchObject({ auto: false, active: false });
  });

  it('stops when it is paused', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    expect(rig.miner.status).toMatchObject({ auto: true, active: true });
    rig.miner.setPaused('test', true);
    await flush();
    expect(rig.miner.status).toMatchObject({ auto: true, active: false });
    expect(rig.hasher.isSearching).toBe(false);
  });

  it('mines empty blocks all the time with mine_empty_blocks = "always"', async () => {
    const rig = startMiner(new InlineHasher(), { emptyBlocks: 'always' });
    while (rig.chain.tip.height < 5) await flush();
    rig.miner.setPaused('test', true);
    await flush();
    const { height } = rig.chain.tip;
    await flush();
    expect(rig.chain.tip.height).toBe(height);
  });
});

describe('entries submitted to other nodes', () => {
  const fromPeer = async (rig: Rig<Hasher>, ...data: string[]): Promise<void> => {
    const accepted = rig.mempool.acceptFromPeer(data.map(entry), 'node-2');
    await rig.pass(0);
    await accepted;
  };

  it.each([
    [0, 300],
    [0.75, 750],
  ])('are mined only after a random wait (random number %s: after %s ms)', async (random, delayMs) => {
    const rig = startMiner(new InlineHasher(), { random });
    await fromPeer(rig, 'theirs');
    await rig.pass(delayMs - 1);
    expect(chainData(rig.chain)).toEqual([]);
    await rig.pass(1);
    expect(chainData(rig.chain)).toEqual(['theirs']);
  });

  it('are mined immediately together with local entries', async () => {
    const rig = startMiner(new InlineHasher());
    await fromPeer(rig, 'theirs');
    await rig.post('ours');
    expect(chainData(rig.chain)).toEqual(['theirs', 'ours']);
  });

  it('are left to those nodes if they mine them in time', async () => {
    const rig = startMiner(new InlineHasher());
    const theirs = entry('theirs');
    const accepted = rig.mempool.acceptFromPeer([theirs], 'node-2');
    await rig.pass(0);
    await accepted;
    await rig.pass(200);
    accept(rig.chain, mineOn(rig.chain.tip, [theirs]));
    await rig.pass(5_000);
    expect(rig.chain.tip.height).toBe(1);
    expect(await rig.metric('blocks_mined_total')).toBe('0');
  });

  it('get a new wait after each new tip', async () => {
    const rig = startMiner(new InlineHasher(), { random: 0.5 });
    await fromPeer(rig, 'theirs');
    await rig.pass(500);
    accept(rig.chain, mineOn(rig.chain.tip, []));
    await rig.pass(599);
    expect(chainData(rig.chain)).toEqual([]);
    await rig.pass(1);
    expect(chainData(rig.chain)).toEqual(['theirs']);
  });
});

describe('mining on request', () => {
  it("mines exactly the requested number of blocks, including the mempool's entries", async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    await rig.post('a', 'b');
    const mined = await rig.miner.mine(3);
    expect(mined.map(({ height }) => height)).toEqual([1, 2, 3]);
    expect(mined.at(-1)).toBe(rig.chain.tip);
    expect(activeBlocks(rig.chain, 1, 3).map(({ transactions }) => transactions.length)).toEqual([3, 1, 1]);
    await flush();
    expect(rig.chain.tip.height).toBe(3);
  });

  it('syncs each block that it finds to disk, because no other node may have it', async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    const syncs = watchSyncs(rig.database, 'blocks');
    await rig.miner.mine(2);
    expect(syncs()).toEqual([true, true]);
  });

  it('serves several requests round-robin, block by block', async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    const [first, second, third] = await Promise.all([rig.miner.mine(2), rig.miner.mine(1), rig.miner.mine(2)]);
    expect([first, second, third].map((nodes) => nodes.map(({ height }) => height))).toEqual([[1, 4], [2], [3, 5]]);
  });

  it('uses the block of an already running search for the request', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    const mined = rig.miner.mine(1);
    await rig.hasher.find();
    expect(await mined).toEqual([rig.chain.tip]);
    expect(rig.hasher.isSearching).toBe(false);
    expect(rig.hasher.headers.length).toBe(1);
  });

  it('starts over on the new tip if another miner was faster', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const mined = rig.miner.mine(1);
    await flush();
    accept(rig.chain, mineOn(rig.chain.genesis));
    await flush();
    await rig.hasher.find();
    expect((await mined).map(({ height }) => height)).toEqual([2]);
  });

  it.each([0, -1, 1.5, Number.NaN])('refuses to mine %s blocks', async (blocks) => {
    await expect(startMiner(new InlineHasher()).miner.mine(blocks)).rejects.toThrow(RangeError);
  });
});

describe('ties', () => {
  it.each([
    [0, 2000],
    [0.5, 4000],
  ])('ends a tie with one empty block (random number %s: after %s ms)', async (random, delayMs) => {
    const rig = startMiner(new InlineHasher(), { random });
    const [active] = makeTie(rig);
    await rig.pass(delayMs - 1);
    expect(rig.chain.tip.hash).toBe(active.hash);
    await rig.pass(1);
    expect(rig.chain.tip.parent!.hash).toBe(active.hash);
    await rig.pass(60_000);
    expect(rig.chain.tip.height).toBe(2);
  });

  it('mines nothing if the tie ends during the wait', async () => {
    const rig = startMiner(new HeldHasher());
    const [active] = makeTie(rig);
    await rig.pass(3999);
    accept(rig.chain, mineOn(active));
    await rig.pass(60_000);
    expect(rig.hasher.headers).toEqual([]);
  });

  it('cancels its search if another miner ends the tie', async () => {
    const rig = startMiner(new HeldHasher());
    const [, other] = makeTie(rig);
    await rig.pass(4000);
    expect(rig.hasher.isSearching).toBe(true);
    accept(rig.chain, mineOn(other));
    await rig.pass(60_000);
    expect(rig.hasher.isSearching).toBe(false);
    expect(rig.hasher.headers.length).toBe(1);
  });

  it('restarts the wait if one tie follows another', async () => {
    const rig = startMiner(new HeldHasher());
    const [active, other] = makeTie(rig);
    await rig.pass(3000);
    for (const parent of [active, other]) accept(rig.chain, mineOn(parent));
    await rig.pass(3999);
    expect(rig.hasher.headers).toEqual([]);
    await rig.pass(1);
    expect(rig.hasher.headers.length).toBe(1);
  });

  it('mines immediately if there are entries', async () => {
    const rig = startMiner(new InlineHasher());
    makeTie(rig);
    await rig.post('a');
    expect(rig.chain.tip.height).toBe(2);
    expect(chainData(rig.chain)).toEqual(['a']);
  });

  it.each([{ emptyBlocks: 'never' as const }, { auto: false }])('stays tied with %j', async (options) => {
    const rig = startMiner(new InlineHasher(), options);
    const [active] = makeTie(rig);
    await rig.pass(60_000);
    expect(rig.chain.tip.hash).toBe(active.hash);
  });
});

describe('a search', () => {
  it('restarts on a new tip', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    const other = mineOn(rig.chain.genesis);
    accept(rig.chain, other);
    await flush();
    expect(rig.hasher.headers.map(({ previousHash }) => previousHash)).toEqual([rig.chain.genesis.hash, other.hash]);
    expect(await rig.metric('searches_total', '{result="stale"}')).toBe('1');
    await rig.hasher.find();
    expect(rig.chain.tip.height).toBe(2);
    expect(chainData(rig.chain)).toEqual(['a']);
  });

  it('picks up new transactions at most every 250 ms', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    await rig.pass(100);
    await rig.post('b');
    await rig.pass(50);
    await rig.post('c');
    await rig.pass(99);
    expect(rig.hasher.headers.length).toBe(1);
    await rig.pass(1);
    expect(rig.hasher.headers.length).toBe(2);
    await rig.pass(10_000);
    expect(rig.hasher.headers.length).toBe(2);
    await rig.hasher.find();
    expect(chainData(rig.chain)).toEqual(['a', 'b', 'c']);
    expect(rig.chain.tip.height).toBe(1);
    expect(await rig.metric('searches_total', '{result="refreshed"}')).toBe('1');
  });

  it('picks up a new transaction immediately after running for a long time', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    await rig.pass(10_000);
    await rig.post('b');
    await rig.pass(0);
    expect(rig.hasher.headers.length).toBe(2);
  });

  it('continues if the new entries do not fit into the block', async () => {
    const rig = startMiner(new HeldHasher(), {
      params: createParams({ network: 'test', difficulty: 0, maxBlockBytes: 32_768 }),
    });
    await rig.post('x'.repeat(16_000), 'y'.repeat(16_000));
    await rig.post('z'.repeat(1000));
    await rig.pass(10_000);
    expect(rig.hasher.headers.length).toBe(1);
  });

  it('continues with another header when its nonces are exhausted', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    rig.hasher.end({ kind: 'exhausted' });
    await flush();
    const [first, second] = rig.hasher.headers;
    expect(second!.merkleRoot).not.toBe(first!.merkleRoot);
    await rig.hasher.find();
    expect(chainData(rig.chain)).toEqual(['a']);
    expect(await rig.metric('searches_total', '{result="exhausted"}')).toBe('1');
  });

  it('starts with the remaining entries once the mempool has reconciled a big block', async () => {
    const rig = startMiner(new HeldHasher());
    rig.miner.setPaused('test', true);
    const data = Array.from({ length: 5_400 }, (_, index) => `${index}`);
    for (let at = 0; at < data.length; at += 900) await rig.post(...data.slice(at, at + 900));
    accept(rig.chain, mineOn(rig.chain.tip, rig.mempool.list(0, 5_350)));
    expect(rig.mempool.isReconciling).toBe(true);
    rig.miner.setPaused('test', false);
    await rig.pass(1_000);
    expect([rig.mempool.isReconciling, rig.mempool.size, rig.hasher.headers.length]).toEqual([false, 50, 1]);
  });

  it('does not start while mining is paused for any reason', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    rig.miner.setPaused('sync', true);
    rig.miner.setPaused('other', true);
    await flush();
    expect(rig.hasher.isSearching).toBe(false);
    const mined = rig.miner.mine(1);
    rig.miner.setPaused('other', false);
    makeTie(rig);
    await rig.pass(60_000);
    expect(rig.hasher.headers.length).toBe(1);
    rig.miner.setPaused('sync', false);
    await flush();
    await rig.hasher.find();
    expect((await mined).map(({ height }) => height)).toEqual([2]);
  });
});

describe('faults', () => {
  const errors = (rig: Rig<Hasher>) => rig.logged.filter(({ level }) => level === 50);
  const DELAYS_MS = [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000];

  it('resumes once blocks can be stored again', async () => {
    const rig = startMiner(new InlineHasher());
    rig.miner.setPaused('test', true);
    await rig.post('a');
    rig.database.pragma('query_only = 1');
    rig.miner.setPaused('test', false);
    await rig.pass(999);
    expect(errors(rig)).toEqual([
      expect.objectContaining({ msg: 'Mining failed; next attempt in 1 s', retryMs: 1000 }),
    ]);
    rig.database.pragma('query_only = 0');
    await rig.pass(1);
    expect(chainData(rig.chain)).toEqual(['a']);
    expect(await rig.metric('blocks_lost_total', '{reason="fault"}')).toBe('1');
  });

  it('keeps a block that was found while another program locked the database, and stores it afterwards', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const { chain } = rig;
    const accepting = vi.spyOn(chain, 'accept');
    const locked = (): never => {
      throw new DatabaseBusyError('node.db');
    };
    accepting.mockImplementationOnce(locked).mockImplementationOnce(locked);
    const ends: string[] = [];
    rig.miner.events.on('found', () => ends.push('found'));
    rig.miner.events.on('cancelled', ({ end }) => ends.push(end));
    const refused = rig.miner.mine(1).catch((error: Error) => error.message);
    await flush();
    await rig.hasher.find();
    expect(await refused).toContain('another program holds a lock');
    rig.miner.setPaused('sync', true);
    await rig.pass(1_000);
    expect([chain.tip.height, ends]).toEqual([0, []]);
    await rig.pass(1_000);
    expect([chain.tip.height, ends]).toEqual([1, ['found']]);
    expect(accepting.mock.calls.map(([block]) => block.hash)).toEqual(Array(3).fill(chain.tip.hash));
    expect(rig.hasher.headers).toHaveLength(1);
    expect(await rig.metric('blocks_lost_total', '{reason="fault"}')).toBe('0');
  });

  it('counts a kept block as mined if peers send it back', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const sealed: VerifiedBlock[] = [];
    const found: string[] = [];
    rig.miner.events.on('sealed', (block) => sealed.push(block));
    rig.miner.events.on('found', ({ node }) => found.push(node.hash));
    vi.spyOn(rig.chain, 'accept').mockImplementationOnce(() => {
      throw new DatabaseBusyError('node.db');
    });
    const refused = rig.miner.mine(1).catch((error: Error) => error.message);
    await flush();
    await rig.hasher.find();
    expect(await refused).toContain('another program holds a lock');
    expect([sealed.length, rig.chain.tip.height]).toEqual([1, 0]);
    accept(rig.chain, sealed[0]!);
    await rig.pass(1_000);
    expect(found).toEqual([sealed[0]!.hash]);
    expect(await rig.metric('blocks_mined_total')).toBe('1');
    expect(await rig.metric('blocks_lost_total', '{reason="stale"}')).toBe('0');
  });

  it('sends one block that it cannot store, and later ones only once they are stored', async () => {
    const rig = startMiner(new InlineHasher());
    const sent: string[] = [];
    rig.miner.events.on('sealed', ({ hash }) => sent.push(hash));
    const accepting = vi.spyOn(rig.chain, 'accept').mockImplementation(() => {
      throw new Error('disk I/O error');
    });
    await rig.post('a');
    for (let attempt = 0; attempt < 5; attempt++) {
      await rig.pass(30_000);
      await flush();
    }
    expect(errors(rig).length).toBeGreaterThan(3);
    expect(sent).toHaveLength(1);
    accepting.mockRestore();
    await rig.pass(30_000);
    await flush();
    await rig.post('b');
    await flush();
    expect(chainData(rig.chain)).toEqual(['a', 'b']);
    expect(sent).toHaveLength(2);
  });

  it('records the time at which it found a block, before any peer has it', async () => {
    const clock = new VirtualClock();
    const rig = startMiner(new HeldHasher(), { auto: false, clock });
    const accepting = vi.spyOn(rig.chain, 'accept');
    let foundMs = 0;
    rig.miner.events.on('sealed', () => {
      foundMs = clock.nowMs();
      void rig.pass(40);
    });
    const mined = rig.miner.mine(1);
    await flush();
    await rig.hasher.find();
    await mined;
    expect(clock.nowMs()).toBeGreaterThan(foundMs);
    expect(accepting.mock.calls[0]![1]).toEqual({ receivedMs: [foundMs] });
  });

  it('stores an already sent block as a side block if a competing block arrives first', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const ends: string[] = [];
    let sent: string | undefined;
    rig.miner.events.on('cancelled', ({ end }) => ends.push(end));
    rig.miner.events.on('sealed', ({ hash }) => {
      sent = hash;
      accept(rig.chain, mineOn(rig.chain.genesis));
    });
    const mined = rig.miner.mine(1);
    await flush();
    await rig.hasher.find();
    expect(ends).toEqual(['stale']);
    expect(rig.chain.competingTips().map(({ hash }) => hash)).toEqual([sent]);
    expect(await rig.metric('blocks_lost_total', '{reason="stale"}')).toBe('1');
    await rig.hasher.find();
    expect((await mined).map(({ height }) => height)).toEqual([2]);
  });

  it('does not send a block that all nodes would reject', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    accept(rig.chain, mineOn(rig.chain.genesis));
    let sent = 0;
    rig.miner.events.on('sealed', () => (sent += 1));
    vi.spyOn(rig.chain.validator, 'validateOnTip').mockImplementationOnce(() => {
      throw new RuleError('time-too-new', 'it lies too far in the future');
    });
    const refused = rig.miner.mine(1).catch((error: Error) => error.message);
    await flush();
    await rig.hasher.find();
    expect(await refused).toContain('future');
    expect([sent, rig.chain.tip.height]).toEqual([0, 1]);
    expect(await rig.metric('blocks_lost_total', '{reason="refused"}')).toBe('1');
  });

  it('stores nothing after it has stopped, even a block that peers already have', async () => {
    const rig = startMiner(new HeldHasher());
    const ends: string[] = [];
    rig.miner.events.on('cancelled', ({ end }) => ends.push(end));
    rig.miner.events.on('sealed', () => void rig.miner.stop());
    await rig.post('a');
    await rig.hasher.find();
    expect([rig.chain.tip.height, ends]).toEqual([0, ['halted']]);
  });

  it('drops a kept block if a competing block arrives or the node stops', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const ends: string[] = [];
    rig.miner.events.on('cancelled', ({ end }) => ends.push(end));
    const lose = async (): Promise<void> => {
      vi.spyOn(rig.chain, 'accept').mockImplementationOnce(() => {
        throw new DatabaseBusyError('node.db');
      });
      const refused = rig.miner.mine(1).catch((error: Error) => error.message);
      await flush();
      await rig.hasher.find();
      expect(await refused).toContain('another program holds a lock');
    };
    await lose();
    accept(rig.chain, mineOn(rig.chain.genesis));
    await rig.pass(1_000);
    expect([rig.chain.tip.height, ends]).toEqual([1, ['stale']]);
    expect(await rig.metric('blocks_lost_total', '{reason="stale"}')).toBe('1');
    await lose();
    await rig.miner.stop();
    expect([rig.chain.tip.height, ends]).toEqual([1, ['stale', 'halted']]);
  });

  it('rejects the request if its block cannot be stored', async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    rig.database.pragma('query_only = 1');
    await expect(rig.miner.mine(1)).rejects.toThrow('readonly');
  });

  it('logs a block of its own that breaks a rule, and does not spin', async () => {
    const rig = startMiner(new HeldHasher(), { params: createParams({ network: 'test', difficulty: 8 }) });
    await rig.post('a');
    for (const [index, retryMs] of DELAYS_MS.entries()) {
      rig.hasher.end({ kind: 'found', nonce: 0 });
      await rig.pass(retryMs - 1);
      expect(errors(rig).length).toBe(index + 1);
      expect(errors(rig).at(-1)).toMatchObject({ msg: expect.stringContaining('This is a bug'), retryMs });
      expect(rig.hasher.isSearching).toBe(false);
      await rig.pass(1);
      expect(rig.hasher.isSearching).toBe(true);
    }
    expect(await rig.metric('blocks_lost_total', '{reason="refused"}')).toBe(String(DELAYS_MS.length));
  });

  it('resets the retry delay after a block is mined', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    for (const retryMs of [1000, 2000]) {
      rig.hasher.fail(new Error('every mining thread has crashed'));
      await rig.pass(retryMs);
    }
    await rig.hasher.find();
    await rig.post('b');
    rig.hasher.fail(new Error('every mining thread has crashed'));
    await rig.pass(0);
    expect(errors(rig).map(({ retryMs }) => retryMs)).toEqual([1000, 2000, 1000]);
  });

  it('skips the retry delay if a block is requested', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    rig.hasher.fail(new Error('every mining thread has crashed'));
    await rig.pass(0);
    const mined = rig.miner.mine(1);
    await rig.pass(0);
    await rig.hasher.find();
    expect((await mined).length).toBe(1);
  });
});

describe('shutdown', () => {
  it('cancels the search and rejects both waiting and later requests', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false });
    const waiting = [rig.miner.mine(1), rig.miner.mine(2)].map((mined) =>
      expect(mined).rejects.toThrow(MinerStoppedError),
    );
    await rig.pass(0);
    await rig.miner.stop();
    await Promise.all(waiting);
    expect(rig.hasher.isStopped).toBe(true);
    expect(rig.hasher.isSearching).toBe(false);
    await expect(rig.miner.mine(1)).rejects.toThrow(MinerStoppedError);
  });

  it('mines nothing afterwards', async () => {
    const rig = startMiner(new InlineHasher());
    makeTie(rig);
    await rig.miner.stop();
    await rig.post('a');
    await rig.pass(60_000);
    expect(rig.chain.tip.height).toBe(1);
  });
});

describe('events', () => {
  type Received = readonly [name: keyof MinerEventMap, ...facts: unknown[]];

  function listen({ miner }: Rig<Hasher>): Received[] {
    const received: Received[] = [];
    miner.events.on('started', ({ parent, entries, reason }) =>
      received.push(['started', parent.height, entries, reason]),
    );
    miner.events.on('found', ({ node, entries }) => received.push(['found', node.height, entries]));
    miner.events.on('cancelled', ({ parent, entries, end }) =>
      received.push(['cancelled', parent.height, entries, end]),
    );
    return received;
  }

  it('report each search and the block that it found', async () => {
    const rig = startMiner(new InlineHasher());
    const received = listen(rig);
    await rig.post('a', 'b');
    await rig.miner.mine(1);
    await flush();
    expect(received).toEqual([
      ['started', 0, 2, 'own-entries'],
      ['found', 1, 2],
      ['started', 1, 0, 'request'],
      ['found', 2, 0],
    ]);
  });

  it("report the block only once it is the tip, after the chain's events", async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    const received: string[] = [];
    rig.miner.events.on('found', ({ node }) => received.push(`found ${node === rig.chain.tip}`));
    rig.chain.events.on('block', () => received.push('block'));
    await rig.miner.mine(1);
    expect(received).toEqual(['block', 'found true']);
  });

  it('report why a search ended without a block', async () => {
    const rig = startMiner(new HeldHasher());
    const received = listen(rig);
    await rig.post('a');
    rig.hasher.end({ kind: 'exhausted' });
    await flush();
    accept(rig.chain, mineOn(rig.chain.genesis));
    await flush();
    await rig.pass(300);
    await rig.post('b');
    await rig.pass(0);
    rig.hasher.fail(new Error('every mining thread has crashed'));
    await rig.pass(1000);
    rig.miner.setPaused('test', true);
    await flush();
    expect(received).toEqual([
      ...[
        ['started', 0, 1, 'own-entries'],
        ['cancelled', 0, 1, 'exhausted'],
      ],
      ...[
        ['started', 0, 1, 'own-entries'],
        ['cancelled', 0, 1, 'stale'],
      ],
      ...[
        ['started', 1, 1, 'own-entries'],
        ['cancelled', 1, 1, 'refreshed'],
      ],
      ...[
        ['started', 1, 2, 'own-entries'],
        ['cancelled', 1, 2, 'failed'],
      ],
      ...[
        ['started', 1, 2, 'own-entries'],
        ['cancelled', 1, 2, 'halted'],
      ],
    ]);
    expect(await rig.metric('searches_total', '{result="failed"}')).toBe('1');
  });

  it('report a block that was lost because the tip had just changed or the chain rejected it', async () => {
    const params = createParams({ network: 'test', difficulty: 3 });
    const rig = startMiner(new HeldHasher(), { params });
    const received = listen(rig);
    await rig.post('a');
    // Another block arrives just as the nonce is found, before the miner handles the nonce.
    rig.hasher.end({ kind: 'found', nonce: 0 });
    accept(rig.chain, mineOn(rig.chain.tip, [], { params }));
    await flush();
    rig.hasher.end({ kind: 'found', nonce: 0 });
    await flush();
    expect(received).toEqual([
      ['started', 0, 1, 'own-entries'],
      ['cancelled', 0, 1, 'stale'],
      ['started', 1, 1, 'own-entries'],
      ['cancelled', 1, 1, 'failed'],
    ]);
    expect(await rig.metric('blocks_lost_total', '{reason="stale"}')).toBe('1');
    expect(await rig.metric('blocks_lost_total', '{reason="refused"}')).toBe('1');
  });

  it('continue after a listener throws, and report its error as a fault', async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    const faults: string[] = [];
    rig.faults.on(({ message }) => faults.push(message));
    for (const name of ['started', 'found'] as const) {
      rig.miner.events.on(name, () => {
        throw new Error(`broken listener of ${name}`);
      });
    }
    await rig.miner.mine(1);
    await flush();
    expect(rig.chain.tip.height).toBe(1);
    expect(faults).toEqual(['broken listener of started', 'broken listener of found']);
  });

  it("allow a listener to change the miner's state", async () => {
    const rig = startMiner(new HeldHasher());
    const received = listen(rig);
    rig.miner.events.once('started', () => rig.miner.setPaused('test', true));
    await rig.post('a');
    await flush();
    expect(rig.hasher.isSearching).toBe(false);
    expect(received).toEqual([
      ['started', 0, 1, 'own-entries'],
      ['cancelled', 0, 1, 'halted'],
    ]);
  });
});

describe('metrics', () => {
  it('count blocks, searches and hashes', async () => {
    const rig = startMiner(new InlineHasher(), { auto: false });
    await rig.miner.mine(3);
    expect(await rig.metric('blocks_mined_total')).toBe('3');
    expect(await rig.metric('searches_total', '{result="found"}')).toBe('3');
    expect(await rig.metric('hashes_total')).toBe(String(rig.hasher.hashesDone));
    expect(await rig.metric('active')).toBe('0');
    expect(await rig.metric('hashes_per_second')).toBe('0');
  });

  it('show the actual hash rate under a limit, including the waits', async () => {
    const clock = new VirtualClock();
    const params = createParams({ network: 'test', difficulty: 16 });
    const rig = startMiner(new InlineHasher({ clock }), { clock, params });
    rig.miner.limitHashRate(1000);
    await rig.post('a');
    await rig.pass(5000);
    expect(await rig.metric('max_hashes_per_second')).toBe('1000');
    expect(rig.miner.status).toMatchObject({ active: true, maxHashRate: 1000 });
    expect(Math.abs(rig.miner.status.hashRate - 1000)).toBeLessThan(50);
    expect(rig.hasher.hashesDone).toBeLessThanOrEqual(5_100);
    rig.miner.limitHashRate(100);
    await rig.pass(20_000);
    expect(Math.abs(rig.miner.status.hashRate - 100)).toBeLessThan(10);
    rig.miner.limitHashRate(7281.160699999999);
    expect(rig.logged.at(-1)).toMatchObject({ msg: 'Hash rate limited to 7282 per second' });
    expect(() => rig.miner.limitHashRate(-0.5)).toThrow('must be a number from 0');
  });

  it('show the hash rate of a running search', async () => {
    const rig = startMiner(new HeldHasher());
    await rig.post('a');
    rig.hasher.hashesDone = 5000;
    await rig.pass(2000);
    expect(await rig.metric('hashes_per_second')).toBe('2500');
    expect(await rig.metric('active')).toBe('1');
    expect(rig.miner.status.hashRate).toBe(2500);
  });
});

describe('with coins', () => {
  const keyOf = (name: string): Buffer => walletOf(name).key;
  const balanceOf = ({ chain }: TestChain, name: string): number | undefined =>
    chain.ledger?.at(chain.tip).balanceOf(keyOf(name));

  it("mines a pending payment, and pays the reward and the fee to the node's wallet", async () => {
    const rig = startMiner(new HeldHasher(), { params: coinParams });
    const posted = rig.mempool.postPayment(paymentOf(['alice', 'shop', 500, 7], earn(rig.chain, 'alice', 3)));
    await rig.pass(0);
    await posted;
    await rig.hasher.find();
    await rig.pass(0);
    expect([balanceOf(rig, 'node-1'), balanceOf(rig, 'shop'), rig.hasher.isSearching]).toEqual([5_007, 500, false]);
  });

  it('stops when the only pending payment has lost', async () => {
    const rig = startMiner(new HeldHasher(), { params: coinParams });
    const rewards = earn(rig.chain, 'alice', 3);
    void rig.mempool.postPayment(paymentOf(['alice', 'shop', 500], rewards));
    await rig.pass(0);
    accept(rig.chain, mineOn(rig.chain.tip, [paymentOf(['alice', 'eve', 500], rewards)]));
    await rig.pass(60_000);
    expect([rig.hasher.headers.length, rig.hasher.isSearching]).toEqual([1, false]);
  });

  it('pays each caller exactly its blocks, although a search for the node was running', async () => {
    const rig = startMiner(new HeldHasher(), { params: coinParams, emptyBlocks: 'always' });
    await rig.pass(0);
    const calls = [rig.miner.mine(2, undefined, [], keyOf('alice')), rig.miner.mine(1, undefined, [], keyOf('bob'))];
    for (let found = 0; found < 4; found++) {
      await vi.waitUntil(() => rig.pass(0).then(() => rig.hasher.isSearching), { interval: 1 });
      await rig.hasher.find();
    }
    const heights = (await Promise.all(calls)).map((nodes) => nodes.map(({ height }) => height));
    expect(heights).toEqual([[1, 3], [2]]);
    expect(['alice', 'bob', 'node-1'].map((name) => balanceOf(rig, name))).toEqual([10_000, 5_000, 5_000]);
  });

  it('stops paying a caller that has gone', async () => {
    const rig = startMiner(new HeldHasher(), { params: coinParams, emptyBlocks: 'always' });
    const caller = new AbortController();
    const call = rig.miner.mine(5, caller.signal, [], keyOf('alice'));
    const searching = () => vi.waitUntil(() => rig.pass(0).then(() => rig.hasher.isSearching), { interval: 1 });
    await searching();
    caller.abort();
    expect(await call).toEqual([]);
    await searching();
    await rig.hasher.find();
    expect(['alice', 'node-1'].map((name) => balanceOf(rig, name))).toEqual([0, 5_000]);
  });
});

describe("a rule of the node's own", () => {
  const noSpam: OwnRule = {
    fromHeight: 1,
    reasonToRefuse: (transaction) => (transaction.kind === 'data' && transaction.data === 'spam' ? 'spam' : undefined),
  };

  function useRules({ chain }: TestChain, ...rules: OwnRule[]): void {
    chain.branches.useOwnRules(rules);
  }

  /** The number of transactions besides the coinbase in each block after `height`. */
  function sizesAfter({ chain }: TestChain, height: number): number[] {
    const hashes = Array.from({ length: chain.tip.height - height }, (_, n) => chain.nodeAt(height + 1 + n)!.hash);
    return hashes.map((hash) => storedBlock(chain, hash).transactions.length - 1);
  }

  it('a limit counts payments and entries together, and the backlog drains in order', async () => {
    const rig = startMiner(new InlineHasher(), { params: coinParams, auto: false });
    const parent = paymentOf(['alice', 'bob', 500], earn(rig.chain, 'alice', 3));
    const child = paymentOf(['bob', 'carol', 400, 100], outputsFor('bob', parent));
    const grandchild = paymentOf(['carol', 'dave', 100, 300], outputsFor('carol', child));
    for (const payment of [parent, child, grandchild]) void rig.mempool.postPayment(payment);
    await rig.post('a', 'b');
    useRules(rig, { fromHeight: 4, maxTransactions: 2 });
    rig.miner.setSettings({ autoMine: true, mineEmptyBlocks: 'on_tie' });
    await rig.pass(60_000);
    expect([sizesAfter(rig, 3), rig.mempool.size]).toEqual([[2, 2, 1], 0]);
  });

  it('a block that was found just before the rule changed is neither announced nor stored', async () => {
    const rig = startMiner(new HeldHasher());
    const sealed = vi.fn<(block: VerifiedBlock) => void>();
    rig.miner.events.on('sealed', sealed);
    await rig.post('a', 'b');
    // At difficulty 0, the first nonce will do.
    rig.hasher.end({ kind: 'found', nonce: 0 });
    useRules(rig, { fromHeight: 1, maxTransactions: 1 });
    await flush();
    expect([sealed.mock.calls, rig.chain.tip.height]).toEqual([[], 0]);
    await rig.hasher.find();
    expect(chainData(rig.chain)).toEqual(['a']);
  });

  it('waits quietly for a block that must be large, and starts by itself', async () => {
    const rig = startMiner(new HeldHasher(), { auto: false, emptyBlocks: 'always' });
    useRules(rig, { fromHeight: 1, toHeight: 1, minTransactions: 3 });
    rig.miner.setSettings({ autoMine: true, mineEmptyBlocks: 'always' });
    await rig.post('a', 'b');
    await expect(rig.miner.mine(1)).rejects.toMatchObject({ height: 1, missing: 1 });
    const select = vi.spyOn(rig.mempool, 'select');
    await flush();
    await rig.pass(60_000);
    expect([select.mock.calls, rig.hasher.headers, rig.logged]).toEqual([[], [], []]);
    await rig.post('c');
    await rig.hasher.find();
    await rig.hasher.find();
    expect(sizesAfter(rig, 0)).toEqual([3, 0]);
  });

  it('does not count payments that the miner leaves out', async () => {
    const rig = startMiner(new InlineHasher(), { params: coinParams });
    const payment = paymentOf(['alice', 'bob', 500], earn(rig.chain, 'alice', 3));
    useRules(rig, { fromHeight: 4, toHeight: 4, minTransactions: 2 });
    rig.miner.limitPayments(0);
    void rig.mempool.postPayment(payment);
    await rig.post('a');
    await expect(rig.miner.mine(1)).rejects.toMatchObject({ missing: 1 });
    rig.miner.limitPayments(Infinity);
    await flush();
    expect(sizesAfter(rig, 3)).toEqual([2]);
  });

  it('skips a refused entry, rests, and mines the entry once the rule has ended', async () => {
    const rig = startMiner(new InlineHasher());
    useRules(rig, noSpam);
    await rig.post('spam', 'ham');
    await rig.pass(60_000);
    expect([chainData(rig.chain), rig.chain.tip.height]).toEqual([['ham'], 1]);
    useRules(rig);
    await flush();
    expect(chainData(rig.chain)).toEqual(['ham', 'spam']);
  });

  it('ends a tie although a refused entry is pending', async () => {
    const rig = startMiner(new InlineHasher());
    useRules(rig, noSpam);
    await rig.post('spam');
    makeTie(rig);
    await rig.pass(60_000);
    expect(sizesAfter(rig, 0)).toEqual([0, 0]);
  });

  it('skips the descendants of a refused payment', async () => {
    const rig = startMiner(new InlineHasher(), { params: coinParams });
    const rewards = earn(rig.chain, 'alice', 4);
    const refused = paymentOf(['alice', 'eve', 500], rewards);
    const child = paymentOf(['eve', 'carol', 400], outputsFor('eve', refused));
    const grandchild = paymentOf(['carol', 'dave', 100], outputsFor('carol', child));
    const other = paymentOf(['alice', 'bob', 500], rewards.slice(1));
    useRules(rig, { fromHeight: 1, reasonToRefuse: ({ id }) => (id === refused.id ? 'it pays eve' : undefined) });
    for (const payment of [refused, child, grandchild, other]) void rig.mempool.postPayment(payment);
    await rig.pass(60_000);
    expect([sizesAfter(rig, 4), rig.mempool.ids()]).toEqual([[1], [refused.id, child.id, grandchild.id]]);
  });
});
