// Whatever zip `verify` accepts, other programs must unpack to the files that it has checked or named.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, writeFileSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { unlessInvalid } from '../../src/consensus/proofs/proof-error.js';
import { HAS_DATA_DESCRIPTOR, UNICODE_PATH_FIELD } from '../../src/log/client/zip/entries.js';
import { unpackHistory, zippedProof } from '../support/history-zip.js';
import { needOf } from '../support/programs.js';
import { scaled } from '../support/scale.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import {
  entryOf,
  field,
  hiding,
  localBytesOf,
  unicodePath,
  zipOf,
  type EntryPlan,
  type ZipPlan,
} from '../support/zip-plan.js';

const tools = needOf('unzip', 'zip', '7z', 'bsdtar', 'python3');
const { files } = unpackHistory(zippedProof().zip)!;
const FORGED = Buffer.from('forged\n');

/** bsdtar cannot seek in a pipe, so it never sees the directory. */
const UNPACKERS = ['unzip -o ../a.zip', '7z x -y ../a.zip', 'cat ../a.zip | bsdtar -xf -'];

const anyStyle = fc.record({
  folder: fc.constantFrom('', 'case/'),
  isStored: fc.boolean(),
  hasDescriptor: fc.boolean(),
  isZip64: fc.boolean(),
});
const HONEST = [...files, ['.DS_Store', Buffer.from('metadata')] as const];

const otherName = fc.oneof(
  fc.constant(`${'./'.repeat(2041)}history.jsonlX/.DS_Store`),
  fc.constantFrom('notes.txt', '.DS_Store', 'case', 'case/', '../history.jsonl', 'history.jsonl/', 'history.jsonl/a'),
  fc
    .tuple(fc.constantFrom('', 'case/', './', '/'), fc.constantFrom('', '\0.DS_Store', ';1', '\x01', '.', '.bak'))
    .map(([folder, end]) => `${folder}history.jsonl${end}`),
);
const headers = fc.subarray(['local', 'central'] as const, { minLength: 1 });
const place = fc.nat({ max: files.size });
const forgedZip = zipOf({ entries: [entryOf('history.jsonl', FORGED)] });

type Edit = (plan: ZipPlan) => unknown;
const editOf = <T extends unknown[]>(
  values: { [K in keyof T]: fc.Arbitrary<T[K]> },
  edit: (plan: ZipPlan, ...values: T) => unknown,
): fc.Arbitrary<Edit> =>
  fc.tuple<T>(...values).map((drawn) => Object.assign((plan: ZipPlan) => edit(plan, ...drawn), { drawn }));

const anyEdit = fc.oneof(
  editOf([place, otherName, headers], ({ entries }, at, name, which) => {
    for (const key of which) Object.assign(entries[at]![key] ?? {}, { name });
  }),
  editOf([place, otherName, headers], ({ entries }, at, name, which) => {
    for (const key of which) entries[at]![key]?.extra.push(unicodePath(entries[at]![key].name, name));
  }),
  editOf([place, otherName, fc.boolean()], ({ entries }, at, name, isListed) =>
    entries.splice(at, 0, { ...entryOf(name, FORGED), ...(!isListed && { central: undefined }) }),
  ),
  editOf([place, otherName, fc.boolean()], ({ entries }, at, name, hasDescriptor) =>
    entries.splice(at, 0, hiding('Thumbs.db', entryOf(name, FORGED), hasDescriptor)),
  ),
  editOf(
    [fc.constantFrom('', 'case/'), fc.constantFrom('h\xd5story', 'hi\x98story', 'hi\xffstory')],
    ({ entries }, folder, name) =>
      entries.push({ ...entryOf(Buffer.from(`${folder}${name}.jsonl`, 'latin1'), FORGED), host: 0 }),
  ),
  editOf(
    [place, fc.constantFrom(0o120777, 0o40755, 0o100600, 0), fc.constantFrom(0, 0x10, 0x20)],
    (plan, at, mode, dos) => {
      plan.entries[at]!.attributes = mode * 0x10000 + dos;
    },
  ),
  // libarchive takes this field for the attributes of a link.
  editOf([place], ({ entries }, at) =>
    entries[at]!.local.extra.push(field(0x6c78, Buffer.from('0514030000ffa1', 'hex'))),
  ),
  editOf(
    [place, headers, fc.constantFrom('flags', 'method', 'crc', 'size', 'packedSize'), fc.constantFrom(0, 1, 8, 9, 32)],
    ({ entries }, at, which, name, value) => {
      for (const key of which) Object.assign(entries[at]![key] ?? {}, { [name]: value });
    },
  ),
  editOf(
    [
      fc.constantFrom('before', 'comment', 'after'),
      fc.constantFrom(forgedZip, localBytesOf(entryOf('history.jsonl', FORGED)), Buffer.alloc(40), Buffer.from('text')),
    ],
    (plan, where, bytes) => (plan[where] = bytes),
  ),
  editOf([place], ({ entries }, at) => entries.push(...entries.splice(at, 1))),
);

