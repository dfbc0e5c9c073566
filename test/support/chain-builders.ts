import { pino } from 'pino';
import { Registry } from 'prom-client';
import { ChainMetrics } from '../../src/node/core/chain/reports/chain.metrics.js';
import type { AcceptOutcome } from '../../src/node/core/chain/chain.events.js';
import { ChainService, type BatchResult } from '../../src/node/core/chain/chain.service.js';
import type { TreeSizes } from '../../src/node/core/chain/tree/tree-sizes.js';
import { loadChain } from '../../src/node/core/chain/loading/load-chain.js';
import { openLedger } from '../../src/node/core/coins/ledger.js';
import type { Clock } from '../../src/node/base/common/time/clock.js';
import { Faults } from '../../src/node/base/common/faults.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM, REGISTRY } from '../../src/node/base/common/injection-keys.js';
import type { Random } from '../../src/node/base/common/random.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { createBlock, decodeBlock, type Block } from '../../src/consensus/block.js';
import { linkHeader, type BlockNode } from '../../src/consensus/block-tree.js';
import type { Hash } from '../../src/consensus/codec.js';
import { computeMerkleRoot } from '../../src/consensus/merkle.js';
import { BLOCK_VERSION, createParams, type ConsensusParams } from '../../src/consensus/params.js';
import { RuleError } from '../../src/consensus/rule-error.js';
import type { VerifiedBlock } from '../../src/consensus/verify-block.js';
import { nextBits } from '../../src/consensus/retarget.js';
import { isHashBelowTarget } from '../../src/consensus/target.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { createDataTransaction, type DataTransaction } from '../../src/consensus/data-transaction.js';
import { isEntry, type Transaction } from '../../src/consensus/transaction.js';
import { MempoolModule } from '../../src/node/core/mempool/mempool.module.js';
import { MempoolService } from '../../src/node/core/mempool/mempool.service.js';
import { PoolStorage } from '../../src/node/core/mempool/store/pool-storage.js';
import type { MempoolLimits } from '../../src/node/core/mempool/intake/capacity.js';
import { openDatabase, type Database } from '../../src/node/base/storage/database.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';
import { Wiring } from './wiring.js';

export const silentLog = pino({ level: 'silent' });

/** A network in which nearly every nonce satisfies the proof of work. */
export const easyParams = createParams({ network: 'test', difficulty: 0 });

let counter = 0n;

/** Returns bytes that are unique within a run and identical across runs. */
function countedBytes(length: number): Buffer {
  const bytes = Buffer.alloc(length);
  bytes.writeBigUInt64LE(++counter, 0);
  return bytes;
}

/** Creates an entry with this text. Every call returns a distinct entry, even for the same text. */
export function entry(data: string): DataTransaction {
  return createDataTransaction(data, 1_780_000_000_000, countedBytes);
}

export interface BlockOptions {
  /** Header time, in seconds; by default one second after the parent. */
  readonly time?: number;
  readonly bits?: number;
  /** The height in the coinbase. Defaults to the block's real height. */
  readonly coinbaseHeight?: number;
  readonly params?: ConsensusParams;
}

/**
 * Mines a block on `parent` with a coinbase and these entries. Strings are converted to new entries. Every call returns
 * a distinct block.
 */
export function mineOn(
  parent: BlockNode,
  entries: readonly (string | Transaction)[] = [],
  options: BlockOptions = {},
): Block {
  const coinbase = createCoinbase(options.coinbaseHeight ?? parent.height + 1, ++counter, 'miner');
  const transactions = [coinbase, ...entries.map((item) => (typeof item === 'string' ? entry(item) : item))];
  return mineTransactions(parent, transactions, options);
}

/** Mines a block on `parent` with exactly these transactions. */
export function mineTransactions(parent: BlockNode, transactions: Transaction[], options: BlockOptions = {}): Block {
  const bits = options.bits ?? nextBits(parent, options.params ?? easyParams);
  const header = {
    version: BLOCK_VERSION,
    previousHash: parent.hash,
    merkleRoot: computeMerkleRoot(transactions.map(({ id }) => id)).root,
    time: options.time ?? parent.time + 1,
    bits,
  };
  for (let nonce = 0; ; nonce++) {
    const block = createBlock({ ...header, nonce }, transactions);
    if (isHashBelowTarget(block.hash, bits)) return block;
  }
}

export function genesisNode(params = easyParams): BlockNode {
  return linkHeader(params.genesis.hash, params.genesis.header, undefined);
}

/** Returns the BlockNode for a block on `parent`, without adding it to a chain. */
export function nodeOf(block: Block, parent: BlockNode): BlockNode {
  return linkHeader(block.hash, block.header, parent);
}

