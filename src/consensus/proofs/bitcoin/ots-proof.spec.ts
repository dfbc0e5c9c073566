import { describe, expect, it } from 'vitest';
import { failedCheck, ProofChain } from '../../../../test/support/proof-rig.js';
import { encodeDataTransaction } from '../../data-transaction.js';
import { encodeHeader } from '../../header.js';
import { sha256 } from '../../hash.js';
import { encodeOtsPaths, type KnownPath, type OtsStep } from './ots-file.js';
import { stepsToBlock, routeOfStampedFile } from './ots-proof.js';
import { verifyOtsProof } from '../work/verify-proof.js';

const FILE = sha256(Buffer.from('a file'));
const chain = ProofChain.mine(4, (height) => (height === 2 ? ['one', encodeDataTransaction('x', 0, FILE), 'two'] : []));
const block = chain.blocks[2]!;
const route = routeOfStampedFile(block.transactions[2]!.bytes, FILE, chain.branch(2, 2));
const toBlock = [...route.steps, ...stepsToBlock(encodeHeader(block.header))];
/** Made-up steps that continue from the block hash, as a calendar would add them. */
const further: OtsStep[] = [{ op: 'append', argument: Buffer.from('others') }, { op: 'sha256' }];

function anchored(...attestations: KnownPath['attestation'][]): Buffer {
  return encodeOtsPaths(
    FILE,
    attestations.map((attestation) => ({ steps: [...toBlock, ...further], attestation })),
  );
}

describe('an OpenTimestamps proof that is anchored in Bitcoin', () => {
  const calendar = { kind: 'pending', uri: 'https://calendar.example' } as const;

  it("reports the block of this network and the calendars' attestations", () => {
    const proof = anchored({ kind: 'bitcoin', height: 929_003 }, calendar, { kind: 'bitcoin', height: 929_000 });
    expect(verifyOtsProof(proof, chain.trusted())).toMatchObject({
      block: { height: 2, hash: block.hash },
      fileSha256: FILE.toString('hex'),
      bitcoin: { blocks: [929_000, 929_003], calendars: ['https://calendar.example'] },
    });
  });

  it('fails if any byte on the path to the block is changed', () => {
    const proof = anchored(calendar);
    const end = proof.length - encodeOtsPaths(FILE, [{ steps: further, attestation: calendar }]).length + 65;
    const accepted: number[] = [];
    for (let at = 0; at < end; at++) {
      const copy = Buffer.from(proof);
      copy[at]! ^= 1 << (at % 8);
      if (failedCheck(() => verifyOtsProof(copy, chain.trusted())) === 'holds') accepted.push(at);
    }
    expect([end > 200, accepted]).toEqual([true, []]);
  });

  it('fails for a chain without the block, and if its paths lead through two blocks', () => {
    expect(failedCheck(() => verifyOtsProof(anchored(calendar), chain.fork(1, 5).trusted()))).toMatch(/block|undone/);
    const other = [...route.steps, ...stepsToBlock(encodeHeader(chain.blocks[3]!.header))];
    const two = encodeOtsPaths(
      FILE,
      [toBlock, other].map((steps) => ({ steps, attestation: calendar })),
    );
    expect(failedCheck(() => verifyOtsProof(two, chain.trusted()))).toBe('attestation');
  });
});
