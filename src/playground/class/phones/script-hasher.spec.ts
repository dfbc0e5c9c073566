import { describe, expect, it } from 'vitest';
import { hash256 } from '../../../consensus/hash.js';
import { createKernel } from '../../../node/core/miner/kernel/kernel.js';
import { createScriptHasher } from './script-hasher.js';

const header = Uint8Array.from({ length: 80 }, (_, i) => (i * 37 + 11) % 256);
/** One hash in 256 meets this target. */
const target = new Uint8Array(32).fill(0xff, 0, 31);

describe('the hasher for browsers without WebAssembly', () => {
  it('finds the same nonces as the node, including across the wrap-around at 2^32', () => {
    const ours = createScriptHasher();
    const nodes = createKernel({ kind: 'crypto' });
    ours.setJob(header, target);
    nodes.setJob(header, target);
    let start = 2 ** 32 - 1_000;
    for (let round = 0; round < 10; round++) {
      const offset = ours.scan(start, 5_000);
      expect(offset).toBeGreaterThanOrEqual(0);
      expect(offset).toBe(nodes.scan(start, 5_000));
      start = (start + offset + 1) % 2 ** 32;
    }
    expect(ours.scan(start, 0)).toBe(-1);
  });

  it('formats a hash like the node', () => {
    const ours = createScriptHasher();
    ours.setJob(header, target);
    const whole = header.slice();
    new DataView(whole.buffer).setUint32(76, 0xdeadbeef, true);
    expect(ours.hashOf(0xdeadbeef)).toBe(hash256(whole));
  });
});
