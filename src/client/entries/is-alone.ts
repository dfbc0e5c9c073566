import type { Status } from '../answers.js';

/**
 * Reports whether a node should have peers and has none, so that its new blocks may be on no other node. A node that
 * knows of no other node is a whole network. Bootstrap addresses count as known from the start.
 */
export function isAlone({ peers }: Pick<Status, 'peers'>): boolean {
  return peers.connected === 0 && peers.known > 0;
}
