import '../../consensus/browser/buffer.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { judgeJson, whyOf } from '../../page/proof/verdict.js';

/**
 * Checks a proof in which the text of the entry is another one.
 * @returns why it is wrong; undefined if it holds, since the text is the old one.
 */
export async function checkForged(proof: JsonProof, text: string, forged: string): Promise<string | undefined> {
  const transaction = proof.transaction.replace(hexOf(text), hexOf(forged));
  const verdict = await judgeJson({ ...proof, transaction }, new AbortController().signal);
  return verdict.holds ? undefined : whyOf(verdict.check);
}

function hexOf(text: string): string {
  return Buffer.from(text, 'utf8').toString('hex');
}
