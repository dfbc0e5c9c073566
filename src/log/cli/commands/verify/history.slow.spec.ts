import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { run } from '../../../../../test/support/cli-rig.js';
import {
  brokenParts,
  signedHistory,
  signedPart,
  threeParts,
  type SignedHistory,
  writeHistoryFolder,
} from '../../../../../test/support/history-proof.js';
import { historyZip, repacked, zippedProof } from '../../../../../test/support/history-zip.js';
import { versionsOf } from '../../../../../test/support/member-versions.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../../test/support/tlog.js';
import { verifyHistoryProof } from '../../../../client/proofs/verify.js';
import { sha256 } from '../../../../consensus/hash.js';
import { writeExport } from '../../../consensus/membership/export.js';

function prepare(signers = ['acme', 'bolt']): { folder: string; members: string[] } {
  const directory = temporaryDirectory();
  const list = join(directory, 'auditor.txt');
  writeFileSync(list, writeExport(versionsOf([['acme', 'bolt', 'corp']])));
  return { folder: writeHistoryFolder(join(directory, 'proof'), signedHistory(signers)), members: ['--members', list] };
}

it.each([[['']], [['statement.json']], [['history.jsonl']], [['0.sig', 'history.jsonl']]])(
  'checks the history given as %j',
  async (names) => {
    const { folder, members } = prepare();
    writeFileSync(join(folder, '.DS_Store'), '');
    const { code, out } = await run(['verify', ...names.map((name) => join(folder, name)), ...members]);
    expect(code).toBe(0);
    expect(out).toMatch(/^This is valid only if[^]*exactly 3 entries[^]*not checked: .DS_Store/);
  },
);

it('has the same options and exit codes as other proofs', async () => {
  const { folder, members } = prepare(['acme']);
  const json = async (...options: string[]): Promise<unknown> => {
    const { code, out } = await run(['verify', folder, ...members, '--json', ...options]);
    return { code, ...(JSON.parse(out) as object) };
  };
  expect(await json()).toMatchObject({ code: 1, holds: false, check: 'signers' });
  expect(await json('--need', '1')).toMatchObject({ code: 0, holds: true, form: 'history', grade: 'weak', count: 3 });
  expect(await json('--need', '1', '--strict')).toMatchObject({ code: 1, check: 'signers' });
  expect((await run(['verify', folder])).code).toBe(2);
  expect((await run(['verify', folder, prepare().folder, ...members])).code).toBe(1);
  rmSync(join(folder, 'history.jsonl'));
  expect(await json()).toMatchObject({ code: 1, reason: 'the folder has no file history.jsonl' });
});

it('still checks a stamped document that is called statement.json', async () => {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'statement.json'), 'balance');
  writeFileSync(join(folder, 'statement.json.tlog-proof'), proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  const { members } = prepare();
  for (const path of [folder, join(folder, 'statement.json')])
    expect((await run(['verify', path, ...members])).code).toBe(0);
});

it('checks the documents in subfolders beside a lone statement.json', async () => {
  const folder = temporaryDirectory();
  mkdirSync(join(folder, '2026'));
  writeFileSync(join(folder, 'statement.json'), '{}');
  writeFileSync(join(folder, '2026/a.txt'), 'balance');
  writeFileSync(join(folder, '2026/a.txt.tlog-proof'), proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  const { out } = await run(['verify', folder, ...prepare().members, '--json']);
  const { documents } = JSON.parse(out) as { documents: { result: string }[] };
  expect(documents.map(({ result }) => result).sort()).toEqual(['no-proof', 'proven']);
});

it('does not take several zipped histories for documents without proofs', async () => {
  const directory = temporaryDirectory();
  const zips = ['a.zip', 'b.zip'].map((name) => join(directory, name));
  for (const zip of zips) writeFileSync(zip, 'a document');
  expect((await run(['verify', ...zips, ...prepare().members])).code).toBe(1);
  writeFileSync(zips[1]!, zippedProof().zip);
  const { code, out } = await run(['verify', ...zips, ...prepare().members]);
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/not checked as a history[^]*1 of 1 history and 0 of 1 document/),
  ]);
  writeFileSync(zips[0]!, zippedProof().zip);
  const pinned = ['--fingerprint', zippedProof().fingerprint];
  expect((await run(['verify', directory])).code).toBe(2);
  expect((await run(['verify', directory, ...pinned])).code).toBe(0);
  writeFileSync(zips[0]!, zippedProof(['mallory']).zip);
  expect((await run(['verify', directory, ...pinned])).code).toBe(1);
});

