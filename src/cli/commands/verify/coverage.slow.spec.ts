// A conclusion must name the bytes that were checked, and say what was not checked.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync, unzipSync, zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { threeParts } from '../../../../test/support/history-proof.js';
import { historyZip, repacked, zippedProof } from '../../../../test/support/history-zip.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../test/support/tlog.js';
import { verifyTlogProof } from '../../../client/proofs/verify.js';
import { encodeDataTransaction } from '../../../consensus/data-transaction.js';
import { sha256 } from '../../../consensus/hash.js';

const { zip, list } = zippedProof();
const longZip = historyZip(threeParts(), list);
const TIMES = { acme: 3_000, bolt: 3_000 };
const SYMBOLIC_LINK = { os: 3, attrs: 0o120777 * 0x10000 };
const NOT_CHECKED = 'the history in this file is only stamped';

type Files = Record<string, Uint8Array | string>;

const stampOf = (bytes: Uint8Array): string => proofSignedAt(TIMES, encodeDataTransaction('a stamp', 0, sha256(bytes)));
const stamped = (files: Record<string, Uint8Array>): Files => ({
  ...files,
  ...Object.fromEntries(Object.entries(files).map(([name, bytes]) => [`${name}.tlog-proof`, stampOf(bytes)])),
});

/** Verifies `names` in a folder with these files. The output is on one line, and lacks the folder. */
async function verify(files: Files, names = ['']): Promise<{ code: number; out: string }> {
  const [folder, listPath] = [temporaryDirectory(), join(temporaryDirectory(), 'auditor.txt')];
  writeFileSync(listPath, list);
  for (const [name, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), bytes);
  }
  const words = names.map((name) => (name.startsWith('--') ? name : join(folder, name)));
  const { code, out } = await run(['verify', ...words, '--members', listPath]);
  return { code, out: out.replaceAll(/\s+/g, ' ').replaceAll(`${folder}/`, '') };
}

function tarOf(name: string, content: Uint8Array): Buffer {
  const header = Buffer.alloc(512);
  header.write(name);
  header.write(content.length.toString(8), 124);
  header.write('ustar', 257);
  return Buffer.concat([header, content, Buffer.alloc(1536 - (content.length % 512))]);
}

describe('a proof that is named like a document', () => {
  it.each([
    [{ 'amendment.html': proofSignedAt(TIMES) }],
    [{ 'amendment.html': proofSignedAt(TIMES, 'terms'), 'contract.txt': 'terms' }],
  ])('fails its folder (%#)', async (files) => {
    const out = expect.stringContaining('amendment.html is a proof under the name of a document');
    expect(await verify(files)).toEqual({ code: 1, out });
  });
});

describe("a text's proof", () => {
  it('needs no file if its chosen salt has 32 bytes', async () => {
    const proof = proofSignedAt(TIMES, encodeDataTransaction('4.2 bar', 0, sha256(Buffer.from('reading 7'))));
    expect((await verify({ 'a.tlog-proof': proof }, ['a.tlog-proof'])).code).toBe(0);
    expect(verifyTlogProof(proof, list).entry.data).toBe('4.2 bar');
  });

  it.each([
    ['auditor.txt', list, 0],
    ['case.zip', zip, 0],
    ['letter.txt', 'Dear auditor', 1],
  ])('is alone in a folder with %s', async (name, content, code) => {
    expect((await verify({ 'a.tlog-proof': proofSignedAt(TIMES), [name]: content })).code).toBe(code);
  });
});

describe("a stamp's proof", () => {
  const text = 'The salt is the SHA-256 of a file';
  const proof = proofSignedAt(TIMES, encodeDataTransaction(text, 0, sha256(Buffer.from('terms'))));

  it('fails without its document', async () => {
    const { code, out } = await verify({ 'a.tlog-proof': proof }, ['a.tlog-proof', '--json']);
    expect([code, JSON.parse(out)]).toMatchObject([1, { holds: false, check: 'coverage' }]);
    expect(() => verifyTlogProof(proof, list)).toThrow('no file was compared');
  });

  it("does not prove a file that has the stamp's own text", async () => {
    expect((await verify({ a: text, 'a.tlog-proof': proof })).code).toBe(1);
    expect((await verify({ a: 'terms', 'a.tlog-proof': proof })).code).toBe(0);
  });

  it('fails for a zip with a name that can be read in two ways', async () => {
    const { code, out } = await verify(stamped({ 'a.zip': zipSync({ 'a.pdf\0.txt': Buffer.from('terms') }) }));
    expect([code, out]).toEqual([1, expect.stringContaining('can be read in two ways')]);
  });
});

