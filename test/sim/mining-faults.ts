// Members that do not keep to the mining policy.
import { MembersService } from '../../src/node/members/members.service.js';
import type { MiningLead } from '../../src/node/members/mining-lead.js';
import type { Node } from '../../src/node/node.js';

export const leadOf = ({ app }: Node): MiningLead => app.get(MembersService).membership!.lead;

/** Until its next start, the node drops the entries that peers send, so its blocks have only its own. */
export function censor({ mempool }: Node): void {
  mempool.acceptFromPeer = async (transactions) => transactions.map(({ id }) => ({ id, result: 'duplicate' }));
}

/** Until its next start, the node neither makes nor reads claims and mines its own entries immediately, like an older release. */
export function ignoreClaims(node: Node): void {
  const lead = leadOf(node);
  lead.accept = () => 'ignore';
  lead.claimRole = () => {};
  lead.noteFailure();
}
