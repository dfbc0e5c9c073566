import type { Block } from '../../consensus/block.js';
import type { BlockHeader } from '../../consensus/header.js';
import type { ConsensusParams } from '../../consensus/params.js';
import type { RuleCode } from '../../consensus/rule-error.js';
import type { Consensus } from '../browser/load-consensus.js';
import { t } from '../model/format.js';

/** The result of validating a block of the rewritten chain, as a node would report it. */
export interface BlockValidity {
  /** The rule that the block breaks, or undefined if the block is valid. */
  readonly code: RuleCode | undefined;
  readonly reason: string;
}

export type Rules = Pick<
  Consensus,
  | 'createBlock'
  | 'verifyBlock'
  | 'checkBlockContext'
  | 'computeMerkleRoot'
  | 'encodeDataTransaction'
  | 'encodeSignedTransaction'
  | 'RuleError'
  | 'workOf'
>;

/**
 * Returns the block with the text of one entry replaced. The header is unchanged, so it still commits to the old text.
 */
export function changeText(rules: Rules, block: Block, entryId: string, text: string): Block {
  const transactions = block.transactions.map((transaction) => {
    if (transaction.id !== entryId || transaction.kind === 'coinbase') return transaction;
    // Keep the old signature, because the page does not have the author's key.
    if (transaction.kind === 'signed') return rules.encodeSignedTransaction(text, transaction);
    return rules.encodeDataTransaction(text, transaction.timestampMs, transaction.salt);
  });
  return rules.createBlock(block.header, transactions);
}

/** Returns the block with its Merkle root recomputed, which also changes its hash. */
export function repairRoot(rules: Rules, block: Block): Block {
  const { root } = rules.computeMerkleRoot(block.transactions.map(({ id }) => id));
  return withHeader(rules, block, { merkleRoot: root });
}

export function withHeader(rules: Rules, block: Block, changes: Partial<BlockHeader>): Block {
  return rules.createBlock({ ...block.header, ...changes }, block.transactions);
}

interface RangeContext {
  readonly firstHeight: number;
  readonly parentHash: string;
  readonly params: ConsensusParams;
  /**
   * Ids of the entries whose signatures the node has already verified. These signatures are not verified again, because
   * each takes about a millisecond in the browser.
   */
  readonly checked: Set<string>;
}

/** Validates each block of a chain, as a node would if it received them in this order. */
export function validateChain(
  rules: Rules,
  blocks: readonly Block[],
  { firstHeight, parentHash, params, checked }: RangeContext,
): BlockValidity[] {
  const results: BlockValidity[] = [];
  let parent = { hash: parentHash, isValid: true };
  for (const [i, block] of blocks.entries()) {
    const validity = validateBlock(rules, block, firstHeight + i, parent, params, checked);
    results.push(validity);
    parent = { hash: block.hash, isValid: validity.code === undefined };
  }
  return results;
}

function validateBlock(
  rules: Rules,
  block: Block,
  height: number,
  parent: { readonly hash: string; readonly isValid: boolean },
  params: ConsensusParams,
  checked: Set<string>,
): BlockValidity {
  try {
    rules.verifyBlock(block, params, checked);
    rules.checkBlockContext(block, height);
  } catch (error) {
    if (!(error instanceof rules.RuleError)) throw error;
    return { code: error.code, reason: error.message };
  }
  if (block.header.previousHash !== parent.hash) {
    const named = block.header.previousHash.slice(0, 12);
    return { code: 'bad-prevblk', reason: t('past.otherParent', { named }) };
  }
  if (!parent.isValid) return { code: 'bad-prevblk', reason: t('past.badParent') };
  return { code: undefined, reason: t('past.noFault') };
}

/** Returns the expected number of hashes needed to mine these blocks. */
export function workBehind(rules: Rules, blocks: readonly Block[]): bigint {
  return blocks.reduce((sum, { header }) => sum + rules.workOf(header.bits), 0n);
}
