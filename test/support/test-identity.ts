import { createHash } from 'node:crypto';
import { FEATURE_NAMES } from '../../src/node/core/peers/protocol/features.js';
import type { SelfIdentity } from '../../src/node/core/peers/protocol/hello.js';
import { NodeKey } from '../../src/node/core/peers/protocol/node-key.js';

/** Derives the key of a simulated node from its name. */
export function keyOf(name: string): NodeKey {
  return NodeKey.fromSeed(createHash('sha256').update(name).digest());
}

/** Returns the identity of a simulated node. */
export function identityOf(name: string, change: Partial<SelfIdentity> = {}): SelfIdentity {
  const instanceNonce = createHash('sha256').update(`${name} process`).digest().readBigUInt64LE();
  return {
    nodeId: name,
    key: keyOf(name),
    instanceNonce,
    advertisedAddress: '',
    userAgent: 'test',
    features: FEATURE_NAMES,
    ...change,
  };
}
