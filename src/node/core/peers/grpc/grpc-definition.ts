import { makeGenericClientConstructor, type ServiceDefinition } from '@grpc/grpc-js';
import { PeerServiceService } from '../generated/minichain/v1/peer.js';

export const PEER_SERVICE = 'minichain.v1.PeerService';

const asBytes = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const asIs = (bytes: Buffer): Uint8Array => bytes;

/**
 * The definition of PeerService with pass-through serialisers. The session encodes and decodes PeerMessage itself, so
 * it knows message sizes for limits and metrics. An undecodable message then counts as misbehaviour of the peer and not
 * as a stream error.
 */
export const PEER_SERVICE_DEFINITION = {
  connect: {
    ...PeerServiceService.connect,
    requestSerialize: asBytes,
    requestDeserialize: asIs,
    responseSerialize: asBytes,
    responseDeserialize: asIs,
  },
} satisfies ServiceDefinition;

export const PeerClient = makeGenericClientConstructor(PEER_SERVICE_DEFINITION, PEER_SERVICE);
