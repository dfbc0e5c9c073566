import { describe, expect, it } from 'vitest';
import { continueHeaders } from './header-file.js';
import { hexOf } from '../bytes.js';

/** Returns fake headers, which only need to be distinct. */
const chain = (...marks: readonly number[]): Uint8Array[] => marks.map((mark) => new Uint8Array(80).fill(mark));
const fileOf = (headers: readonly Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(headers));

/** Returns a fake node that serves these headers and records the requested heights. */
function nodeWith(headers: readonly Uint8Array[]) {
  const requested: number[] = [];
  const page = async ({ from = 0, limit = 1 } = {}) => {
    requested.push(from);
    const shown = headers.slice(from, from + Math.min(limit, 10)).map(hexOf);
    return { length: headers.length, tip: '', from, headers: shown };
  };
  return { requested, headers: page };
}

describe('a header file', () => {
  const numbers = Array.from({ length: 40 }, (_, at) => at);
  const whole = chain(...numbers);

  it('is downloaded in pages, and later extended by only the new headers', async () => {
    const node = nodeWith(whole);
    expect(await continueHeaders(node, new Uint8Array(), {})).toEqual(fileOf(whole));
    expect(node.requested).toEqual([0, 10, 20, 30]);
    const later = nodeWith(whole);
    expect(await continueHeaders(later, fileOf(whole.slice(0, 35)), {})).toEqual(fileOf(whole));
    expect(later.requested).toEqual([34]);
  });

  it.each([1, 6, 7, 30])('follows a reorganisation of %i blocks', async (depth) => {
    const old = [...whole.slice(0, 40 - depth), ...chain(...numbers.slice(0, depth).map((mark) => mark + 100))];
    expect(await continueHeaders(nodeWith(whole), fileOf(old), {})).toEqual(fileOf(whole));
  });

  it('is not shortened by a node that is behind, nor mixed with headers of another network', async () => {
    const kept = fileOf(whole);
    expect(await continueHeaders(nodeWith(whole.slice(0, 30)), kept, {})).toBe(kept);
    const other = continueHeaders(nodeWith(chain(99, 98)), kept, {});
    await expect(other).rejects.toMatchObject({ code: 'other-network' });
  });
});

it('refuses a page of headers that are not hex, instead of leaving it out', async () => {
  const headers = async () => ({ length: 1, tip: '', from: 0, headers: ['zz'.repeat(80)] });
  await expect(continueHeaders({ headers }, new Uint8Array(), {})).rejects.toThrow('from height 0');
});
