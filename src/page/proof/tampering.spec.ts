import '../../common/english.js';
import { describe, expect, it } from 'vitest';
import { entry } from '../../../test/support/chain-builders.js';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { testKey } from '../../../test/support/signing.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import type { Steps } from '../../consensus/steps.js';
import { nextForgery } from './forgery.js';
import { headerRows } from './header-rows.js';
import { runInSlices } from '../../client/time-slices.js';
import { pathOf } from './merkle-path.js';
import { hexOf, shiftedDigit, withDigit, withHex, type Part } from './proof-bytes.js';
import { isHeaderGood, runCheck, checkJsonProof, whyOf, type Conclusion } from './conclusion.js';

const LENGTH = 9;
const HEIGHT = 4;
const chain = ProofChain.mine(LENGTH, (height) =>
  height === HEIGHT ? ['one', 'two', 'three', 'four'].map((text) => entry(text)) : [],
);
const proof = chain.json(HEIGHT, 3);

function* endless(): Steps<never> {
  for (;;) yield 1;
}

const conclusionOf = (changed: JsonProof): Promise<Conclusion> => checkJsonProof(changed, new AbortController().signal);

function tampered(part: Part, digit: number, by = 1): JsonProof {
  const hex = hexOf(proof, part);
  return withHex(proof, part, withDigit(hex, digit, shiftedDigit(hex[digit]!, by)));
}

/** Edits a header so that it fails the proof of work. At this difficulty, one edited header in 16 passes by chance. */
async function withoutWork(at: number, digit: number): Promise<JsonProof> {
  for (let by = 1; by < 16; by++) {
    const changed = tampered({ name: 'headers', at }, digit, by);
    const conclusion = await conclusionOf(changed);
    if (!conclusion.holds && conclusion.check === 'work') return changed;
  }
  throw new Error('every value of the digit satisfies the proof of work');
}

describe('the Merkle path from an entry to its block', () => {
  it("ends at the header's Merkle root for every position in the block", () => {
    for (const pos of chain.idsAt(HEIGHT).keys()) {
      const path = pathOf(chain.json(HEIGHT, pos));
      expect(path.entryHash).toBe(path.id);
      expect(path.pairs.map(({ isOwnRight }) => isOwnRight)).toEqual([0, 1, 2].map((bit) => ((pos >> bit) & 1) === 1));
      expect(path.root).toBe(path.headerRoot);
      expect(path.headerRoot).toBe(chain.blocks[HEIGHT]!.header.merkleRoot);
    }
  });

  it("has no header root if the proof lacks the block's header", () => {
    expect(pathOf({ ...proof, headers: proof.headers.slice(0, HEIGHT - 1) }).headerRoot).toBeUndefined();
  });

  it('changes only above an edited sibling', () => {
    const { pairs, root } = pathOf(tampered({ name: 'merkle', at: 1 }, 7));
    const before = pathOf(proof);
    expect(pairs.map(({ own }, level) => own === before.pairs[level]!.own)).toEqual([true, true, false]);
    expect(root).not.toBe(before.root);
  });
});

