import { describe, expect, it } from 'vitest';
import { vectors } from '../../test/support/bitcoin.js';
import { readCctv, readSpeccheck, validOf } from '../../test/support/ed25519-vectors.js';
import { isSignedBy } from './ed25519.js';

describe.skipIf(vectors.isMissing)(`edge cases of Ed25519${vectors.note}`, () => {
  it('accepts exactly 43 of the 914 C2SP cases', () => {
    const cases = readCctv();
    expect(cases).toHaveLength(914);
    expect(validOf(cases, isSignedBy)).toHaveLength(43);
  });

  // Number 7 has a key and an R of mixed order. The table in the speccheck paper lists it as case 3, because that table
  // has one row for every two of these test cases.
  it('accepts only number 7 of the 15 speccheck cases', () => {
    const cases = readSpeccheck();
    expect(cases).toHaveLength(15);
    expect(validOf(cases, isSignedBy)).toEqual([7]);
  });
});
