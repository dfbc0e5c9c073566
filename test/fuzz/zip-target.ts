import * as fc from 'fast-check';
import { corrupted } from '../support/arbitraries.js';
import { repacked, unpackHistory, zippedProof } from '../support/history-zip.js';
import type { FuzzTarget } from './fuzz.js';
import { check, outcomeOf } from './outcome.js';

export function zipTarget(): FuzzTarget {
  const { zip } = zippedProof();
  const originals = [Buffer.alloc(0), ...unpackHistory(zip)!.files.values()];
  const seeds = [zip, repacked(zip, { 'notes.txt': new Uint8Array() }, 'proof\\')];
  return {
    seeds,
    tokens: ['504b0102', '504b0304', '504b0506', '504b0607', 'ffffffff'].map((hex) => Buffer.from(hex, 'hex')),
    structured: fc.oneof(
      corrupted(fc.constantFrom(...seeds)),
      fc.string().map((prefix) => repacked(zip, {}, `${prefix}/`)),
    ),
    run: (input) =>
      outcomeOf(() => {
        for (const bytes of unpackHistory(input)?.files.values() ?? []) {
          check(
            originals.some((original) => Buffer.compare(original, bytes) === 0),
            'a damaged file is accepted',
          );
        }
      }),
  };
}
