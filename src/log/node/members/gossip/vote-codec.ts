import { Buffer } from 'node:buffer';
import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import type { Endorsement } from '../../../consensus/membership/endorsement.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type {
  Endorsement as WireEndorsement,
  Vote,
} from '../../../../node/core/peers/generated/minichain/v1/members.js';
import { costOf } from '../../../../node/core/peers/defence/budget.js';
import { WireError } from '../../../../node/core/peers/protocol/messages.js';
import { decodeHash } from '../../../../node/core/peers/protocol/wire.js';

/** Budget cost of checking and relaying one signature, or of one response: the same as for 16 entries. */
export const SIGNATURE_COST = costOf(0, 16);

export const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

export function encodeVote({ key, kind, round, source, hash, signature }: SignedVote): Vote {
  return { ...encodeSigned({ key, signature }), commit: kind === 'commit', round, source, hash: hashToBytes(hash) };
}

/** @throws WireError */
export function decodeVote(vote: Vote): Omit<SignedVote, 'member'> {
  const { commit, round, source, hash } = vote;
  return { kind: commit ? 'commit' : 'prepare', round, source, hash: decodeHash(hash), ...decodeSigned(vote) };
}

export function encodeSigned({ key, signature }: Endorsement): WireEndorsement {
  return { key: Buffer.from(key, 'hex'), signature: Buffer.from(signature, 'hex') };
}

/** @throws WireError */
export function decodeSigned({ key, signature }: WireEndorsement): Endorsement {
  if (key.length === 32 && signature.length === 64) return { key: hexOf(key), signature: hexOf(signature) };
  throw new WireError('malformed-message', 'a key or signature of the wrong length');
}

/**
 * Encodes the id of a version of the member list. The id of version 0 is the genesis hash. It is encoded as an empty
 * field.
 */
export function encodeVersionId(id: string, genesis: Hash): Buffer {
  return id === genesis ? Buffer.alloc(0) : hashToBytes(id);
}

/** @throws WireError */
export function decodeVersionId(bytes: Uint8Array, genesis: Hash): string {
  return bytes.length === 0 ? genesis : decodeHash(bytes);
}