/** Mines a chain of `count` blocks on `parent`. `entriesAt` returns the entries for the block with each index. */
export function mineChain(
  parent: BlockNode,
  count: number,
  entriesAt: (index: number) => readonly (string | Transaction)[] = () => [],
): { blocks: Block[]; nodes: BlockNode[] } {
  const blocks: Block[] = [];
  const nodes: BlockNode[] = [];
  for (let at = parent; blocks.length < count;) {
    const block = mineOn(at, entriesAt(blocks.length));
    at = nodeOf(block, at);
    blocks.push(block);
    nodes.push(at);
  }
  return { blocks, nodes };
}

export interface TestChainOptions {
  /** A directory, or ':memory:' (the default). */
  readonly dataDir?: string;
  readonly params?: ConsensusParams;
  /**
   * Defaults to a virtual clock set months after the genesis block, so that tens of thousands of blocks one second
   * apart are not in the future.
   */
  readonly clock?: Clock;
  readonly treeSizes?: TreeSizes;
  readonly limits?: MempoolLimits;
  /** Called before the mempool is created, so that listeners added here run before the mempool's. */
  readonly onChain?: (chain: ChainService) => void;
}

/** A node's chain and mempool, without Nest. */
export interface TestChain {
  readonly database: Database;
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly storage: PoolStorage;
  readonly faults: Faults;
  readonly registry: Registry;
  /** Shuts down cleanly. To simulate a crash, call `database.close()` instead. */
  close(): void;
}

export function openChain(options: TestChainOptions = {}): TestChain {
  const clock = options.clock ?? new VirtualClock();
  const registry = new Registry();
  const random: Random = { next: () => 0.5, bytes: countedBytes };
  const config = { mempool: options.limits ?? { maxTransactions: 2_000, maxBytes: 2_000_000 } } as NodeConfig;
  const database = openDatabase(options.dataDir ?? ':memory:', silentLog);
  try {
    const params = options.params ?? easyParams;
    const faults = new Faults(silentLog, registry);
    const stored = loadChain(database, params, clock.nowMs(), options.treeSizes);
    const ledger = openLedger(database, params.coins, stored.state);
    const chain = new ChainService(stored, ledger, params, clock, silentLog, faults, new ChainMetrics(registry, clock));
    options.onChain?.(chain);
    const providers = new Wiring(
      [MempoolModule],
      [
        [DATABASE, database],
        [NODE_CONFIG, config],
        [CLOCK, clock],
        [RANDOM, random],
        [LOGGER, silentLog],
        [REGISTRY, registry],
        [ChainService, chain],
        [Faults, faults],
      ],
    );
    const mempool = providers.get(MempoolService);
    const close = (): void => {
      chain.stop();
      database.close();
    };
    return { database, chain, mempool, storage: providers.get(PoolStorage), faults, registry, close };
  } catch (error) {
    database.close();
    throw error;
  }
}

/**
 * Accepts a block as if a peer had sent it, running the cheap header checks first.
 * @throws RuleError
 */
export function accept(chain: ChainService, block: Block): AcceptOutcome {
  return chain.validator.validateHeader(block.hash, block.header) ?? chain.accept(chain.validator.verify(block));
}

/** Verifies and accepts blocks, stopping at the first that breaks a rule. */
export function acceptBatch(chain: ChainService, blocks: readonly Block[]): BatchResult {
  const verified: VerifiedBlock[] = [];
  let broken: RuleError | undefined;
  for (const block of blocks) {
    try {
      verified.push(chain.validator.verify(block));
    } catch (error) {
      if (!(error instanceof RuleError)) throw error;
      broken = error;
      break;
    }
  }
  const result = chain.acceptBatch(verified);
  return broken === undefined || result.error !== undefined ? result : { ...result, error: broken };
}

/**
 * A stored block.
 * @throws BlockDamagedError
 */
export function storedBlock(chain: ChainService, hash: Hash): Block {
  return decodeBlock(chain.blocks.bytesOf(hash)!);
}

/** Blocks of the active chain, oldest first. */
export function activeBlocks(chain: ChainService, fromHeight = 0, limit = Number.POSITIVE_INFINITY): Block[] {
  const blocks: Block[] = [];
  for (let node; blocks.length < limit && (node = chain.nodeAt(fromHeight + blocks.length)) !== undefined;) {
    blocks.push(storedBlock(chain, node.hash));
  }
  return blocks;
}

/** The data strings of the active chain, oldest first. */
export function chainData(chain: ChainService): string[] {
  return activeBlocks(chain).flatMap(({ transactions }) =>
    transactions.flatMap((item) => (isEntry(item) ? [item.data] : [])),
  );
}
