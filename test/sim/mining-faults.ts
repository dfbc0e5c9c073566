// Members that violate the mining policy.
import type { Node } from '../../src/node/node.js';

/** Makes the node drop entries from peers until its next start, so that its blocks contain only its own entries. */
export function censor({ mempool }: Node): void {
  mempool.acceptFromPeer = async (transactions) => transactions.map(({ id }) => ({ id, result: 'duplicate' }));
}
