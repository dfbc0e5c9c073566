import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

// The packing step uses GNU cp.
it.runIf(process.platform === 'linux')("the image's user can read the files of a clone made with umask 027", () => {
  const [clone, out] = [temporaryDirectory(), temporaryDirectory()];
  const own = ['package.json', 'dist/tab/minichain.html'];
  for (const file of own) {
    mkdirSync(dirname(join(clone, file)), { recursive: true, mode: 0o750 });
    writeFileSync(join(clone, file), '{ "files": [] }', { mode: 0o640 });
  }
  const script =
    'sh scripts/copy-native.sh "$1" "$2" && cp --parents -r scripts/{copy-*,export.sh,licences,node/package.json} .npmrc package-lock.json "$2"';
  execFileSync('bash', ['-c', `${script} && chmod -R o= "$2"`, 'sh', `linux-${process.arch}`, clone]);
  const step = /^RUN (node scripts\/copy-package.*)$/m.exec(
    readFileSync('Dockerfile', 'utf8').replaceAll('\\\n', ''),
  )![1]!;
  const env = { PATH: process.env['PATH'], HOME: out, OUT: out };
  execFileSync('sh', ['-c', step.replaceAll('/tmp', '"$OUT"')], { cwd: clone, env });

  const files = readdirSync(join(out, 'app'), { recursive: true, encoding: 'utf8' });
  expect(files).toEqual(expect.arrayContaining(own));
  expect(files.filter((file) => (statSync(join(out, 'app', file)).mode & 0o004) === 0)).toEqual([]);
});
