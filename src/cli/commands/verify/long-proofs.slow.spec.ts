import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { ProofChain } from '../../../../test/support/proof-rig.js';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { testKey } from '../../../../test/support/signing.js';
import { createParams } from '../../../consensus/params.js';
import { HeaderTree } from '../../../consensus/proofs/work/header-tree.js';
import { verifyJsonProof } from '../../../consensus/proofs/work/verify-proof.js';
import { workOf } from '../../../consensus/target.js';
import { writeOutParts } from '../../kit/files/out-file.js';
import { readPacked } from '../../kit/files/packed-headers.js';

const [LENGTH, HEIGHT] = [7_000, 100];
const params = createParams({ network: 'long', difficulty: 0 });
const chain = ProofChain.mine(LENGTH, (height) => (height === HEIGHT ? ['Hello'] : []), params);
const proof = chain.json(HEIGHT, 1);
const text = JSON.stringify(proof);
const confirmations = LENGTH - HEIGHT + 1;
const whole = { holds: true, confirmations, work: String(BigInt(confirmations) * workOf(params.limitBits)) };
const directory = removableDirectory();

afterAll(() => directory.remove());

function file(name: string, content: string | Buffer): string {
  writeFileSync(`${directory.path}/${name}`, content);
  return `${directory.path}/${name}`;
}

async function verify(content: string | Buffer, ...more: string[]): Promise<unknown> {
  return JSON.parse((await run(['verify', file('proof', content), '--json', ...more])).out);
}

describe('a long JSON proof', () => {
  const { headers, ...head } = proof;

  it.each([
    ['as a node sends it', text],
    ['indented, with its headers first', JSON.stringify({ headers, ...head }, undefined, 2)],
    ['with a byte order mark', `\ufeff${text}`],
  ])('verifies %s, without being held as text', async (_, content) => {
    expect(await verify(content)).toMatchObject(whole);
    const { rest } = await readPacked(file('proof', content), Readable.from([]), 'the proof');
    expect(rest.length).toBeLessThan(3_000);
  });

  it('verifies in UTF-16', async () => {
    expect(await verify(Buffer.from(`\ufeff${text}`, 'utf16le'))).toMatchObject(whole);
  });

  it.each([
    ['a header in upper case', text.replace(headers[5_000]!, headers[5_000]!.toUpperCase()), 'format', 'headers[5000]'],
    ['a missing header', text.replace(`"${headers[5_000]}",`, ''), 'link', 'height 5001'],
    ['a trailing comma', `${text.slice(0, -2)},]}`, 'format', 'not valid JSON'],
    ['a missing end', text.slice(0, -500), 'format', 'not valid JSON'],
    ['a second list of headers', `${text.slice(0, -1)},"headers":["${headers.at(-1)}"]}`, 'link', 'height 1 '],
  ])('is rejected with %s', async (_, content, check, reason) => {
    expect(await verify(content)).toMatchObject({ holds: false, check, reason: expect.stringContaining(reason) });
  });

  it('still finds a named tip and a signed block far below its end', async () => {
    expect(await verify(text, '--tip', chain.blocks[3_000]!.hash)).toMatchObject({ confirmations: 2_901 });
    const signed = JSON.stringify(chain.signedJson(HEIGHT, [testKey('alice')], 3_000));
    expect(verifyJsonProof(signed).signatures?.keys).toHaveLength(1);
  });
});

describe('many trusted headers', () => {
  const page = (from: number, end: number): string => {
    const headers = chain.headers(from).slice(0, end - from);
    return file(`page-${from}`, JSON.stringify({ from, headers: headers.map((header) => header.toString('hex')) }));
  };

  it('prove every format, from raw bytes, a proof or overlapping pages', async () => {
    const raw = file('raw', Buffer.concat(chain.headers(0)));
    const sources = [[raw], [file('other', text)], [page(1_500, LENGTH + 1), page(0, 3_000), raw]];
    for (const content of [text, chain.ots(HEIGHT, 1), chain.merkleBlock(HEIGHT, 1)]) {
      for (const paths of sources) expect(await verify(content, '--headers', ...paths)).toMatchObject(whole);
    }
  });

  it('show that a longer branch has undone a block', async () => {
    const other = file('fork', Buffer.concat(chain.fork(HEIGHT - 1, 2_500).headers(0)));
    const merkleBlock = chain.merkleBlock(HEIGHT, 1);
    expect(await verify(merkleBlock, '--headers', page(0, 2_000), other)).toMatchObject({ check: 'undone' });
  });

  it('are forgotten once checked, except those that retargeting needs', () => {
    const rules = createParams({ network: 'long', difficulty: 0, retargetInterval: 700, targetSpacingSeconds: 1 });
    const tree = new HeaderTree(rules.genesis.header, rules, { heights: [], hashes: [] });
    for (const header of ProofChain.mine(2_200, () => [], rules).headers(1)) tree.link(header);
    expect(tree.best.height).toBe(2_200);
    expect(tree.merkleRoots.size).toBeLessThan(200);
  });
});

it('a download that breaks off leaves the old file, and no other', async () => {
  const path = file('kept', 'old');
  const before = readdirSync(directory.path);
  async function* parts(): AsyncGenerator<Buffer> {
    yield Buffer.from('new');
    throw new Error('cut');
  }
  await expect(writeOutParts(path, parts())).rejects.toThrow('cut');
  expect([readFileSync(path, 'utf8'), readdirSync(directory.path)]).toEqual(['old', before]);
});
