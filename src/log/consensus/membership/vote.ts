import { hashToBytes, type Hash } from '../../../consensus/codec.js';
import { isSignedBy } from '../../../consensus/ed25519.js';
import type { Vote } from './finality.js';
import { sha256 } from '../../../consensus/hash.js';
import type { OwnKey } from '../../../consensus/private-key.js';

export interface SignedVote extends Vote {
  /** The member's public key: 64 hex digits. */
  readonly key: string;
  /** 128 hex digits. */
  readonly signature: string;
}

/**
 * Each kind of signed message begins with its own prefix, so that a signature of one kind cannot pass for another.
 * Signed entries use the prefix "SSHSIG".
 */
const DOMAIN = Buffer.from('minichain vote');
const RESPONSE = Buffer.from('minichain answer');
const PRESENCE = Buffer.from('minichain heartbeat');

/** Returns the 87 bytes that a member signs for a vote. */
function bytesOf({ kind, round, source, hash }: Omit<Vote, 'member'>, versionId: string): Buffer {
  const numbers = Buffer.alloc(9);
  numbers.writeUInt8(Number(kind === 'commit'));
  numbers.writeUInt32LE(round, 1);
  numbers.writeUInt32LE(source, 5);
  return Buffer.concat([DOMAIN, hashToBytes(versionId), numbers, hashToBytes(hash)]);
}

/** What a member reports about its member list when it responds to a request for votes. */
export interface ListStatus {
  /** Identifies the list: 64 hex digits. */
  readonly digest: string;
  /** Whether any block is final under this list. */
  readonly hasFinalBlock: boolean;
  /** Whether the member has lost its vote record, so that the response may lack votes that it has cast or seen. */
  readonly hasLostVotes: boolean;
}

/** The byte after the digest. */
const STATUS_BYTES = { hasFinalBlock: 0, hasNoFinalBlock: 1, hasLostVotes: 2 } as const;

export function encodeListStatus({ digest, hasFinalBlock, hasLostVotes }: ListStatus): Buffer {
  const listState = hasFinalBlock ? 'hasFinalBlock' : 'hasNoFinalBlock';
  return Buffer.concat([
    Buffer.from(digest, 'hex'),
    Buffer.of(STATUS_BYTES[hasLostVotes ? 'hasLostVotes' : listState]),
  ]);
}

export function decodeListStatus(bytes: Uint8Array): ListStatus | undefined {
  if (bytes.length !== 33) return undefined;
  return {
    digest: Buffer.from(bytes.subarray(0, 32)).toString('hex'),
    hasFinalBlock: bytes[32] === STATUS_BYTES.hasFinalBlock,
    hasLostVotes: bytes[32] === STATUS_BYTES.hasLostVotes,
  };
}

/**
 * Returns the bytes that a member signs in a response.
 * @param nonce the nonce of the request.
 * @param signatures the signatures of the votes in the response.
 */
export function responseBytes(
  genesis: Hash,
  nonce: bigint,
  list: Uint8Array,
  signatures: readonly Uint8Array[],
): Buffer {
  const number = Buffer.alloc(8);
  number.writeBigUInt64LE(nonce);
  const votes = sha256(Buffer.concat(signatures));
  return Buffer.concat([RESPONSE, hashToBytes(genesis), number, list, votes]);
}

/** @param state the encoded MemberState of members.proto. */
export function presenceBytes(genesis: Hash, state: Uint8Array): Buffer {
  return Buffer.concat([PRESENCE, hashToBytes(genesis), state]);
}

export function signVote(vote: Vote, key: OwnKey, versionId: string): SignedVote {
  const signature = Buffer.from(key.sign(bytesOf(vote, versionId))).toString('hex');
  return { ...vote, key: Buffer.from(key.publicKey).toString('hex'), signature };
}

/**
 * Reports whether the vote has a valid signature by its key for this version of the member list. Takes about 0.1 ms.
 */
export function isGenuine(vote: SignedVote, versionId: string): boolean {
  return isSignedBy(bytesOf(vote, versionId), Buffer.from(vote.key, 'hex'), Buffer.from(vote.signature, 'hex'));
}
