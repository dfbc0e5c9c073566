import { hashToBytes } from '../../consensus/codec.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { t } from '../model/format.js';
import type { MerklePath } from './merkle-path.js';
import { hexOf, withHex, type Part } from './proof-bytes.js';

const ROOT = { from: 36 * 2, to: 68 * 2 } as const;

/** The next edit that a forger would make to conceal a change lower in the Merkle path. */
export interface Forgery {
  readonly label: string;
  readonly proof: JsonProof;
}

/**
 * Returns the next edit that a forger would make, working up the Merkle path from the entry to the header. Returns
 * undefined once the path is consistent. The forger then still lacks a valid proof of work.
 */
export function nextForgery(proof: JsonProof, { entryHash, id, root, headerRoot }: MerklePath): Forgery | undefined {
  if (entryHash !== id) return { label: t('proof.hide.id'), proof: { ...proof, id: entryHash } };
  if (headerRoot === undefined || root === headerRoot) return undefined;
  const part: Part = { name: 'headers', at: proof.block_height - proof.anchor.height - 1 };
  const header = hexOf(proof, part);
  const forged = header.slice(0, ROOT.from) + hashToBytes(root).toString('hex') + header.slice(ROOT.to);
  return { label: t('proof.hide.root'), proof: withHex(proof, part, forged) };
}
