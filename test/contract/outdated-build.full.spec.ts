import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

const MINER = 'src/node/core/miner/miner.service.ts';
const PAGE = 'src/page/main.tsx';
const SPEC = 'src/node/core/miner/miner.service.spec.ts';
const FOLDERS =
  'proto scripts/licences src/cli src/client src/common src/consensus src/log src/node/core/miner/kernel/assembly src/page/language src/page/styles src/playground/class/phones';
const FILES = `${MINER} ${PAGE} ${SPEC} .swcrc buf.gen.yaml buf.yaml nest-cli.json package-lock.json`;
/** The tools and scripts that the build calls. The test is about its bookkeeping, so they do nothing. */
const TOOLS = 'asc buf nest vite';
const STEPS = 'build-kernel build-verifier bundle compress-page licences patch';
const WARNING = 'minichain: the build is out of date: run `npm run build`, then start again\n';

describe('a clone', () => {
  let clone: string;

  beforeEach(() => {
    clone = temporaryDirectory();
    for (const folder of FOLDERS.split(' ')) mkdirSync(join(clone, folder), { recursive: true });
    for (const file of FILES.split(' ')) write(file, '');
    for (const tool of TOOLS.split(' ')) write(`node_modules/.bin/${tool}`, '#!/bin/sh\n');
    for (const step of STEPS.split(' ')) write(`scripts/${step}.mjs`, '');
    cpSync('package.json', join(clone, 'package.json'));
    for (const script of ['build', 'check-node', 'memory-settings', 'minichain']) {
      cpSync(`scripts/${script}.mjs`, join(clone, `scripts/${script}.mjs`));
    }
    build();
  });

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    writeFileSync(join(clone, file), text, { mode: 0o755 });
  }

  function build(): void {
    const args = ['scripts/build.mjs', 'program', 'page', 'phone'];
    expect(spawnSync(process.execPath, args, { cwd: clone, encoding: 'utf8' })).toMatchObject({ status: 0 });
    write('dist/bundle/main.js', 'console.log("runs");');
  }

  /** Returns what the command writes to standard error. */
  function run(command: string): string {
    const result = spawnSync(process.execPath, ['scripts/minichain.mjs', command], { cwd: clone, encoding: 'utf8' });
    expect(result).toMatchObject({ status: 0, stdout: 'runs\n' });
    return result.stderr;
  }

  it.each([
    ['start', MINER],
    ['cluster', PAGE],
  ])('warns in `%s` after an edit of %s, until it is built again', (command, file) => {
    expect(run(command)).toBe('');
    appendFileSync(join(clone, file), 'edit');
    expect(run(command)).toBe(WARNING);
    build();
    expect(run(command)).toBe('');
  });

  it('warns after a source is deleted, but not after a test is edited or in a command that runs no node', () => {
    appendFileSync(join(clone, SPEC), 'edit');
    expect(run('start')).toBe('');
    rmSync(join(clone, MINER));
    expect(run('start')).toBe(WARNING);
    expect(run('status')).toBe('');
  });

  describe('build', () => {
    const buildWith = (...targets: string[]): SpawnSyncReturns<string> =>
      spawnSync(process.execPath, ['scripts/build.mjs', ...targets], { cwd: clone, encoding: 'utf8' });

    it('names each step, and runs independent steps together', () => {
      // Each of the two tools ends only after the other has begun.
      const meet = (own: string, other: string): string =>
        `#!/bin/sh\ntouch ${own}\nfor n in $(seq 200); do [ -e ${other} ] && exit; sleep 0.1; done\nexit 1\n`;
      write('node_modules/.bin/nest', meet('program', 'page'));
      write('node_modules/.bin/vite', meet('page', 'program'));
      const { status, stderr } = buildWith('program', 'page');
      expect(status).toBe(0);
      expect(stderr.trimEnd().split('\n').toSorted()).toEqual([
        'building the mining kernel ...',
        'building the peer protocol ...',
        'building the program ...',
        'building the web page ...',
      ]);
    });

    it('reports a failed step, and skips those that need it', () => {
      write('scripts/build-kernel.mjs', 'console.error("no kernel"); process.exit(1);');
      const { status, stderr } = buildWith('program', 'page');
      expect(status).toBe(1);
      expect(stderr).toContain('no kernel\n');
      expect(stderr).not.toContain('building the program');
      expect(stderr).toMatch(/minichain: the build failed: node scripts\/build-kernel\.mjs\n$/);
    });
  });

  it('still starts if the sources cannot be compared', () => {
    rmSync(join(clone, 'proto'), { recursive: true });
    expect(run('start')).toContain('cannot tell whether the build is out of date');
  });
});
