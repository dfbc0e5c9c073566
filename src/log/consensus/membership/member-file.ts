// The contents of members.txt, reduced to the keys that apply to one network.
import type { Hash } from '../../../consensus/codec.js';
import { membersOf, type SignerFile, type SignerLine } from '../../../consensus/proofs/allowed-signers.js';
import type { DatedMember, ListedMember } from './version.js';

export interface FileKey extends DatedMember {
  /** Whether the key's line begins with `# stolen`. */
  readonly isStolen: boolean;
}

export function fileKeysOf({ lines, stolen }: SignerFile, genesis: Hash): FileKey[] {
  const keysOf = (some: readonly SignerLine[], isStolen: boolean): FileKey[] =>
    membersOf(
      some.filter(({ fingerprint }) => fingerprint !== undefined),
      genesis,
    ).flatMap(({ name, keys }) =>
      keys.map(({ publicKey, validAfter, validBefore }) => ({
        name,
        key: Buffer.from(publicKey).toString('hex'),
        validAfter: validAfter > 0 ? validAfter : undefined,
        validBefore: validBefore === Infinity ? undefined : Math.max(0, validBefore),
        isStolen,
      })),
    );
  return [...keysOf(lines, false), ...keysOf(stolen, true)];
}

/**
 * Returns the voting keys. A key does not vote if it is marked `# stolen` or its line has a `valid-before` option, even
 * one with a future date.
 */
export function votersIn(file: readonly FileKey[]): ListedMember[] {
  const stolen = new Set(file.flatMap(({ key, isStolen }) => (isStolen ? key : [])));
  return file
    .filter(({ key, validBefore }) => validBefore === undefined && !stolen.has(key))
    .map(({ name, key }) => ({ name, key }));
}
