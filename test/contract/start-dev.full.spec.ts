import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

/** Compiles one source file. It does not end while the file `hold` exists. */
const BUILD = `
  import { existsSync, readFileSync, writeFileSync } from 'node:fs';
  import { setTimeout } from 'node:timers/promises';
  const source = readFileSync('src/core/version.ts', 'utf8');
  console.log('compiling ' + source);
  while (existsSync('hold')) await setTimeout(10);
  writeFileSync('built', String(new Function('return ' + source)()));`;
const CLUSTER = `
  import { readFileSync } from 'node:fs';
  const version = readFileSync('built', 'utf8');
  process.on('SIGTERM', () => process.stdout.write('stopped ' + version + '\\n', () => process.exit(0)));
  console.log('running ' + version + ': ' + process.argv.slice(2).join());
  setInterval(() => {}, 1000);`;
const PAGE_SERVER = `process.send('http://127.0.0.1:5173'); setInterval(() => {}, 1000);`;

it('`npm run start:dev` rebuilds and restarts after each change, survives a syntax error, and stops the cluster', async () => {
  const clone = join(temporaryDirectory(), 'my clone');
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    writeFileSync(join(clone, file), text);
  };
  const saveAtomically = (text: string): void => {
    write('src/core/version.ts.tmp', text);
    renameSync(join(clone, 'src/core/version.ts.tmp'), join(clone, 'src/core/version.ts'));
  };
  write('scripts/build.mjs', BUILD);
  write('scripts/minichain.mjs', CLUSTER);
  write('scripts/serve-page.mjs', PAGE_SERVER);
  write('src/core/version.ts', '1');
  write('proto/peer.proto', '');
  write('config/node1.toml', '');
  for (const file of ['package.json', 'scripts/check-node.mjs', 'scripts/start-dev.mjs'])
    cpSync(file, join(clone, file));

  const watcher = spawn(process.execPath, ['scripts/start-dev.mjs', '--data-dir', 'my data'], { cwd: clone });
  // The children share these pipes, so they close only when no process is left.
  const closed = once(watcher, 'close');
  onTestFinished(() => void watcher.kill());
  let stdout = '';
  let stderr = '';
  watcher.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  watcher.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const printed = (text: string, times = 1): Promise<boolean> =>
    waitFor(text, () => (stdout + stderr).split(text).length > times);

  await printed('running 1: cluster,--data-dir,my data');
  saveAtomically('2 +');
  await printed('waiting for a change');
  expect(stderr).toContain('SyntaxError');
  // A page file can break a build too, so saving one must end the wait.
  write('src/page/app.tsx', '');
  await printed('waiting for a change', 2);

  write('hold', '');
  saveAtomically('3');
  await printed('compiling 3');
  write('src/core/version.ts', '4');
  await printed('a file has changed', 4);
  rmSync(join(clone, 'hold'));
  await printed('running 4');

  write('proto/new/folder.proto', '');
  await printed('running 4', 2);
  write('proto/new/folder.proto', 'edit');
  await printed('running 4', 3);
  write('config/node1.toml', 'edit');
  await printed('running 4', 4);

  watcher.kill('SIGINT');
  expect(await closed).toEqual([0, null]);
  expect(stdout.match(/(running|stopped) \d/g)).toEqual(
    [1, 4, 4, 4, 4].flatMap((n) => [`running ${n}`, `stopped ${n}`]),
  );
  expect(stderr.match(/does not check types/g)).toHaveLength(1);
});
