import { describe, expect, it } from 'vitest';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { MAX_PROOF_BYTES, type JsonProofHead } from '../../consensus/proofs/work/json-proof.js';
import { checkProofSize } from './proof-size.js';

const proof = ProofChain.mine(1, () => ['Hello']).json(1, 1);
const headOf = (tip: number, block = 1): JsonProofHead => ({
  ...proof,
  block_height: block,
  tip: { ...proof.tip, height: tip },
});

describe('the size of a JSON proof', () => {
  it('may reach the limit of verify, with a final line break', () => {
    const withOne = JSON.stringify(headOf(3_000_000)).length + 1;
    const most = 1 + Math.floor((MAX_PROOF_BYTES - withOne) / `,"${proof.headers[0]}"`.length);
    expect(() => checkProofSize(headOf(most), false)).not.toThrow();
    expect(() => checkProofSize(headOf(most + 1), false)).toThrow('`minichain verify` accepts');
  });

  it('is refused with an alternative that works', () => {
    expect(() => checkProofSize(headOf(4_000_000), true)).toThrow('--format tlog');
    expect(() => checkProofSize(headOf(4_000_000, 3_000_000), false)).toThrow('--from block');
    expect(() => checkProofSize(headOf(4_000_000), false)).toThrow('--format ots');
  });
});
