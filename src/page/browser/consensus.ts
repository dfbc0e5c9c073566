// The consensus code that the node uses, loaded lazily when the page first needs it.
export { linkHeader } from '../../consensus/block-tree.js';
export { createBlock, decodeBlock } from '../../consensus/block.js';
export { checkBlockContext } from '../../consensus/check-block.js';
export { earliestBlockTime } from '../../consensus/check-header.js';
export { createCoinbase } from '../../consensus/coinbase.js';
export { encodeDataTransaction } from '../../consensus/data-transaction.js';
export { hash256 } from '../../consensus/hash.js';
export { decodeHeader, encodeHeader, hashHeader } from '../../consensus/header.js';
export { computeMerkleRoot } from '../../consensus/merkle.js';
export { createParams } from '../../consensus/params.js';
export { nextBits } from '../../consensus/retarget.js';
export { RuleError } from '../../consensus/rule-error.js';
export { encodeSignedTransaction } from '../../consensus/signed-entry.js';
export { targetOf, workOf } from '../../consensus/target.js';
export { verifyBlock } from '../../consensus/verify-block.js';
