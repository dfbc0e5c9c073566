import { linkHeader } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { CoinRules } from '../../../../consensus/coins/money.js';
import { RULE_SET, ruleSetOf, type ConsensusParams, differsOnlyInFastBlocks } from '../../../../consensus/params.js';
import { difficultyOf } from '../../../../consensus/target.js';
import { VERSION } from '../../../../common/version.js';
import { runToEnd } from '../../../base/common/time/run-to-end.js';
import { createCoinTables, describeCoinDifference, loadCoinRules } from '../../../base/storage/coin-schema.js';
import type { Database } from '../../../base/storage/database.js';
import { DatabaseDamagedError, isStorageFull, ONLY_COPY } from '../../../base/storage/storage-errors.js';
import { ChainState } from '../tree/chain-state.js';
import { ActiveChain } from '../tree/active-chain.js';
import { BlockIndex } from '../tree/block-index.js';
import { HashIndex } from '../tree/hash-index.js';
import { TreePages } from '../tree/tree-pages.js';
import { TREE_SIZES, type TreeSizes } from '../tree/tree-sizes.js';
import { ChainStore, type StoredTip } from '../store/chain.store.js';

/**
 * Each input of a payment asks whether its block is active, and inputs come from all over the chain. These bands of the
 * active chain take 2 MiB, and cover half a million blocks.
 */
const BANDS_CACHED_FOR_COINS = 1_024;

/** What a stored chain reveals about its network. */
interface FoundNetwork {
  /** Of the genesis block, like `bits`. */
  readonly hash: Hash;
  readonly bits: number;
  readonly coins: CoinRules | undefined;
}

/**
 * The stored chain's genesis block differs from that of the configured network. The message gives the cause if it can
 * be determined.
 */
export class WrongNetworkError extends Error {
  override readonly name = 'WrongNetworkError';

  constructor(file: string, params: ConsensusParams, found: FoundNetwork) {
    super(
      `this data directory belongs to another network: ${file} has genesis ${found.hash}, ` +
        `but this configuration has ${params.genesis.hash}. ${differenceOf(params, found)}. To start a new chain, set ` +
        'node.data_dir (MINICHAIN_NODE_DATA_DIR) to an empty directory, or move this one away',
    );
  }
}

/**
 * The stored active chain conflicts with a block that was pinned after the chain was stored. The CLI recognises this
 * error by its name.
 */
export class PinnedBlockConflictError extends Error {
  override readonly name = 'PinnedBlockConflictError';

  constructor(file: string, height: number, found: Hash, expected: Hash) {
    super(
      `the active chain in ${file} has block ${found} at height ${height}, the checkpoint there is ${expected}. ` +
        `Correct the checkpoint, or move the file away to fetch the chain again. ${ONLY_COPY}`,
    );
  }
}

export interface StoredChain {
  readonly store: ChainStore;
  readonly state: ChainState;
}

export interface LoadProgress {
  /** The phases, in order. Each reads only the blocks that its index lacks. */
  readonly part: 'headers' | 'hashes' | 'heights' | 'entries';
  /** Number of blocks processed in this phase. */
  readonly done: number;
  readonly total: number;
}

/**
 * Loads the block tree and the stored tip, or writes the genesis block if the database is empty. Fork choice does not
 * run here: see branches/starting-tip.ts.
 * @param nowMs the arrival time to record for the genesis block, in milliseconds since the epoch.
 * @throws WrongNetworkError, PinnedBlockConflictError, DatabaseDamagedError
 */
export function loadChain(database: Database, params: ConsensusParams, nowMs: number, sizes?: TreeSizes): StoredChain {
  return runToEnd(chainLoading(database, params, nowMs, sizes));
}

/** Like loadChain(), but as a generator that yields its progress. */
export function* chainLoading(
  database: Database,
  params: ConsensusParams,
  nowMs: number,
  sizes: TreeSizes = TREE_SIZES,
): Generator<LoadProgress, StoredChain> {
  const store = new ChainStore(database);
  const cachedBands = params.coins === undefined ? sizes.cachedPages : BANDS_CACHED_FOR_COINS;
  const state = yield* loadState(database, store, sizes, cachedBands, openTip(database, store, params, nowMs));
  forgetInvalidBlocks(store);
  for (const progress of store.restoreIndex((id) => state.nodeById(id))) yield { part: 'entries', ...progress };
  for (const [height, expected] of params.checkpoints) {
    const found = state.nodeAt(height)?.hash ?? expected;
    if (found !== expected) throw new PinnedBlockConflictError(store.file, height, found, expected);
  }
  return { store, state };
}

