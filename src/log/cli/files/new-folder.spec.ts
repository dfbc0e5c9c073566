import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { checkNewFolder, writeNewFolder } from './new-folder.js';

it.each(['.DS_Store', 'desktop.ini', 'Desktop.ini', 'Thumbs.db', '._notes', 'lost+found'])(
  'a folder that contains only %s counts as empty',
  async (name) => {
    const folder = temporaryDirectory();
    writeFileSync(join(folder, name), '');
    await writeNewFolder(folder, (add) => add('a.txt', 'text'));
    expect(readFileSync(join(folder, 'a.txt'), 'utf8')).toBe('text');
  },
);

it.each(['.env', 'my desktop.ini'])('a folder that contains %s does not count as empty', async (name) => {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, name), '');
  await expect(checkNewFolder(folder)).rejects.toThrow('is not an empty folder');
});
