import { strToU8, zipSync } from 'fflate';
import { ENCLOSED_LIST_FILE, filesOfProof, type ProofTexts } from '../../consensus/proofs/history/folder.js';

/**
 * Packs a history's proof with the member list. The same input gives the same bytes everywhere.
 * @param members the text of `GET /members/export`.
 */
export function historyZip(proof: ProofTexts, members: string): Uint8Array<ArrayBuffer> {
  const files = [...filesOfProof(proof).set(ENCLOSED_LIST_FILE, members)];
  // A zip stores local time, so a local date is the same in every time zone.
  const mtime = new Date(2000, 0, 1, 12);
  return zipSync(Object.fromEntries(files.map(([name, text]) => [name, strToU8(text)])), { mtime });
}
