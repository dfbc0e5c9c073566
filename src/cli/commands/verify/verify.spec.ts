import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { versionsOf } from '../../../../test/support/member-versions.js';
import { linux } from '../../../../test/support/programs.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../test/support/tlog.js';
import { fingerprintOfVersions, writeExport } from '../../../log/consensus/membership/export.js';
import * as pairing from '../../../log/consensus/proofs/log/pair-files.js';

const VERSIONS = versionsOf([['acme'], ['acme', 'bolt', 'corp']]);

function verify(times: Readonly<Record<string, number>>, ...options: string[]): ReturnType<typeof run> {
  const directory = temporaryDirectory();
  const [proof, list] = [join(directory, 'paid.tlog-proof'), join(directory, 'auditor.txt')];
  writeFileSync(proof, proofSignedAt(times));
  writeFileSync(list, writeExport(VERSIONS));
  return run(['verify', proof, '--members', list, ...options]);
}

it('accepts a weak proof if told to, and prints the condition and the reason first', async () => {
  const { code, out } = await verify({ acme: 1_000 }, '--allow-weak');
  expect(code).toBe(0);
  expect(out).toMatch(/^This is valid only if the members confirm[^]*\nWeak proof: [^]*existed by/);
  expect(out).toContain(fingerprintOfVersions(VERSIONS));
});

it.each([[[]], [['--allow-weak', '--strict']]])('rejects only weak proofs with %j', async (flags) => {
  const weak = await verify({ acme: 1_000 }, ...flags, '--json');
  expect([weak.code, JSON.parse(weak.out)]).toMatchObject([1, { holds: false, check: 'signers' }]);
  const full = await verify({ acme: 3_000, bolt: 3_000 }, ...flags, '--json');
  expect([full.code, JSON.parse(full.out)]).toMatchObject([
    0,
    { grade: 'full', fingerprint: fingerprintOfVersions(VERSIONS) },
  ]);
});

it('does not let --need accept a former member', async () => {
  const [folder] = folderOf({ 'paid.tlog-proof': proofSignedAt({ acme: 1_000 }) });
  const list = join(folder, 'auditor.txt');
  writeFileSync(
    list,
    writeExport(
      versionsOf([
        ['acme', 'bolt', 'corp'],
        ['bolt', 'corp'],
      ]),
    ),
  );
  const { code, err } = await run(['verify', join(folder, 'paid.tlog-proof'), '--members', list, '--need', '1']);
  expect([code, err]).toEqual([1, expect.stringContaining('--allow-weak')]);
});

type Row = { document: string | null; proof: string; result: string };

const SIGNED = { acme: 3_000, bolt: 3_000 };

/**
 * Creates a folder with these files and an export of the member list.
 * @returns the arguments for `verify`: the folder, followed by the --members option.
 */
