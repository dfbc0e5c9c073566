import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import { sha256 } from '../../src/consensus/hash.js';
import { readOwnKey, type OwnKey } from '../../src/consensus/private-key.js';
import { checkpointText, cosign } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { appendHashes, leafHashes, pathOf, treeRoot, type Tiles } from '../../src/log/consensus/proofs/log/log-tree.js';
import { writeTlogProof } from '../../src/log/consensus/proofs/log/tlog-proof.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import type { Entry } from '../../src/consensus/transaction.js';
import { entry } from './chain-builders.js';
import { keyFileOf, testKey } from './signing.js';

export const ownKey = (name: string): OwnKey => readOwnKey(keyFileOf(testKey(name))) as OwnKey;

/** A line of members.txt. */
export function memberLine(name: string, options = '', key = name): string {
  return `${[name, options, publicKeyLine(testKey(key).publicKey)].filter(Boolean).join(' ')}\n`;
}

export function tilesInMemory(): Tiles {
  const tiles = new Map<string, Buffer>();
  return {
    readTile: (level, number) => tiles.get(`${level}/${number}`)!,
    writeTile: (level, number, hashes) => void tiles.set(`${level}/${number}`, hashes),
  };
}

/**
 * Returns a .tlog-proof for the network our-log.
 * @param times the time at which each member signs.
 * @param document the content of a stamped document, or an entry. If omitted, the entry is the text "paid".
 */
export function proofSignedAt(times: Readonly<Record<string, number>>, document?: string | Entry): string {
  const leaves = ['a', 'b', 'paid', 'd', 'e'].map((text) => entry(text).bytes);
  if (typeof document === 'object') leaves[2] = document.bytes;
  if (typeof document === 'string')
    leaves[2] = encodeDataTransaction('The salt is the SHA-256 of a file', 0, sha256(Buffer.from(document))).bytes;
  const tiles = tilesInMemory();
  appendHashes(tiles, 0, leafHashes(leaves));
  const text = checkpointText({ name: 'our-log', genesis: 'ab'.repeat(32) }, 5, treeRoot(tiles, 5));
  const lines = Object.entries(times).map(([name, time]) => cosign(text, name, ownKey(name), time));
  return writeTlogProof(leaves[2]!, 2, pathOf(tiles, 2, 5), `${text}\n${lines.join('')}`);
}
