import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { repacked, unpackHistory, zippedProof } from '../../../../test/support/history-zip.js';
import {
  entryOf,
  field,
  hiding,
  unicodePath,
  zipOf,
  type EntryPlan,
  type HeaderPlan,
  type Style,
} from '../../../../test/support/zip-plan.js';
import { MAX_ZIP_BYTES } from './entries.js';

const { zip } = zippedProof();
const { files } = unpackHistory(zip)!;
const NOTHING = new Uint8Array();
const FORGED = Buffer.from('forged');

const honest = (style?: Style): EntryPlan[] => [...files].map(([name, bytes]) => entryOf(name, bytes, style));
const withEntries = (...added: EntryPlan[]): Buffer => zipOf({ entries: [...honest(), ...added] });

/** Changes the first file, which is the history. */
function edited(local: Partial<HeaderPlan>, central = local, attributes?: number): Buffer {
  const [first, ...rest] = honest() as [EntryPlan];
  const headers = { local: { ...first.local, ...local }, central: { ...first.central!, ...central } };
  return zipOf({ entries: [{ ...first, ...headers, attributes: attributes ?? first.attributes }, ...rest] });
}

describe('an honest zip', () => {
  it.each([
    ['proof\\', 'proof\\desktop.ini', ['proof/desktop.ini']],
    ['Zürich/proof/', '__MACOSX/Zürich/proof/._acme.sig', ['__MACOSX/Zürich/proof/._acme.sig']],
    ['', 'META-INF/MANIFEST.MF', ['META-INF/MANIFEST.MF']],
    ['account:42/', 'account:42/', []],
    ['./', './', []],
  ])('has its proof under %s, next to %s', (prefix, extra, harmless) => {
    expect(unpackHistory(repacked(zip, { [extra]: NOTHING }, prefix))).toEqual({ files, ignored: [], harmless });
  });

  it.each([
    ['code page 437', '50728166756e67', 'Prüfung'],
    ['Shift JIS, with the byte of a backslash', '955c8e86', '表紙'],
    ['ASCII', '5f5f2031', '合同 1'],
  ])('may have a folder in %s beside its Unicode name', (_, hex, folder) => {
    const entries = [...files].map(([name, bytes]) => {
      const plain = Buffer.concat([Buffer.from(hex, 'hex'), Buffer.from(`/${name}`)]);
      return entryOf(plain, bytes, { extra: [unicodePath(plain, `${folder}/${name}`)] });
    });
    expect(unpackHistory(zipOf({ entries }))?.files).toEqual(files);
  });

  it('may have other files whose names differ in one byte of a code page', () => {
    const others = ['M\x81ller.pdf', 'M\x94ller.pdf'].map((name) => entryOf(Buffer.from(name, 'latin1'), NOTHING));
    expect(unpackHistory(withEntries(...others))?.ignored).toHaveLength(2);
  });

  it('may mark its descriptors only before the data, as our older zips do', () => {
    const entries = honest({ hasDescriptor: true });
    for (const { central } of entries) central!.flags = 0;
    expect(unpackHistory(zipOf({ entries }))?.files).toEqual(files);
  });

  it.each([0, 1_000_000])('may have a history of %i incompressible bytes', (size) => {
    const bytes = randomBytes(size);
    const unpacked = unpackHistory(repacked(zip, { 'history.jsonl': bytes }))!.files;
    expect(bytes.equals(unpacked.get('history.jsonl')!)).toBe(true);
  });
});

