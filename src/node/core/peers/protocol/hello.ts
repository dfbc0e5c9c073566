import { hashToBytes } from '../../../../consensus/codec.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { PUBLIC_KEY_BYTES } from '../../../../consensus/ed25519.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import { isNodeId } from '../../../base/config/node-id.js';
import { resolveAdvertised } from './address.js';
import { readFeatures, type Feature } from './features.js';
import { WireError, type BodyOf } from './messages.js';
import { keyIdOf, type NodeKey } from './node-key.js';
import { otherNetworkReason } from './other-network.js';
import type { PeerIdentity } from '../peer.js';
import { decodeHash, decodeTip, encodeTip, type OwnTip, type PeerTip } from './wire.js';

/**
 * Incremented only for an incompatible change (see peer.proto). A change that old nodes can ignore is added as a
 * feature or a new field instead.
 */
export const PROTOCOL_VERSION = 1;
/** Size of the per-session nonce. */
export const NONCE_BYTES = 32;

/** This node's identity, as sent in its Hello. */
export interface SelfIdentity {
  readonly nodeId: string;
  readonly key: NodeKey;
  /**
   * A random value chosen at each start. It distinguishes a dial to ourselves from a dial to another process with our
   * key.
   */
  readonly instanceNonce: bigint;
  /** "host:port", or ":port" if the peer should use the host of the connection. */
  readonly advertisedAddress: string;
  readonly userAgent: string;
  readonly features: readonly Feature[];
}

/** @param nonce 32 random bytes, new for each session. */
export function createHello(self: SelfIdentity, nonce: Buffer, genesis: BlockNode, tip: OwnTip): BodyOf<'hello'> {
  return {
    protocolVersion: PROTOCOL_VERSION,
    genesisHash: hashToBytes(genesis.hash),
    nodeId: self.nodeId,
    instanceNonce: self.instanceNonce,
    advertisedAddress: self.advertisedAddress,
    tip: encodeTip(tip),
    userAgent: self.userAgent,
    features: [...self.features],
    publicKey: self.key.publicKey,
    nonce,
  };
}

/** Why a Hello was rejected. The reason is sent in the Goodbye, so it also appears in the peer's log. */
export type HelloRefusal = {
  readonly kind: 'protocol' | 'network' | 'no-key' | 'identity' | 'certificate';
  readonly reason: string;
};

export type HelloOutcome =
  | { readonly kind: 'accepted'; readonly identity: PeerIdentity; readonly tip: PeerTip }
  | HelloRefusal;

/**
 * Validates a peer's Hello. It must have the same protocol version, the same genesis (and thus the same rules), a key
 * and a valid node id. The version is checked first, because all other fields may depend on it. The peer must still
 * prove that it owns the key.
 * @param remoteHost the host to use if the peer advertises only a port.
 * @throws WireError `malformed-message` if a field has the wrong size.
 */
export function readHello(hello: BodyOf<'hello'>, params: ConsensusParams, remoteHost: string): HelloOutcome {
  if (hello.protocolVersion !== PROTOCOL_VERSION) {
    return { kind: 'protocol', reason: `protocol version ${hello.protocolVersion}, expected ${PROTOCOL_VERSION}` };
  }
  const genesisHash = decodeHash(hello.genesisHash);
  const tip = decodeTip(hello.tip);
  if (genesisHash !== params.genesis.hash) return { kind: 'network', reason: otherNetworkReason(genesisHash, params) };
  if (hello.publicKey.length === 0) {
    return { kind: 'no-key', reason: 'the Hello names no public key; each node has to have one' };
  }
  if (hello.publicKey.length !== PUBLIC_KEY_BYTES || hello.nonce.length !== NONCE_BYTES) {
    throw new WireError('malformed-message', 'the public key and the nonce of a Hello have 32 bytes each');
  }
  if (!isNodeId(hello.nodeId)) {
    return { kind: 'identity', reason: 'a node id is 1 to 64 characters of A-Z a-z 0-9 . _ -' };
  }
  const identity: PeerIdentity = {
    key: keyIdOf(hello.publicKey),
    nodeId: hello.nodeId,
    instanceNonce: hello.instanceNonce,
    address: resolveAdvertised(hello.advertisedAddress, remoteHost),
    features: readFeatures(hello.features),
  };
  return { kind: 'accepted', identity, tip };
}

/**
 * Checks that the node id in a Hello matches the peer's mTLS certificate.
 * @param proven the node id in the certificate, or undefined if there is no certificate or it names no node.
 * @returns undefined if the ids match.
 */
export function certificateMismatch(nodeId: string, proven: string | undefined): HelloRefusal | undefined {
  if (nodeId === proven) return undefined;
  const whose = proven === undefined ? 'names no node' : `is that of node ${proven}`;
  return { kind: 'certificate', reason: `says it is node ${nodeId}, but its certificate ${whose}` };
}