it('checks the documents and histories of a folder together', async () => {
  const { folder, members } = prepare();
  writeFileSync(join(folder, 'a.txt'), 'balance');
  writeFileSync(join(folder, 'a.txt.tlog-proof'), proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  writeFileSync(join(folder, 'b.zip'), zippedProof().zip);
  const inner = writeHistoryFolder(join(folder, 'c'), signedHistory(['acme', 'bolt']));
  const good = await run(['verify', folder, ...members]);
  expect([good.code, good.out]).toEqual([0, expect.stringContaining('3 of 3 histories and 1 of 1 document proven')]);

  writeFileSync(join(inner, 'history.jsonl'), '');
  const bad = await run(['verify', folder, ...members, '--json']);
  expect(bad.code).toBe(1);
  expect(JSON.parse(bad.out)).toMatchObject({
    holds: false,
    documents: [{ holds: true }],
    histories: [{ count: 3 }, { count: 3 }, { holds: false, check: 'data' }],
  });

  writeFileSync(join(folder, 'b.zip.tlog-proof'), '');
  expect((await run(['verify', folder, ...members])).out).toContain('FAILED');
});

it.each(['proof.zip', '.'])('does not trust the list in "%s" by itself', async (name) => {
  const real = zippedProof();
  const exitCodes = async (zip: Buffer): Promise<number[]> => {
    const folder = temporaryDirectory();
    for (const [file, bytes] of Object.entries({ ...unzipSync(zip), 'proof.zip': zip }))
      writeFileSync(join(folder, file), bytes);
    const enclosed = ['--members', join(folder, 'unconfirmed-members.txt')];
    const codes = [];
    for (const options of [[], enclosed, ['--fingerprint', real.fingerprint], prepare().members]) {
      codes.push((await run(['verify', join(folder, name), ...options])).code);
    }
    return codes;
  };
  expect(await exitCodes(real.zip)).toEqual([2, 2, 0, 0]);
  expect(await exitCodes(zippedProof(['mallory']).zip)).toEqual([2, 2, 1, 1]);
  expect(await exitCodes(repacked(real.zip, { 'unconfirmed-members.txt': Buffer.from('?') }))).toEqual([2, 2, 1, 0]);
});

it('still checks a stamped zip as a document', async () => {
  const path = join(temporaryDirectory(), 'books.zip');
  writeFileSync(path, 'balance');
  writeFileSync(`${path}.tlog-proof`, proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
  expect((await run(['verify', path, ...prepare().members])).code).toBe(0);
});

describe.each(['proof.zip', '.'])('a history in parts in "%s"', (name) => {
  const { list, fingerprint } = zippedProof();
  const verify = (parts: SignedHistory[], ...options: string[]): ReturnType<typeof run> => {
    const folder = temporaryDirectory();
    const zip = historyZip(parts, list);
    for (const [file, bytes] of Object.entries({ ...unzipSync(zip), 'proof.zip': zip }))
      writeFileSync(join(folder, file), bytes);
    return run(['verify', join(folder, name), '--fingerprint', fingerprint, ...options]);
  };

  it('is reported as one history, also by the client', async () => {
    const parts = threeParts().with(1, signedPart(3, 6, {}, ['bolt', 'corp']));
    const whole = {
      count: 6,
      parts: 3,
      sha256: sha256(Buffer.from(parts.map(({ history }) => history).join(''))).toString('hex'),
    };
    const { out } = await verify(parts, '--json', '--names', prepare().members[1]!);
    expect(JSON.parse(out)).toMatchObject({ holds: true, ...whole, authors: [{ entries: 6 }] });
    expect(out).toContain('each signed by at least 2 of Acme, Bolt and Corp');
    expect(verifyHistoryProof(parts, list)).toMatchObject({ ...whole, entries: { length: 6 } });
  });

  it('is as weak as its weakest part', async () => {
    const parts = threeParts().with(1, signedPart(3, 6, {}, ['corp']));
    expect((await verify(parts, ...prepare().members, '--need', '1')).out).toContain('Weak proof');
  });

  it.each(brokenParts())('is rejected with "%s", also by the client (%#)', async (reason, parts) => {
    const { code, out, err } = await verify(parts);
    expect([code, out]).toEqual([1, '']);
    expect(err).toContain(reason);
    expect(() => verifyHistoryProof(parts, list)).toThrow(reason);
  });
});

it.each(threeParts())('rejects a lone part under the file names of a whole history (%#)', async (part) => {
  const folder = writeHistoryFolder(temporaryDirectory(), part);
  expect((await run(['verify', folder, ...prepare().members])).err).toContain('part is missing');
  expect(() => verifyHistoryProof(part, zippedProof().list)).toThrow('part is missing');
});
