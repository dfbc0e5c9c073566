import { count } from '../../common/text/words.js';
import { HEADER_BYTES } from '../../consensus/header.js';
import { MAX_PROOF_BYTES, type JsonProofHead } from '../../consensus/proofs/work/json-proof.js';
import { HttpProblem } from '../base/common/http/http-problem.js';

/** A header in hex, with its quotes and a comma. */
const HEADER_TEXT_BYTES = 2 * HEADER_BYTES + 3;

/** @throws HttpProblem 409 `proof-too-long` if `minichain verify` would refuse the proof for its size. */
export function checkProofSize(head: JsonProofHead, hasMembers: boolean): void {
  // The last header has no comma, which leaves one byte for a final line break.
  const room = MAX_PROOF_BYTES - Buffer.byteLength(JSON.stringify({ ...head, headers: [] }));
  const maxHeaders = Math.floor(room / HEADER_TEXT_BYTES);
  const headers = head.tip.height - head.anchor.height;
  if (headers <= maxHeaders) return;
  const problem = `this proof would have ${count(headers)} headers, and \`minichain verify\` accepts ${count(maxHeaders)}`;
  const advice = adviceFor(hasMembers, head.tip.height - head.block_height < maxHeaders);
  throw new HttpProblem(409, 'proof-too-long', `${problem}: ${advice}`, {}, { headers, maxHeaders });
}

function adviceFor(hasMembers: boolean, fitsFromBlock: boolean): string {
  if (hasMembers) return 'ask for the proof that the members have signed, with format=tlog (--format tlog)';
  if (fitsFromBlock) return "start the headers at the entry's block, with headers=block (--from block)";
  return 'ask for a proof without headers, with format=ots (--format ots), and check it with `verify --headers NODE`';
}