describe('a stamped history', () => {
  const history = unzipSync(zip)['history.jsonl']!;

  it.each([
    ['history.jsonl', unzipSync(zip)],
    ['part-0002.history.jsonl', unzipSync(longZip)],
    ['records.txt', { 'records.txt': history }],
    ['case.zip', { 'case.zip': zip }],
    ['case.bin', { 'case.bin': zip }],
    ['refused.zip', { 'refused.zip': Buffer.concat([zip, Buffer.from('x')]) }],
    ['cut.zip', { 'cut.zip': zip.subarray(0, zip.indexOf('PK\x01\x02')) }],
    [
      'version.zip',
      {
        'version.zip': zipSync({ 'history.jsonl;1': Buffer.from('forged'), 'statement.json': history.subarray(0, 1) }),
      },
    ],
    ['nested.zip', { 'nested.zip': zipSync({ 'case.zip': zip }) }],
    ['blank.txt', { 'blank.txt': Buffer.concat([Buffer.from('\r\n\r\n\r\n'), history]) }],
    ['old.tar', { 'old.tar': tarOf('records.txt', history).fill(0, 257, 262).fill('012345\0 ', 148, 156) }],
    ['link.zip', { 'link.zip': zipSync({ link: [Buffer.from('a'), SYMBOLIC_LINK], 'records.txt': history }) }],
    ['case.tar.gz', { 'case.tar.gz': gzipSync(tarOf('records.txt', history)) }],
  ])('fails as %s: alone, in its folder and in the client', async (name, files: Record<string, Uint8Array>) => {
    const inFolder = await verify(stamped(files));
    expect(inFolder.out).toContain(`FAILED: ${name} Proof: ${name}.tlog-proof The check "coverage" failed`);
    expect(inFolder).toEqual({ code: 1, out: expect.stringContaining('Not everything is proven') });
    const { code, out } = await verify(stamped(files), [name, '--json']);
    expect([code, JSON.parse(out)]).toMatchObject([1, { holds: false, reason: expect.stringContaining(NOT_CHECKED) }]);
    const file = files[name]!;
    expect(() => verifyTlogProof(stampOf(file), list, { file })).toThrow(NOT_CHECKED);
  });

  it('is assumed in any history.jsonl only beside a statement.json', async () => {
    const commands = { 'history.jsonl': Buffer.from('{"command":"ls"}\n') };
    const statement = unzipSync(zip)['statement.json']!;
    const codes = async (files: Record<string, Uint8Array>): Promise<number[]> => [
      (await verify(stamped(files), ['history.jsonl'])).code,
      (await verify(stamped(files))).code,
      (await verify(stamped({ 'a.zip': zipSync(files) }))).code,
    ];
    expect(await codes(commands)).toEqual([0, 0, 0]);
    expect(await codes({ ...commands, 'bank/statement.json': statement })).toEqual([0, 0, 0]);
    expect(await codes({ ...commands, 'statement.json': statement })).toEqual([1, 1, 1]);
    expect(await codes({ 'statement.json': statement, ...commands })).toEqual([1, 1, 1]);
  });

  it('is not assumed in another zip', async () => {
    const { out } = await verify(stamped({ 'a.zip': zipSync({ 'chat-history.jsonl': Buffer.from('history.jsonl') }) }));
    expect(out).toContain('Every proof is valid: 1 proven.');
  });
});

describe('a file that comes with a history', () => {
  const text = Buffer.from('No refund was paid.');

  it.each(['part-0009.acme.sig', 'contract.pdf.ots', 'history.csv', 'more/members.txt'])(
    'fails it if it is %s, which is not checked',
    async (name) => {
      const failed = { code: 1, out: expect.stringContaining(`were not checked: ${name};`) };
      expect(await verify({ 'a.zip': repacked(longZip, { [name]: text }) }, ['a.zip', '--json'])).toEqual(failed);
      expect(await verify({ ...unzipSync(longZip), [name]: text }, ['', '--json'])).toEqual(failed);
    },
  );

  it.each(['history.csv', 'history.csv.ots'])('fails among other proofs too if it is %s', async (name) => {
    for (const others of [{ 'case/b.zip': longZip }, stamped({ 'contract.txt': Buffer.from('terms') })]) {
      const folder = { ...unzipSync(zip), ...others };
      expect((await verify(folder)).code).toBe(0);
      expect(await verify({ ...folder, [name]: text })).toEqual({ code: 1, out: expect.stringContaining(name) });
    }
  });

  it('is only named if the user follows the advice to leave it out', async () => {
    const folder = { ...unzipSync(zip), 'letter.txt': text };
    expect((await verify(folder, ['', '--json'])).out).toContain('give only its own files, such as statement.json');
    const named = { code: 0, out: expect.stringContaining('not checked: letter.txt') };
    expect(await verify(folder, ['statement.json'])).toEqual(named);
    expect((await verify(folder, ['statement.json', 'letter.txt'])).code).toBe(1);
  });

  it('needs no proof if it is litter, a member list, or left by `stamp`', async () => {
    const extras = { '__MACOSX/._a': text, 'verify.html': text, 'old.txt': Buffer.from(zippedProof(['mallory']).list) };
    expect((await verify({ 'a.zip': repacked(zip, extras) }, ['a.zip'])).code).toBe(0);
    const folder = { ...unzipSync(zip), ...extras, 'a.zip': zip };
    expect((await verify(folder)).code).toBe(0);
    const stamps = { ...stamped({ 'b.pdf': text }), 'b.pdf.tlog-proof.old1': text, 'b.pdf.minichain.ots': text };
    expect((await verify({ ...folder, ...stamps })).code).toBe(0);
  });

  it('fails it if it is a table that parses as a member list', async () => {
    const table = Buffer.from(`# no refund\n${Buffer.from(zippedProof(['mallory']).list).toString()}`);
    expect((await verify({ ...unzipSync(zip), 'old.txt': table })).code).toBe(0);
    expect((await verify({ ...unzipSync(zip), 'history.csv': table })).code).toBe(1);
  });

  it('is checked too if it is another history', async () => {
    const { code, out } = await verify({ ...unzipSync(zip), 'other.zip': zippedProof(['mallory']).zip });
    expect([code, out]).toEqual([1, expect.stringContaining('1 of 2 histories proven')]);
  });

  it('is named without a warning if it is metadata, or a list that is not used', async () => {
    const files = { 'a.zip': repacked(zip, { '.DS_Store': text, 'unconfirmed-members.txt': text }) };
    const names = ['.DS_Store', 'unconfirmed-members.txt'];
    expect((await verify(files, ['a.zip'])).out).toContain(`not checked: ${names.join(' and ')}.`);
    const { out } = await verify(files, ['a.zip', '--json']);
    expect(JSON.parse(out)).toMatchObject({ warnings: [], notChecked: names });
  });
});
