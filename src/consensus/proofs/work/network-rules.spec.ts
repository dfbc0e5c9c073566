import { describe, expect, it } from 'vitest';
import { ProofChain } from '../../../../test/support/proof-rig.js';
import { createParams } from '../../params.js';
import { networkOf } from './network-rules.js';
import { readHeaders } from './read-headers.js';
import { trustHeaders } from './trusted-headers.js';
import { verifyJsonProof } from './verify-proof.js';

const plain = createParams({ network: 'proofs', difficulty: 1 });
const fast = createParams({ network: 'proofs', difficulty: 1, fastBlocks: true });

it('omits the field for a network without fast blocks', () => {
  expect(networkOf(plain)).not.toHaveProperty('fastBlocks');
});

describe('a network with fast blocks', () => {
  const chain = ProofChain.mine(20, () => ['entry'], fast);
  const proof = chain.json(15, 1);
  const verifyWith = (fastBlocks: unknown): unknown =>
    verifyJsonProof(JSON.stringify({ ...proof, network: { ...proof.network, fastBlocks } }), {});

  it('has valid proofs although all blocks have the same time', () => {
    expect(new Set(chain.blocks.map(({ header }) => header.time)).size).toBe(1);
    expect(verifyWith(true)).toMatchObject({ id: proof.id });
  });

  it('has proofs that fail when the field is removed or changed', () => {
    expect(() => verifyWith(undefined)).toThrow('the parameters give the genesis');
    expect(() => verifyWith(false)).toThrow('network.fastBlocks must be true');
  });

  it('has headers that can be read from a node and trusted', async () => {
    const headers = chain.headers(0).map((header) => header.toString('hex'));
    const source = await readHeaders({
      network: () => Promise.resolve(networkOf(fast)),
      headers: () => Promise.resolve({ length: headers.length, headers }),
    });
    expect(trustHeaders([source]).genesis).toBe(fast.genesis.hash);
  });
});
