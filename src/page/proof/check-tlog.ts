import { checkTlogProof, type TlogProven } from '../../consensus/proofs/log/tlog-proof.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { t } from '../model/format.js';
import { HOME_URL } from '../model/network.js';
import { getBytes, MinichainError } from '../model/rest.js';

/**
 * Checks a .tlog-proof against the member list of this node.
 * @throws if the node has no list to export or cannot be reached.
 */
export async function checkTlog(bytes: Uint8Array): Promise<TlogProven | ProofError> {
  try {
    return checkTlogProof(bytes, { members: await getBytes(`${HOME_URL}/members/export`) });
  } catch (error) {
    if (error instanceof ProofError) return error;
    if (error instanceof MinichainError && (error.code === 'no-members' || error.code === 'not-migrated')) {
      throw new Error(t(`proof.tlog.${error.code}`), { cause: error });
    }
    throw error;
  }
}
