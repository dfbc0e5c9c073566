import { paramsOf } from '../../../src/node/base/config/consensus-params.js';
import { parseConfig } from '../../../src/node/base/config/load-config.js';
import { genesisNode } from '../../support/chain-builders.js';

/** Consensus parameters of the nodes that useHonestPair starts. */
export const params = paramsOf(
  parseConfig({ env: { MINICHAIN_NODE_NODE_ID: 'any', MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1' } }),
);
export const genesis = genesisNode(params);

/** Converts a displayed hash to the byte order used on the wire. */
export function internal(hash: string): Buffer {
  return Buffer.from(hash, 'hex').reverse();
}

/** The tip of a node that has only the genesis block. */
export const GENESIS_TIP = { length: 1, chain_work: Buffer.of(1), hash: internal(genesis.hash) };

export function helloOf(nodeId: string) {
  return { genesis_hash: internal(genesis.hash), node_id: nodeId, tip: GENESIS_TIP };
}
