import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/node-process.js';
import { temporaryDirectory } from '../support/temp-dir.js';

it('in a fresh clone the commands of the manual work after `npm ci` and `npm start`', async () => {
  const clone = join(temporaryDirectory(), 'Meine Projekte', 'minichain');
  execFileSync('git', ['clone', '--quiet', '--depth=1', pathToFileURL('.').href, clone]);
  execFileSync('npm', ['ci', '--no-audit', '--no-fund', '--prefer-offline'], { cwd: clone, stdio: 'ignore' });
  const started = await ClusterProcess.start(temporaryDirectory(), { program: [join(clone, 'scripts/start.mjs')] });
  expect(await started.stop()).toBe(0);
  const options = ['--class-host', '127.0.0.1', '--class-port', String(await freePort())];
  const program = [join(clone, 'scripts/minichain.mjs'), 'cluster'];
  const lesson = await ClusterProcess.start(temporaryDirectory(), { program, options });
  const page = await fetch((await lesson.get<ClassView>(1, '/class')).url);
  expect(await page.text()).toContain('<html');
  expect(await lesson.stop()).toBe(0);
  execFileSync('node_modules/.bin/vitest', ['run', 'test/contract/commands.spec.ts'], { cwd: clone, stdio: 'inherit' });
});
