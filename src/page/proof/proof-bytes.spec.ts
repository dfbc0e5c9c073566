import '../../common/english.js';
import { describe, expect, it } from 'vitest';
import { entry } from '../../../test/support/chain-builders.js';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { SeededRandom } from '../../playground/simulation/seeded-random.js';
import { chooseSeed } from '../../../test/support/seed.js';
import { signedEntry } from '../../../test/support/signing.js';
import {
  changeAnyByte,
  changedBytes,
  changesOf,
  entrySegments,
  hexOf,
  shownRanges,
  shiftedDigit,
  withDigit,
  withHex,
} from './proof-bytes.js';

const SEED = chooseSeed();
const chain = ProofChain.mine(6, (height) => (height === 3 ? [entry('one'), entry('two'), entry('hällo')] : []));
const proof = chain.json(3, 3);

/** Returns the hex digits of each segment, by segment name. */
const segmentsOf = (hex: string): Record<string, string> =>
  Object.fromEntries(entrySegments(hex).map(({ name, from, to }) => [name, hex.slice(2 * from, 2 * to)]));

describe('editing the digits of a proof', () => {
  it('wraps around in both directions', () => {
    expect([shiftedDigit('9', 1), shiftedDigit('f', 1), shiftedDigit('0', -1), shiftedDigit('a', -1)]).toEqual([
      'a',
      '0',
      'f',
      '9',
    ]);
    expect(withDigit('00ff', 2, 'a')).toBe('00af');
  });

  it.each(['transaction', 'id', 'merkle', 'headers'] as const)('changes only the selected byte of %s', (name) => {
    const part = { name, at: name === 'headers' ? 4 : name === 'merkle' ? 1 : 0 };
    const hex = hexOf(proof, part);
    const changed = withHex(proof, part, withDigit(hex, 5, shiftedDigit(hex[5]!, 1)));
    expect(changesOf(changed, proof)).toEqual([{ part, bytes: [2] }]);
    expect(changesOf(withHex(changed, part, hex), proof)).toEqual([]);
  });
});

describe(`changeAnyByte (seed ${SEED})`, () => {
  it('changes exactly one byte of the entry, a sibling or a header', () => {
    const random = new SeededRandom(SEED);
    const seen = new Set<string>();
    for (let n = 0; n < 200; n++) {
      const changes = changesOf(
        changeAnyByte(proof, () => random.next()),
        proof,
      );
      expect(changes).toMatchObject([{ bytes: [expect.any(Number)] }]);
      seen.add(changes[0]!.part.name);
    }
    expect(seen).toEqual(new Set(['transaction', 'merkle', 'headers']));
  });

  it('changes the entry if the proof has no siblings or headers', () => {
    const changed = changeAnyByte({ ...proof, merkle: [], headers: [] }, () => 0.999);
    expect(changedBytes(changed.transaction, proof.transaction)).toHaveLength(1);
  });
});

describe('entrySegments', () => {
  it('splits a data entry', () => {
    const { kind, text, length } = segmentsOf(proof.transaction);
    expect([kind, length, Buffer.from(text!, 'hex').toString()]).toEqual(['01', '06', 'hällo']);
  });

  it('splits a long entry with a three-byte length', () => {
    const long = segmentsOf(entry('x'.repeat(300)).bytes.toString('hex'));
    expect([long['length'], long['text']!.length]).toEqual(['fd2c01', 600]);
  });

  it('splits a signed entry', () => {
    const { bytes, publicKey, signature } = signedEntry('signed', chain.params.genesis.hash);
    expect(segmentsOf(bytes.toString('hex'))).toEqual({
      kind: '02',
      'public key': publicKey.toString('hex'),
      signature: signature.toString('hex'),
      length: '06',
      text: Buffer.from('signed').toString('hex'),
    });
  });

  it('returns no segments for bytes that are not an entry', () => {
    expect(entrySegments('ff00')).toEqual([]);
    expect(entrySegments(chain.blocks[1]!.transactions[0]!.bytes.toString('hex'))).toEqual([]);
  });
});

describe('shownRanges', () => {
  it('shows both ends of a long field and the bytes around each change, in disjoint ranges', () => {
    expect(shownRanges(120, [50])).toEqual([[0, 120]]);
    expect(shownRanges(1_000, [])).toEqual([
      [0, 96],
      [976, 1_000],
    ]);
    expect(shownRanges(1_000, [100, 500, 510, 999])).toEqual([
      [0, 109],
      [492, 519],
      [976, 1_000],
    ]);
  });
});
