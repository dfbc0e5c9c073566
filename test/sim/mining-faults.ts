// Members that violate the mining policy.
import { MembersService } from '../../src/node/members/members.service.js';
import type { MiningLead } from '../../src/node/members/mining/mining-lead.js';
import type { Node } from '../../src/node/node.js';

export const leadOf = ({ app }: Node): MiningLead => app.get(MembersService).membership!.lead;

/** Makes the node drop entries from peers until its next start, so that its blocks contain only its own entries. */
export function censor({ mempool }: Node): void {
  mempool.acceptFromPeer = async (transactions) => transactions.map(({ id }) => ({ id, result: 'duplicate' }));
}

/**
 * Makes the node behave like an older release until its next start: it neither sends nor reads claims, and mines its
 * own entries immediately.
 */
export function ignoreClaims(node: Node): void {
  const lead = leadOf(node);
  lead.accept = () => 'ignore';
  lead.claimRole = () => {};
  lead.noteFailure();
}
