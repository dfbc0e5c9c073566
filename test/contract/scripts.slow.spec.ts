import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

// After `su` or `sudo -u`, HOME may still belong to another user. The test puts a folder in place of buf's
// configuration file, so that reading it fails even for root.
it('buf reads nothing from the home directory, which may belong to another user', () => {
  const home = temporaryDirectory();
  mkdirSync(join(home, '.config/buf/config.yaml'), { recursive: true });
  const env = { PATH: process.env['PATH'], HOME: home };
  const { status, stderr } = spawnSync('npm', ['run', '--silent', 'check:proto'], { env, encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
});
