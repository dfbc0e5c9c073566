import { describe, expect, it } from 'vitest';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { testKey } from '../../../test/support/signing.js';
import { publicKeyLine } from '../../consensus/ssh-signature.js';
import { verifyMerkleBlock, verifyProof } from './verify.js';

describe('verifyProof with a list of signers', () => {
  const chain = ProofChain.mine(4, () => ['Hello']);
  const names = ['alice', 'bob', 'carol'];
  const signers = names.map((name) => `${name} ${publicKeyLine(testKey(name).publicKey)}\n`).join('');
  const proof = chain.signedJson(2, [testKey('alice')]);

  it('counts the members that have signed', () => {
    expect(verifyProof(proof, { signers, need: 1 }).signatures?.members?.signed).toEqual(['alice']);
    expect(() => verifyProof(proof, { signers })).toThrow('1 of 3 witnesses (alice), and 2 are needed');
    expect(verifyProof(proof).signatures).toMatchObject({ members: undefined });
  });

  it('throws instead of skipping a check that it cannot perform', () => {
    expect(() => verifyProof(proof, { need: 1 })).toThrow('`need` requires `signers`');
    expect(() => verifyProof(proof, { signers, need: 0 })).toThrow('from 1 up');
    const other = chain.merkleBlock(2, 1).toString('hex');
    expect(() => verifyMerkleBlock(other, chain.trusted(), { signers })).toThrow(
      'only a proof as JSON contains signatures',
    );
  });
});