describe('a zip that programs may unpack differently', () => {
  const forgedZip = zipOf({ entries: [entryOf('history.jsonl', FORGED)] });
  const alias = (name: string, shown: string): EntryPlan =>
    entryOf(name, FORGED, { extra: [unicodePath(name, shown)] });
  const descriptor = entryOf('', NOTHING, { hasDescriptor: true, isStored: true }).body;
  const zip64 = zipOf({ entries: honest(), isZip64: true });
  zip64.writeUInt32LE(0x10001, zip64.length - 14);

  it.each([
    ['a second name for .DS_Store', withEntries(alias('.DS_Store', 'history.jsonl'))],
    ['a second name for a_b', withEntries(alias('a_b', 'a__b'))],
    ['different names', edited({ name: 'history.jsonX' }, {})],
    ['a NUL character', withEntries(entryOf('history.jsonl\0.DS_Store', FORGED))],
    ['can stand for another', withEntries(entryOf('HISTOR~1.JSO', FORGED))],
    ['can stand for another', withEntries(entryOf('a/../notes.txt', FORGED))],
    ['several entries named notes.txt', withEntries(entryOf('notes.txt', FORGED), entryOf('./Notes.txt', NOTHING))],
    ['several entries named notes', withEntries(entryOf('notes', FORGED), entryOf('notes/a', NOTHING))],
    ['does not account for', withEntries({ ...entryOf('history.jsonl', FORGED), central: undefined })],
    ['does not account for', withEntries(hiding('.DS_Store', entryOf('history.jsonl', FORGED), true))],
    ['does not account for', withEntries(hiding('.DS_Store', entryOf('history.jsonl', FORGED), false))],
    ['more than 255 bytes', withEntries(entryOf(`${'./'.repeat(2041)}history.jsonlX/.DS_Store`, FORGED))],
    ['several files named history.jsonl', withEntries(entryOf(Buffer.from('h\xd5story.jsonl', 'latin1'), FORGED))],
    ['several entries named _', withEntries(alias('_', 'ü'), entryOf('_/a', FORGED))],
    ['does not account for', withEntries(entryOf('a', descriptor, { hasDescriptor: true, isStored: true }))],
    ['does not account for', zipOf({ before: forgedZip, entries: honest() })],
    ['does not account for', Buffer.concat([forgedZip, zip])],
    ['does not account for', zipOf({ entries: [entryOf('a', FORGED)], comment: zip })],
    ['does not account for', Buffer.concat([zip, FORGED])],
    ['two end records', zip64],
    ['headers contradict', edited({ size: 1 }, {})],
    ['headers contradict', edited({ method: 0 }, {})],
    ['a link', edited({}, {}, 0o120777 * 0x10000)],
    ['neither a plain file', edited({}, {}, 0x10)],
    ['extra field (0x6c78)', edited({ extra: [field(0x6c78, Buffer.alloc(7))] }, {})],
    ['a rare feature', edited({ flags: 0x20 })],
  ])('is refused for "%s" (%#)', (cause, bytes) => {
    expect(() => unpackHistory(bytes)).toThrow(cause);
    expect(() => unpackHistory(bytes)).toThrow('unpack it yourself, and check the folder');
  });

  it.each([
    ...[
      'history.jsonl',
      'History.JSONL',
      './history.jsonl',
      'other/history.jsonl',
      'history.jsonl. ',
      'history.jsonl/',
    ],
    ...['history.jsonl;1', 'history.jsonl::$DATA', 'C:history.jsonl', 'hiſtory.jsonl', 'his\x01tory.jsonl'],
  ])('is refused for a second history named %j', (name) => {
    expect(() => unpackHistory(withEntries(entryOf(name, NOTHING)))).toThrow('several files named history.jsonl');
  });
});

it('refuses a zip that is cut off anywhere', () => {
  for (let end = 2; end < zip.length; end++) expect(() => unpackHistory(zip.subarray(0, end))).toThrow('cut off');
});

it.each([
  ['another kind of file', Buffer.from('<html>')],
  ['other than Deflate', edited({ method: 12 })],
  ['damaged', edited({ crc: 0 })],
  ['larger than 32 MiB', edited({ size: MAX_ZIP_BYTES })],
  ['more than it declares', edited({ size: 100 })],
  ['more than 1,000 files', repacked(zip, Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [at, NOTHING])))],
])('says "%s"', (message, bytes) => {
  expect(() => unpackHistory(bytes)).toThrow(message);
});

it('does not unpack a bomb that lies beside the history', () => {
  const bomb = entryOf('notes.txt', NOTHING, { hasDescriptor: true });
  bomb.central!.size = 2 ** 30;
  bomb.body.writeUInt32LE(2 ** 30, bomb.body.length - 4);
  expect(() => unpackHistory(withEntries(bomb))).toThrow('more than 256 MiB of files beside the history');
});
