import { describe, expect, it } from 'vitest';
import { genesisNode } from '../../../../../test/support/chain-builders.js';
import { identityOf } from '../../../../../test/support/test-identity.js';
import { createParams } from '../../../../consensus/params.js';
import type { BodyOf } from './messages.js';
import { HandshakeMessages } from './handshake-messages.js';

const genesis = genesisNode();
const nonceOf = (byte: number): Buffer => Buffer.alloc(32, byte);

describe('a Proof', () => {
  const us = new HandshakeMessages(identityOf('us'), genesis, 'outbound', nonceOf(1));
  const them = new HandshakeMessages(identityOf('them'), genesis, 'inbound', nonceOf(2));
  const [ours, theirs] = [us.hello(genesis), them.hello(genesis)];

  it('is accepted from the node that has the key, in both roles', () => {
    expect(() => us.checkProof(theirs, them.prove(ours))).not.toThrow();
    expect(() => them.checkProof(ours, us.prove(theirs))).not.toThrow();
  });

  const others: [string, BodyOf<'proof'>][] = [
    ['signed with another key', new HandshakeMessages(identityOf('evil'), genesis, 'inbound', nonceOf(2)).prove(ours)],
    ['from another session', new HandshakeMessages(identityOf('them'), genesis, 'inbound', nonceOf(3)).prove(ours)],
    ['for another nonce of ours', them.prove({ ...ours, nonce: nonceOf(9) })],
    // A malicious peer could obtain this proof by dialling `them` with its own key and our nonce.
    ['made for a peer that relayed our nonce', them.prove({ ...ours, publicKey: identityOf('evil').key.publicKey })],
    [
      'made for the opposite role',
      new HandshakeMessages(identityOf('them'), genesis, 'outbound', nonceOf(2)).prove(ours),
    ],
    [
      'from another process',
      new HandshakeMessages(identityOf('them', { instanceNonce: 5n }), genesis, 'inbound', nonceOf(2)).prove(ours),
    ],
    [
      'with another node id',
      new HandshakeMessages(identityOf('them', { nodeId: 'x' }), genesis, 'inbound', nonceOf(2)).prove(ours),
    ],
    [
      'for another network',
      new HandshakeMessages(
        identityOf('them'),
        genesisNode(createParams({ network: 'other', difficulty: 0 })),
        'inbound',
        nonceOf(2),
      ).prove(ours),
    ],
    ['that we made ourselves', us.prove(theirs)],
    ['that is empty', { signature: Buffer.alloc(0) }],
    ['that is too long', { signature: Buffer.alloc(65) }],
  ];

  it.each(others)('%s is rejected', (_, proof) => {
    expect(() => us.checkProof(theirs, proof)).toThrow(expect.objectContaining({ code: 'wrong-proof' }));
  });

  it('is rejected if the key is not a point on the curve', () => {
    const publicKey = Buffer.alloc(32, 0xff);
    expect(() => us.checkProof({ ...theirs, publicKey }, them.prove(ours))).toThrow('or another key signed them');
  });
});
