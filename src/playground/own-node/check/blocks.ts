// Makes and judges blocks with the real node's rules. All bytes follow from a seed, so a failure can be repeated.
import { hash as digest } from 'node:crypto';
import { ancestorAt, linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { createBlock, decodeBlock, type Block } from '../../../consensus/block.js';
import { checkBlockContext, checkConnect } from '../../../consensus/check-block.js';
import { checkHeaderContext } from '../../../consensus/check-header.js';
import { HASH_BYTES, hashToBytes, type Hash } from '../../../consensus/codec.js';
import { createCoinbase } from '../../../consensus/coinbase.js';
import { encodeDataTransaction, createDataTransaction } from '../../../consensus/data-transaction.js';
import { publicKeyOf, signWith } from '../../../consensus/ed25519.js';
import { sha256d } from '../../../consensus/hash.js';
import { HEADER_BYTES, encodeHeader, type BlockHeader } from '../../../consensus/header.js';
import { merkleRootOf } from '../../../consensus/merkle.js';
import { BLOCK_VERSION, createParams, type ConsensusParams } from '../../../consensus/params.js';
import { nextBits } from '../../../consensus/retarget.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { encodeSignedTransaction } from '../../../consensus/signed-entry.js';
import { bytesToSign, signatureNamespace } from '../../../consensus/ssh-signature.js';
import { decodeBits } from '../../../consensus/target.js';
import type { Entry, Transaction } from '../../../consensus/transaction.js';
import { verifyBlock } from '../../../consensus/verify-block.js';
import { createKernel, loadKernel } from '../../../node/core/miner/kernel/kernel.js';
import { encodeTip } from '../../../node/core/peers/protocol/wire.js';
import type { Tip } from '../messages.js';
import type { Rule } from './rules.js';

const ENTRY_TIME_MS = Date.UTC(2026, 0, 1);
const NONCE_AT = HEADER_BYTES - 4;
/** A hash is little-endian, so its three most significant bytes begin here. */
const TOP_BYTES_AT = HASH_BYTES - 3;
const MAX_SCAN = 2 ** 31 - 1;

/** The stages need thousands of blocks, so they are mined with the real miner's kernel. */
const kernel = createKernel(loadKernel());

/** A block with its place in the tree, and a name for the learner. `hash` and `raw` are as in the lines. */
export interface Known {
  readonly label: string;
  readonly block: Block;
  readonly node: BlockNode;
  readonly parent: Known | undefined;
  readonly hash: string;
  readonly raw: string;
  /** The rule that this block or one before it breaks on purpose. */
  readonly flaw?: Rule | undefined;
}

/** How a block differs from an ordinary one. */
export interface Changes {
  /** Seconds after the parent. */
  readonly gap?: number;
  readonly time?: number;
  readonly bits?: number;
  /** Replaces the coinbase. */
  readonly first?: Transaction;
  /** The range for the first three bytes of the reversed hash (default: any hash below the target). */
  readonly hashRange?: readonly [number, number];
  readonly flaw?: Rule;
}

export interface ChainSettings {
  readonly retargetInterval?: number;
  /** Replaces the bits of the genesis. */
  readonly bits?: number;
}

export function tipOf({ node, hash }: Known): Tip {
  const { length, chainWork } = encodeTip(node);
  return { length, hash, chain_work: Buffer.from(chainWork).toString('hex') };
}

export const hexOf = (hash: Hash): string => hashToBytes(hash).toString('hex');
export const idOf = ({ id }: Transaction): string => hexOf(id);
export const rawOf = ({ bytes }: Transaction): { raw: string } => ({ raw: bytes.toString('hex') });
export const headerOf = ({ raw }: Pick<Known, 'raw'>): string => raw.slice(0, 2 * HEADER_BYTES);
export const reversed = (hex: string): string => Buffer.from(hex, 'hex').reverse().toString('hex');
export const hashOf = (hex: string): string => digest('sha256', digest('sha256', Buffer.from(hex, 'hex'), 'buffer'));

/** Returns the blocks from the genesis to `last`. */
export function branchOf(last: Known): Known[] {
  const branch: Known[] = [];
  for (let known: Known | undefined = last; known !== undefined; known = known.parent) branch.push(known);
  return branch.reverse();
}

/** Returns a block with the same header, and so the same hash, but with other bytes after it. */
export function forged(known: Known, label: string, transactions: readonly Transaction[], extraHex = ''): Known {
  const block = createBlock(known.block.header, transactions);
  return { ...known, label, block, raw: block.bytes.toString('hex') + extraHex };
}

export class Blocks {
  readonly params: ConsensusParams;
  readonly genesis: Known;
  readonly #byHash = new Map<string, Known>();
  /** The blocks that contain each transaction. */
  readonly #holders = new Map<Hash, BlockNode[]>();
  #seed: string;

  constructor(seed: number, { retargetInterval = 0, bits }: ChainSettings = {}) {
    const usual = createParams({ network: 'course', difficulty: 2, retargetInterval });
    const limitBits = bits ?? usual.limitBits;
    const genesis = createBlock({ ...usual.genesis.header, bits: limitBits }, usual.genesis.transactions);
    this.params = { ...usual, limitBits, genesis };
    this.genesis = this.#remember('the genesis', genesis, undefined);
    this.#seed = String(seed);
  }

  find(hash: string): Known | undefined {
    return this.#byHash.get(hash);
  }

  random(): Buffer {
    this.#seed = digest('sha256', this.#seed);
    return Buffer.from(this.#seed, 'hex');
  }

  entry(text: string, timeMs = ENTRY_TIME_MS): Entry {
    return createDataTransaction(text, timeMs, (size) => this.random().subarray(0, size));
  }

  /** Returns different entries with texts of `bytes` bytes. They have no salt, which makes thousands of them cheap. */
  entries(count: number, bytes = 8): Entry[] {
    const prefix = this.random().toString('hex', 0, 4);
    const textOf = (index: number): string => `${prefix} ${index}`.padEnd(bytes, '.');
    return Array.from({ length: count }, (_, index) =>
      encodeDataTransaction(textOf(index), ENTRY_TIME_MS, Buffer.of()),
    );
  }

  signedEntry(text: string): Entry {
    const key = this.random();
    const signature = signWith(key, bytesToSign(Buffer.from(text), signatureNamespace(this.genesis.block.hash)));
    return encodeSignedTransaction(text, { publicKey: publicKeyOf(key), signature });
  }

  mine(parent: Known, label: string, entries: readonly Transaction[] = [], changes: Changes = {}): Known {
    const { gap = 20, time = parent.node.time + gap, bits = nextBits(parent.node, this.params) } = changes;
    const first = changes.first ?? createCoinbase(parent.node.height + 1, this.random().readBigUInt64LE(), 'checker');
    const transactions = [first, ...entries];
    const merkleRoot = merkleRootOf(transactions).root;
    const header = { version: BLOCK_VERSION, previousHash: parent.node.hash, merkleRoot, time, bits, nonce: 0 };
    const nonce = findNonce(header, changes.hashRange ?? [0, Number(decodeBits(bits).target >> 232n) - 1]);
    return this.#remember(label, createBlock({ ...header, nonce }, transactions), parent, changes.flaw);
  }

  /** Mines `count` blocks, each named by the prefix and its height, and returns the last. */
  extend(parent: Known, prefix: string, count: number, gap = 20): Known {
    let last = parent;
    for (let made = 0; made < count; made++) last = this.mine(last, prefix + (last.node.height + 1), [], { gap });
    return last;
  }

  isMined(id: Hash, tip: Known): boolean {
    return (this.#holders.get(id) ?? []).some(({ height, hash }) => ancestorAt(tip.node, height)?.hash === hash);
  }

  /** Says which rule the block breaks, if any. */
  judge(raw: string, now: number): string | undefined {
    return brokenRule(() => {
      const block = decodeBlock(Buffer.from(raw, 'hex'));
      const parent = this.find(hexOf(block.header.previousHash));
      if (parent === undefined) throw new RuleError('bad-prevblk', 'bytes 4 to 35 are not the hash of any block');
      verifyBlock(block, this.params);
      checkHeaderContext(block.header, block.hash, parent.node, this.params, now);
      checkBlockContext(block, parent.node.height + 1);
      checkConnect(block, (id) => this.isMined(id, parent));
    });
  }

  /** Adds a block that a program has mined, and that `judge` has found valid. */
  adopt(raw: string, miner: string): Known {
    const block = decodeBlock(Buffer.from(raw, 'hex'));
    const parent = this.find(hexOf(block.header.previousHash))!;
    return this.#remember(`block ${parent.node.height + 1} by ${miner}`, block, parent);
  }

  #remember(label: string, block: Block, parent: Known | undefined, flaw = parent?.flaw): Known {
    const node = linkHeader(block.hash, block.header, parent?.node);
    const known = { label, block, node, parent, flaw, hash: hexOf(block.hash), raw: block.bytes.toString('hex') };
    this.#byHash.set(known.hash, known);
    for (const { id } of block.transactions) this.#holders.set(id, [...(this.#holders.get(id) ?? []), node]);
    return known;
  }
}

/** Runs checks of src/consensus, and describes the rule that fails. */
export function brokenRule(checks: () => void): string | undefined {
  try {
    checks();
    return undefined;
  } catch (error) {
    if (error instanceof RuleError) return `${error.code}: ${error.message}`;
    throw error;
  }
}

/** Returns the first nonce for which the top three bytes of the hash are in the range. */
function findNonce(header: BlockHeader, [lowest, highest]: readonly [number, number]): number {
  const [bytes, target] = [encodeHeader(header), Buffer.alloc(HASH_BYTES, 0xff)];
  target.writeUIntLE(highest, TOP_BYTES_AT, 3);
  kernel.setJob(bytes, target);
  for (let nonce = 0; ; nonce++) {
    const offset = kernel.scan(nonce, MAX_SCAN);
    if (offset < 0) throw new Error(`no nonce gives a hash from ${lowest} to ${highest}`);
    nonce += offset;
    bytes.writeUInt32LE(nonce, NONCE_AT);
    if (sha256d(bytes).readUIntLE(TOP_BYTES_AT, 3) >= lowest) return nonce;
  }
}
