// The rules that no stage teaches. The bridge checks them, or a correct program could be banned for passing on what
// breaks one. All other rules are left to the program.
import { checkBlock } from '../../../consensus/check-block.js';
import type { ConsensusParams } from '../../../consensus/params.js';
import { RuleError, type RuleCode } from '../../../consensus/rule-error.js';
import { finishNow } from '../../../consensus/steps.js';
import { checkSignature, checkTransaction, decodeTransaction } from '../../../consensus/transaction.js';
import { readWireBlock } from '../../../node/core/peers/protocol/wire.js';

/** The taught rules that can be checked without the chain, including those for cutting a block. */
const TAUGHT: ReadonlySet<RuleCode> = new Set([
  'bad-header-encoding',
  'bad-blk-encoding',
  'bad-txn-encoding',
  'bad-txn-kind',
  'bad-txnmrklroot',
  'bad-txns-duplicate',
  'txn-already-in-chain',
  'bad-cb-missing',
]);

export function untaughtFaultOfBlock(raw: Buffer, params: ConsensusParams): RuleError | undefined {
  const fault = faultOf(() => {
    const block = finishNow(readWireBlock(raw, undefined, params));
    checkBlock(block, params);
    for (const transaction of block.transactions) checkSignature(transaction, params.genesis.hash);
  });
  // The handout's way of cutting also accepts a varint that is longer than necessary.
  return fault && (!TAUGHT.has(fault.code) || fault.message.includes('shortest form')) ? fault : undefined;
}

/** No stage checks an entry outside a block. */
export function faultOfEntry(raw: Buffer, params: ConsensusParams): RuleError | undefined {
  return faultOf(() => {
    const transaction = decodeTransaction(raw, params);
    if (transaction.kind === 'coinbase') throw new RuleError('bad-txn-kind', 'a coinbase is not an entry');
    checkTransaction(transaction);
    checkSignature(transaction, params.genesis.hash);
  });
}

function faultOf(check: () => void): RuleError | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof RuleError) return error;
    throw error;
  }
}