/** The rules or the pinned blocks may have changed since the last run, and a block that was invalid may now be valid. */
function forgetInvalidBlocks(store: ChainStore): void {
  try {
    store.transact(() => store.invalidBlocks.forgetAll());
  } catch (error) {
    // A node with a full disk still starts, and serves reads. Its next start tries again.
    if (!isStorageFull(error)) throw error;
  }
}

/** Returns the stored tip. An empty database gets the genesis block first. */
function openTip(database: Database, store: ChainStore, params: ConsensusParams, nowMs: number): StoredTip {
  const [tip, first] = [store.loadTip(), store.loadGenesis()];
  if (first === undefined) {
    if (tip !== undefined) throw new DatabaseDamagedError(store.file, 'there is a tip, but no block');
    const { genesis } = params;
    const node = linkHeader(genesis.hash, genesis.header, undefined, store.nextId());
    store.transact(() => {
      if (params.coins !== undefined) createCoinTables(database, params.coins);
      store.saveBlock(genesis, node, nowMs);
      store.saveTip(node);
    });
    return node;
  }
  if (tip === undefined) {
    throw new DatabaseDamagedError(store.file, `there are blocks (the first is ${first.hash}), but no tip`);
  }
  if (first.hash !== params.genesis.hash) {
    throw new WrongNetworkError(store.file, params, { ...first, coins: loadCoinRules(database) });
  }
  return tip;
}

function* loadState(
  database: Database,
  store: ChainStore,
  sizes: TreeSizes,
  cachedBands: number,
  stored: StoredTip,
): Generator<LoadProgress, ChainState> {
  const total = store.lastId;
  const pages = new TreePages(database, store, sizes);
  for (const done of pages.load()) yield { part: 'headers', done, total };
  const hashes = new HashIndex(database, store, pages, sizes);
  for (const done of hashes.load()) yield { part: 'hashes', done, total };
  const tree = new BlockIndex(pages, hashes);
  const [tip, [genesis]] = [tree.byId(stored.id), tree.at(0)];
  if (tip?.hash !== stored.hash) throw new DatabaseDamagedError(store.file, `the tip ${stored.hash} is missing`);
  if (genesis === undefined) throw new DatabaseDamagedError(store.file, 'the block index lacks the genesis block');
  const active = new ActiveChain(database, store, pages, sizes, cachedBands, tip);
  for (const done of active.load()) yield { part: 'heights', done, total: tip.height };
  return new ChainState({ active, genesis, hashes, pages, tree });
}

/** Explains why the stored genesis block differs from the configured one, and how to keep the stored chain. */
function differenceOf(params: ConsensusParams, found: FoundNetwork): string {
  const coinDifference = describeCoinDifference(found.coins, params.coins);
  if (coinDifference !== undefined) return `The stored chain ${coinDifference}`;
  const ruleSet = ruleSetOf(found.hash, params);
  return ruleSet === undefined
    ? `${settingsOf(params, found)}. To keep this chain, restore the settings or the --join text that it was started with`
    : `It was written under rule set ${ruleSet}, this is minichain ${VERSION} with rule set ${RULE_SET}. ` +
        'To keep this chain, start the minichain that wrote it';
}

/**
 * Lists the settings that may have changed since the stored chain was created. The old difficulty can be read from the
 * stored genesis block. The other settings affect only that block's hash, so their old values cannot be read back.
 */
function settingsOf(params: ConsensusParams, genesis: FoundNetwork): string {
  const [found, configured] = [difficultyOf(genesis.bits), difficultyOf(params.limitBits)];
  const difficultyChange = `blockchain.difficulty was ${found} and is now ${configured}`;
  if (differsOnlyInFastBlocks(genesis.hash, { ...params, limitBits: genesis.bits })) {
    const fastChange = `blockchain.fast_blocks was ${!params.fastBlocks} and is now ${params.fastBlocks}`;
    return found === configured ? fastChange : `${difficultyChange}; ${fastChange}`;
  }
  const settings = {
    'network.name': `"${params.network}"`,
    'blockchain.retarget_interval': params.retargetInterval,
    'blockchain.target_spacing_seconds': params.targetSpacingSeconds,
    'blockchain.max_block_bytes': params.maxBlockBytes,
    ...(params.fastBlocks && { 'blockchain.fast_blocks': true }),
  };
  const others = Object.entries(settings)
    .map(([name, value]) => `${name} = ${value}`)
    .join(', ');
  return found === configured
    ? `One or more of these settings differ: ${others}`
    : `${difficultyChange}; these settings also matter: ${others}`;
}