function folderOf(files: Readonly<Record<string, string>>): [string, string, string] {
  const directory = temporaryDirectory();
  for (const [name, content] of Object.entries({ ...files, 'auditor.txt': writeExport(VERSIONS) })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return [directory, '--members', join(directory, 'auditor.txt')];
}

const stamped = (name: string, content = name): Record<string, string> => ({
  [name]: content,
  [`${name}.tlog-proof`]: proofSignedAt(SIGNED, content),
});

it('pins the fingerprint', async () => {
  const pinned = await verify(SIGNED, '--fingerprint', fingerprintOfVersions(VERSIONS));
  expect([pinned.code, pinned.out]).toEqual([0, expect.stringMatching(/^The text "paid" existed by/)]);
  const other = await verify(SIGNED, '--fingerprint', '0'.repeat(40), '--json');
  expect([other.code, JSON.parse(other.out)]).toMatchObject([1, { check: 'fingerprint' }]);
  expect((await verify(SIGNED, '--fingerprint', '3f9a')).code).toBe(2);
});

it('treats --signers as --members', async () => {
  const [folder, , list] = folderOf(stamped('a.pdf'));
  const withMembers = await run(['verify', join(folder, 'a.pdf'), '--members', list]);
  expect(withMembers.code).toBe(0);
  expect(await run(['verify', join(folder, 'a.pdf'), '--signers', list])).toEqual(withMembers);
});

it('gives each document of a folder its own result', async () => {
  const [folder, ...options] = folderOf({
    ...stamped('2026/a.pdf'),
    ...stamped('changed.pdf'),
    'changed.pdf': 'another amount',
    'renamed.pdf': 'b',
    'from-mail.tlog-proof': proofSignedAt(SIGNED, 'b'),
    'unstamped.pdf': 'c',
    'lost.pdf.tlog-proof': proofSignedAt(SIGNED, 'lost'),
    'weak.pdf': 'weak',
    'weak.pdf.tlog-proof': proofSignedAt({ acme: 1_000 }, 'weak'),
    '2026/a.pdf.our-log.ots': 'ots',
    '2026/a.pdf.tlog-proof.old1': proofSignedAt({ eve: 1 }, '2026/a.pdf'),
  });
  symlinkSync(folder, join(folder, 'loop'));
  const { code, out } = await run(['verify', folder, ...options, '--json']);
  const { holds, documents, ignored } = JSON.parse(out) as {
    holds: boolean;
    documents: Row[];
    ignored: { path: string }[];
  };
  expect([code, holds]).toEqual([1, false]);
  expect(documents.map(({ document, proof, result }) => `${basename(document ?? proof)} ${result}`)).toEqual([
    'a.pdf proven',
    'changed.pdf failed',
    'loop failed',
    'lost.pdf.tlog-proof no-document',
    'renamed.pdf proven',
    'unstamped.pdf no-proof',
    'weak.pdf failed',
  ]);
  expect(ignored.map(({ path }) => basename(path))).toEqual([
    'a.pdf.our-log.ots',
    'a.pdf.tlog-proof.old1',
    'auditor.txt',
  ]);
});

it('finds the proofs of several files, and succeeds only if all are valid', async () => {
  const [folder, ...options] = folderOf({ ...stamped('a.pdf'), ...stamped('b.pdf'), 'c.pdf': 'c' });
  const [a, b, c] = [join(folder, 'a.pdf'), join(folder, 'b.pdf.tlog-proof'), join(folder, 'c.pdf')];
  const good = await run(['verify', a, b, a, ...options]);
  expect([good.code, good.out]).toEqual([0, expect.stringMatching(/^This is valid only if[^]*valid: 2 proven\.\n$/)]);
  expect((await run(['verify', a, c, ...options])).code).toBe(1);
  expect((await run(['verify', a, `${c}x`, ...options])).code).toBe(2);
});

it('keeps only the content of proofs, and still explains changed line breaks', async () => {
  const pairFiles = vi.spyOn(pairing, 'pairFiles');
  onTestFinished(() => pairFiles.mockRestore());
  const folder = folderOf({ ...stamped('a.pdf'), 'b.txt': 'paid\r\n', 'b.txt.tlog-proof': proofSignedAt(SIGNED) });
  expect((await run(['verify', ...folder, '--json'])).out).toContain('only in line breaks');
  const kept = pairFiles.mock.lastCall![0].filter(({ bytes }) => bytes !== undefined);
  expect(kept.map(({ path }) => basename(path))).toEqual(['a.pdf.tlog-proof', 'b.txt.tlog-proof']);
});

it.each([
  ['gone.pdf', 'no such file'],
  ['link.pdf', 'link to a missing file'],
  ['gr\uFFFDn.pdf', 'rename it'],
])('checks the other files if %s cannot be found', async (name, reason) => {
  const [folder, ...options] = folderOf(stamped('a.pdf'));
  symlinkSync('nowhere', join(folder, 'link.pdf'));
  const { code, out } = await run(['verify', join(folder, name), join(folder, 'a.pdf'), ...options, '--json']);
  const documents = [{ result: 'proven' }, { result: 'failed', reason: expect.stringContaining(reason) }];
  expect([code, JSON.parse(out)]).toMatchObject([2, { holds: false, documents }]);
});

it('does not report an empty folder as proven', async () => {
  const { code, out } = await run(['verify', ...folderOf({})]);
  expect([code, out]).toEqual([1, expect.stringContaining('no document or proof')]);
});

it.skipIf(linux.isMissing)(`reports a file whose name is not UTF-8${linux.note}`, async () => {
  const [folder, ...options] = folderOf({});
  writeFileSync(Buffer.concat([Buffer.from(`${folder}/`), Buffer.from('Müller.pdf', 'latin1')]), 'text');
  const { code, out } = await run(['verify', folder, ...options]);
  expect([code, out]).toEqual([1, expect.stringMatching(/its\s+name\s+is\s+not\s+UTF-8/)]);
  expect(out).not.toContain('it was changed');
});
