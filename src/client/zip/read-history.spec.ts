import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repacked, unpackHistory, zippedProof } from '../../../test/support/history-zip.js';
import { needOf } from '../../../test/support/programs.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { MAX_ZIP_BYTES } from './entries.js';

const { zip } = zippedProof();
const original = unpackHistory(zip);
const NOTHING = new Uint8Array();
const infoZip = needOf('zip');

/** Overwrites a field in the directory's first header. */
function patched(bytes: Buffer, offset: number, value: number): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeUInt32LE(value, copy.readUInt32LE(copy.length - 6) + offset);
  return copy;
}

it.each([
  ['proof\\', 'proof\\desktop.ini'],
  ['Zürich/proof/', '__MACOSX/Zürich/proof/._acme.sig'],
  ['./', './'],
])('finds the proof under %s, next to %s', (prefix, extra) => {
  expect(unpackHistory(repacked(zip, { [extra]: NOTHING }, prefix))).toEqual(original);
});

it.each([0, 1_000_000])('unpacks a history of %i incompressible bytes', (size) => {
  const bytes = randomBytes(size);
  const { files } = unpackHistory(repacked(zip, { 'history.jsonl': bytes }))!;
  expect(bytes.equals(files.get('history.jsonl')!)).toBe(true);
});

describe.skipIf(infoZip.isMissing)(`Info-ZIP${infoZip.note}`, () => {
  const pack = (options: string): Buffer => {
    const cwd = temporaryDirectory();
    for (const [name, bytes] of original!.files) writeFileSync(join(cwd, name), bytes);
    return execFileSync('sh', ['-c', `echo comment | zip -qr ${options} new.zip . && cat new.zip`], { cwd });
  };
  it.each(['-9', '-0', '-fz', '-fd', '-z'])('reads the result of zip %s', (options) => {
    expect(unpackHistory(pack(options))).toEqual(original);
  });
  it('explains a password', () => {
    expect(() => unpackHistory(pack('-P secret'))).toThrow('is encrypted: unpack it yourself');
  });
});

it.each(['History.JSONL', './history.jsonl', 'other/history.jsonl', 'history.jsonl. ', 'history.jsonX'])(
  'refuses a second history named "%s"',
  (name) => {
    const text = repacked(zip, { [name]: NOTHING })
      .toString('latin1')
      .replaceAll('jsonX', 'jsonl');
    expect(() => unpackHistory(Buffer.from(text, 'latin1'))).toThrow('several files named history.jsonl');
  },
);

it('refuses a zip that is cut off anywhere', () => {
  for (let end = 2; end < zip.length; end++) expect(() => unpackHistory(zip.subarray(0, end))).toThrow('cut off');
});

it.each([
  ['another kind of file', Buffer.from('<html>')],
  ['other than Deflate', patched(zip, 10, 12)],
  ['damaged', patched(zip, 16, 0)],
  ['larger than 32 MiB', patched(zip, 24, MAX_ZIP_BYTES)],
  ['more than it declares', patched(repacked(zip, { 'history.jsonl': new Uint8Array(MAX_ZIP_BYTES + 1) }), 24, 100)],
  ['more than 1,000 files', repacked(zip, Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [at, NOTHING])))],
])('says "%s"', (message, bytes) => {
  expect(() => unpackHistory(bytes)).toThrow(message);
});
