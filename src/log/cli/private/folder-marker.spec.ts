import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { PRIVATE_FILE_NAME, privateMarkerName } from '../../common/records/private-record.js';
import { listPrivateFiles } from './scan-files.js';

it('lists no marker unless it has content, and accepts a folder that retention has emptied', () => {
  const folder = temporaryDirectory();
  const [marker, notes] = [join(folder, privateMarkerName('0123456789abcdef')), join(folder, 'notes.txt')];
  writeFileSync(notes, '');
  expect(() => listPrivateFiles(folder)).toThrow('has no files of private records');
  writeFileSync(marker, '');
  expect(listPrivateFiles(folder)).toEqual({ files: [], others: [notes] });
  writeFileSync(marker, 'a text\n');
  expect(listPrivateFiles(folder)).toEqual({ files: [marker], others: [notes] });
  // 0.5.0 knows only this pattern.
  expect(basename(marker)).toMatch(PRIVATE_FILE_NAME);
});
