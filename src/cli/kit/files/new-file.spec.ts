import { appendFileSync, linkSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { checkNewFile, writeNewFile } from './new-file.js';

vi.mock('node:fs', { spy: true });

it.each([checkNewFile, writeNewFile<void>])('leaves nothing on a full disk (%#)', async (write) => {
  const folder = temporaryDirectory();
  vi.mocked(writeFileSync).mockImplementationOnce((path) => {
    appendFileSync(path, 'half');
    throw Object.assign(new Error(), { code: 'ENOSPC' });
  });
  await expect(write(join(folder, 'a.zip'), (append) => append(Buffer.from('new')))).rejects.toThrow(
    'no space is left',
  );
  expect(readdirSync(folder)).toEqual([]);
});

it('keeps a file that appears at the last moment, also without hard links', async () => {
  const path = join(temporaryDirectory(), 'a.zip');
  vi.mocked(linkSync).mockImplementationOnce(() => {
    writeFileSync(path, 'theirs');
    throw new Error('EPERM');
  });
  await expect(writeNewFile(path, (append) => append(Buffer.from('new')))).rejects.toThrow('already exists');
  expect(readFileSync(path, 'utf8')).toBe('theirs');
});
