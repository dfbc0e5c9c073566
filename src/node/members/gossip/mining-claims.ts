import { Buffer } from 'node:buffer';
import type { MiningClaim } from '../../../consensus/vote.js';
import type { MiningLead } from '../mining/mining-lead.js';
import type { MiningClaim as EncodedClaim } from '../../core/peers/generated/minichain/v1/peer.js';
import { WireError } from '../../core/peers/link/messages.js';
import { hexOf } from './vote-codec.js';

export function encodeClaim({ key, term, signature }: MiningClaim): EncodedClaim {
  return { key: Buffer.from(key, 'hex'), term: BigInt(term), signature: Buffer.from(signature) };
}

/**
 * Decodes a mining claim received from a peer and passes it to `lead.accept`.
 * @param onCheck called before the signature is checked.
 * @returns whether to relay the claim.
 * @throws WireError
 */
export function acceptClaim(lead: MiningLead, { key, term, signature }: EncodedClaim, onCheck: () => void): boolean {
  if (key.length !== 32 || signature.length !== 64)
    throw new WireError('malformed-message', 'a malformed mining claim');
  const outcome = lead.accept({ key: hexOf(key), term: Number(term), signature: Buffer.from(signature) }, onCheck);
  if (outcome === 'forged') throw new WireError('wrong-proof', 'a mining claim that its member has not signed');
  return outcome === 'relay';
}
