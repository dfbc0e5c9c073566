/** The HTTP header in which a write names the chain that it is meant for, by the hash of its genesis block. */
export const GENESIS_HEADER = 'minichain-genesis';
