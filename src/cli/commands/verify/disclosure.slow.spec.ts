import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { LINES, entryOf, privateCase } from '../../../../test/support/disclosure.js';
import { repacked, zippedProof } from '../../../../test/support/history-zip.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../test/support/tlog.js';

const FULL = LINES.join('\n');

async function warningsOf(...args: string[]): Promise<string[]> {
  const { code, out } = await run(['verify', ...args, '--fingerprint', zippedProof().fingerprint, '--json']);
  expect(code).toBe(0);
  return (JSON.parse(out) as { warnings: string[] }).warnings;
}

async function reasonOf(...args: string[]): Promise<string> {
  const { code, out } = await run(['verify', ...args, '--fingerprint', zippedProof().fingerprint, '--json']);
  const { holds, reason } = JSON.parse(out) as { holds: boolean; reason: string };
  expect([code, holds]).toEqual([1, false]);
  return reason;
}

it.each([
  { files: [[0, 2, 1]], expected: 'not in the order of the log' },
  { files: [[0, 1, 2, 0, 1]], expected: '2 repeated lines' },
  { files: [[0, 1, 2], [1]], expected: '1 repeated line' },
])('fails with $expected for the lines $files', async ({ files, expected }) => {
  const { zip, save } = privateCase();
  const flags = files.flatMap((lines, at) => [
    '--private',
    save(lines.map((line) => LINES[line]).join('\n'), `${at}.jsonl`),
  ]);
  expect(await reasonOf(zip, ...flags)).toContain(expected);
});

it('accepts a file from each owner, each in its own order', async () => {
  const { zip, save } = privateCase();
  const files = [save(LINES[1]!, 'a.jsonl'), save(`${LINES[0]}\n${LINES[2]}`, 'b.jsonl')];
  expect(await warningsOf(zip, ...files.flatMap((file) => ['--private', file]))).toEqual([]);
});

it('fails beside a disclosure that is only stamped', async () => {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'case.zip'), readFileSync(privateCase().zip));
  writeFileSync(join(folder, 'case.jsonl'), FULL);
  writeFileSync(join(folder, 'case.jsonl.tlog-proof'), proofSignedAt({ acme: 3_000, bolt: 3_000 }, FULL));
  const { code, out } = await run(['verify', folder, '--members', privateCase().save(zippedProof().list)]);
  expect([code, out]).toEqual([1, expect.stringContaining('0 of 1 history and 1 of 1 document')]);
});

it('accepts a line as often as the history has its entry', async () => {
  const lines = [...LINES, LINES[0]!];
  const { zip, save } = privateCase(lines.map((line) => entryOf(line)));
  expect(await warningsOf(zip, '--private', save(lines.join('\n')))).toEqual([]);
});

it('warns of private records without a disclosure, also among several histories', async () => {
  const { zip, fingerprint } = privateCase();
  expect(await warningsOf(zip)).toEqual([expect.stringContaining('No private text was checked')]);
  const { out } = await run(['verify', zip, privateCase().zip, '--fingerprint', fingerprint]);
  expect(out).toMatch(/^WARNING[^]*but read the warnings/);
});

it('fails with another file in the zip, even beside a full disclosure', async () => {
  const { zip, save } = privateCase();
  const path = save(repacked(readFileSync(zip), { 'case.xlsx': Buffer.from('forged') }), 'more.zip');
  expect(await reasonOf(path, '--private', save(FULL))).toContain('not checked: case.xlsx');
});

it('fails with files in the folder that no option names', async () => {
  const folder = temporaryDirectory();
  const save = (name: string, content: string | Uint8Array): string => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    return path;
  };
  for (const [name, bytes] of Object.entries(unzipSync(readFileSync(privateCase().zip)))) save(name, bytes);
  save('.DS_Store', '');
  const args = [folder, '--members', save('mine.txt', zippedProof().list), '--private', save('texts/case.jsonl', FULL)];
  expect(await warningsOf(...args)).toEqual([]);
  save('texts/letter.txt', 'Dear auditor');
  expect(await reasonOf(...args)).toContain('letter.txt');
});

it.each(['.DS_Store', '._case', 'verify.html', 'case.ots', 'unconfirmed-members.txt'])(
  'fails with a disclosure named %s, in a zip, in a folder and among several histories',
  async (name) => {
    const { zip, save } = privateCase([]);
    const hidden = Buffer.from(' '.repeat(100_000) + FULL.replaceAll('"', '""'), 'utf16le');
    const members = ['--members', save(zippedProof().list, 'mine.txt')];
    const packed = save(repacked(readFileSync(zip), { [name]: hidden }), 'more.zip');
    const folder = temporaryDirectory();
    for (const [file, bytes] of Object.entries(unzipSync(readFileSync(packed))))
      writeFileSync(join(folder, file), bytes);
    for (const path of [packed, folder]) {
      expect(await reasonOf(path, ...members)).toContain(`not checked: ${name}`);
      expect((await run(['verify', zip, path, ...members])).out).toMatch(
        /"coverage" failed[^]*Not everything is proven/,
      );
    }
  },
);

it('does not warn of ordinary system files in a zip', async () => {
  const { zip, save } = privateCase([]);
  const path = save(repacked(readFileSync(zip), { '.DS_Store': Buffer.from('view') }), 'more.zip');
  expect(await warningsOf(path)).toEqual([]);
});
