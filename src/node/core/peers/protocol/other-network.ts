import type { Hash } from '../../../../consensus/codec.js';
import { differsOnlyInFastBlocks, type ConsensusParams } from '../../../../consensus/params.js';

/**
 * Genesis hashes are shortened to this length in a refusal reason that also mentions `blockchain.fast_blocks`. With
 * full hashes it would exceed the 200 characters of a reason that peers show.
 */
const SHORT_HASH_DIGITS = 16;

const FAST_BLOCKS_DIFFER =
  'other network: blockchain.fast_blocks is true on only one of the two nodes. ' +
  'Set it as the network has it; a node that does not know this setting needs a newer minichain';

/**
 * Returns the reason for refusing a peer with another genesis. Both nodes log the text, so it must be correct from
 * either side.
 */
export function otherNetworkReason(peerGenesis: Hash, params: ConsensusParams): string {
  if (differsOnlyInFastBlocks(peerGenesis, params)) return FAST_BLOCKS_DIFFER;
  const question = '(same network.name and [blockchain]?)';
  if (!params.fastBlocks) return `other network: genesis ${peerGenesis}, expected ${params.genesis.hash} ${question}`;
  const [found, expected] = [peerGenesis, params.genesis.hash].map((hash) => hash.slice(0, SHORT_HASH_DIGITS));
  return `other network: genesis ${found}, expected ${expected}, which has blockchain.fast_blocks = true ${question}`;
}

/**
 * Clarifies a peer's reason for refusing this node. Releases that predate the `blockchain.fast_blocks` setting mention
 * only the two genesis hashes. If that setting is the only difference between the nodes, this returns a text that says
 * so.
 */
export function explainRefusal(reason: string, params: ConsensusParams): string {
  const peerGenesis = /^other network: genesis [0-9a-f]{64}, expected ([0-9a-f]{64}) /.exec(reason)?.[1];
  return peerGenesis !== undefined && differsOnlyInFastBlocks(peerGenesis, params) ? FAST_BLOCKS_DIFFER : reason;
}