function unpackWith(command: string, directory: string): { unpacked: Dirent[]; stderr: string } {
  const cwd = join(directory, String(UNPACKERS.indexOf(command)));
  mkdirSync(cwd);
  const { stderr } = spawnSync('sh', ['-c', command], { cwd, input: '', encoding: 'utf8' });
  const unpacked = readdirSync(cwd, { recursive: true, withFileTypes: true }).filter((entry) => !entry.isDirectory());
  return { unpacked, stderr };
}

/** Debian's unzip 6.0-28 gives up on a valid zip in which a file has a data descriptor and a Unicode path. */
function isFalseAlarm({ entries }: ZipPlan, stderr: string): boolean {
  const isAffected = ({ local, central }: EntryPlan): boolean =>
    (local.flags & HAS_DATA_DESCRIPTOR) !== 0 &&
    [...local.extra, ...(central?.extra ?? [])].some((extra) => extra.readUInt16LE() === UNICODE_PATH_FIELD);
  return stderr.includes('possible zip bomb') && entries.some(isAffected);
}

/** @returns whether the zip was accepted. */
function checkReadings(plan: ZipPlan): boolean {
  const zip = zipOf(plan);
  const history = unlessInvalid(() => unpackHistory(zip));
  // `verify` also rejects a zip without the history's lines, whose name is then free for other files to share.
  if (!history?.files.has('history.jsonl')) return false;
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'a.zip'), zip);
  for (const command of UNPACKERS) {
    const { unpacked, stderr } = unpackWith(command, directory);
    const hasGivenUp = isFalseAlarm(plan, stderr);
    for (const [name, bytes] of history.files) {
      // Only these files are read, because the name of another may not be UTF-8.
      const copies = unpacked
        .filter((entry) => entry.name === name)
        .map((entry) => entry.isFile() && readFileSync(join(entry.parentPath, name), 'hex'));
      if (hasGivenUp && copies.length === 0) continue;
      expect(copies, `${command}: ${name}`).toEqual([Buffer.from(bytes).toString('hex')]);
    }
    if (hasGivenUp) continue;
    expect(unpacked.length, command).toBe(history.files.size + history.ignored.length + history.harmless.length);
  }
  return true;
}

describe.skipIf(tools.isMissing)(`zips and other programs${tools.note}`, () => {
  it('an edited zip is refused, or unpacks to the bytes that were checked', async () => {
    const results: boolean[] = [];
    const property = fc.property(anyStyle, fc.array(anyEdit, { minLength: 1, maxLength: 2 }), (style, edits) => {
      const plan = { ...style, entries: HONEST.map(([name, bytes]) => entryOf(style.folder + name, bytes, style)) };
      for (const edit of edits) edit(plan);
      results.push(checkReadings(plan));
    });
    await fc.assert(property, { numRuns: scaled(400, 10_000) });
    expect(new Set(results)).toEqual(new Set([true, false]));
  });

  it.each([
    'zip -qr -9 ../a.zip .',
    'zip -qr -0 ../a.zip .',
    'zip -qr -fz ../a.zip .',
    'zip -qr -fd ../a.zip .',
    'echo comment | zip -qrz ../a.zip .',
    'zip -qr - . | cat >../a.zip',
    'zip -qr -0 - . | cat >../a.zip',
    '7z a ../a.zip .',
    '7z a -mx=0 -mcu=on ../a.zip .',
    'bsdtar -a -cf ../a.zip *',
    'bsdtar --format zip --options zip64 -cf - * >../a.zip',
    'python3 -m zipfile -c ../a.zip *',
  ])('a history that is packed again with `%s` passes', (command) => {
    const cwd = join(temporaryDirectory(), 'files');
    mkdirSync(join(cwd, 'Prüfung 7'), { recursive: true });
    for (const [name, bytes] of files) writeFileSync(join(cwd, 'Prüfung 7', name), bytes);
    execFileSync('sh', ['-c', command], { cwd, env: { ...process.env, LC_ALL: 'C.UTF-8' } });
    expect(unpackHistory(readFileSync(join(cwd, '../a.zip')))).toEqual({ files, ignored: [], harmless: [] });
  });

  it('a password is explained', () => {
    const cwd = temporaryDirectory();
    for (const [name, bytes] of files) writeFileSync(join(cwd, name), bytes);
    const zip = execFileSync('sh', ['-c', 'zip -qr -P secret a.zip . && cat a.zip'], { cwd });
    expect(() => unpackHistory(zip)).toThrow('is encrypted: unpack it yourself');
  });
});
