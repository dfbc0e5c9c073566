import { appendFileSync, linkSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { checkNewFile, writeNewFile } from './new-file.js';

vi.mock('node:fs', { spy: true });

it.each([checkNewFile, writeNewFile])('leaves nothing on a full disk (%#)', (write) => {
  const folder = temporaryDirectory();
  vi.mocked(writeFileSync).mockImplementationOnce((path) => {
    appendFileSync(path, 'half');
    throw Object.assign(new Error(), { code: 'ENOSPC' });
  });
  expect(() => write(join(folder, 'a.zip'), Buffer.from('new'))).toThrow('no space is left');
  expect(readdirSync(folder)).toEqual([]);
});

it('keeps a file that appears at the last moment, also without hard links', () => {
  const path = join(temporaryDirectory(), 'a.zip');
  vi.mocked(linkSync).mockImplementationOnce(() => {
    writeFileSync(path, 'theirs');
    throw new Error('EPERM');
  });
  expect(() => writeNewFile(path, Buffer.from('new'))).toThrow('already exists');
  expect(readFileSync(path, 'utf8')).toBe('theirs');
});