describe('checking a tampered proof', () => {
  it.each<[string, Part, number, string]>([
    ['the text', { name: 'transaction', at: 0 }, proof.transaction.length - 1, 'transaction'],
    ['the id', { name: 'id', at: 0 }, 3, 'transaction'],
    ['a sibling', { name: 'merkle', at: 0 }, 3, 'merkle'],
    ['the last sibling', { name: 'merkle', at: 2 }, 63, 'merkle'],
  ])('fails the matching check for a changed byte in %s, and blames no header', async (_, part, digit, check) => {
    const conclusion = await conclusionOf(tampered(part, digit));
    expect(conclusion).toMatchObject({ holds: false, check, height: undefined });
    expect(isHeaderGood(conclusion, HEIGHT)).toBe(check === 'merkle' ? true : undefined);
  });

  it.each([1, HEIGHT, LENGTH])('fails the work check at header %i if its nonce is changed', async (height) => {
    const conclusion = await conclusionOf(await withoutWork(height - 1, 155));
    expect(conclusion).toMatchObject({ holds: false, check: 'work', height });
    expect([height - 1, height, height + 1].map((at) => isHeaderGood(conclusion, at))).toEqual([
      true,
      false,
      undefined,
    ]);
  });

  it('fails the link check at a header whose previous hash is changed', async () => {
    const conclusion = await conclusionOf(tampered({ name: 'headers', at: 5 }, 20));
    expect(conclusion).toMatchObject({ holds: false, check: 'link', height: 6 });
  });

  it('has a plain explanation for every check', async () => {
    expect(await conclusionOf(proof)).toMatchObject({ holds: true, words: { notProven: { length: 4 } } });
    for (const check of ['format', 'transaction', 'merkle', 'link', 'work', 'tip'] as const) {
      expect(whyOf(check)).toMatch(/^[A-Z].+\.$/);
    }
  });

  it('rethrows an internal error instead of returning a conclusion', async () => {
    await expect(runCheck(() => Promise.reject(new TypeError('a mistake')))).rejects.toThrow('a mistake');
  });

  it('yields to the event loop while it runs', async () => {
    const clicks: string[] = [];
    setTimeout(() => clicks.push('clicked'));
    function* untilClicked(): Steps<string> {
      while (clicks.length === 0) yield 1;
      return clicks[0]!;
    }
    expect(await runInSlices(untilClicked(), new AbortController().signal)).toBe('clicked');
  });

  it('stops when it is aborted', async () => {
    const running = new AbortController();
    const long = runCheck(() => runInSlices(endless(), running.signal));
    running.abort(new Error('another byte was changed'));
    await expect(long).rejects.toThrow('another byte was changed');
  });
});

describe('a forger', () => {
  it('can conceal a changed text up to the header, but then lacks the proof of work', async () => {
    let forged = tampered({ name: 'transaction', at: 0 }, proof.transaction.length - 1);
    const labels: string[] = [];
    const checks: string[] = [];
    for (;;) {
      const conclusion = await conclusionOf(forged);
      checks.push(conclusion.holds ? 'holds' : conclusion.check);
      const next = nextForgery(forged, pathOf(forged));
      if (next === undefined) break;
      labels.push(next.label);
      forged = next.proof;
    }
    expect(labels).toEqual([
      'Hide it: write the new id into the proof',
      'Hide it: write the new Merkle root into the header',
    ]);
    expect(checks.slice(0, 2)).toEqual(['transaction', 'merkle']);
    // One time in 16 the forged header satisfies the proof of work by chance. The next header's link then fails
    // instead.
    expect(['work', 'link']).toContain(checks[2]);
  });

  it("has no next step if the proof is intact or lacks the block's header", () => {
    expect(nextForgery(proof, pathOf(proof))).toBeUndefined();
    const cut = { ...proof, headers: [] };
    expect(nextForgery(cut, pathOf(cut))).toBeUndefined();
  });
});

describe('the list of headers', () => {
  it('shows the requested headers and collapses the rest', () => {
    expect(headerRows(1, 100, new Set([100, 1, 50, 51, 400, 0]))).toEqual([
      { kind: 'header', height: 1 },
      { kind: 'run', from: 2, to: 49 },
      { kind: 'header', height: 50 },
      { kind: 'header', height: 51 },
      { kind: 'run', from: 52, to: 99 },
      { kind: 'header', height: 100 },
    ]);
  });

  it('does not collapse a range of one or two headers', () => {
    expect(headerRows(1, 6, new Set([1, 4])).map((row) => row.kind)).toEqual(Array(6).fill('header'));
    expect(headerRows(5, 4, new Set([4, 5]))).toEqual([]);
  });
});

describe('a proof with witness signatures', () => {
  const signed = chain.signedJson(HEIGHT, [testKey('alice')]);

  it('is valid and names the key', async () => {
    const conclusion = await conclusionOf(signed);
    expect(conclusion).toMatchObject({
      holds: true,
      proven: { signatures: { keys: [expect.stringMatching(/^SHA256:/)] } },
    });
  });

  it('fails if one digit of a signature is changed', async () => {
    const [witness] = signed.witnesses as [string];
    const changed = withDigit(witness, 100, shiftedDigit(witness[100]!, 1));
    expect(await conclusionOf({ ...signed, witnesses: [changed] })).toMatchObject({ holds: false, check: 'signature' });
  });
});
