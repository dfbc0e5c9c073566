import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

const FILES = {
  'skips.spec.js': `
    describe.skip('two (skipped: a folder is not there)', () => { it('a', () => {}); it('b', () => {}); });
    describe.skip('one (skipped: a tool is not there)', () => { it('c', () => {}); });
    it.skip('without a reason', () => {});
    it('runs', () => {});`,
  'a test.spec.js': `it('fails', () => expect(1).toBe(2)); it('fails too', () => expect(1).toBe(3));`,
  'hook.spec.js': `beforeAll(() => { throw new Error('in a hook'); }); it('never runs', () => {});`,
  'import.spec.js': `import './missing.js';`,
  'vitest.config.mjs': `
    import { runSummary } from ${JSON.stringify(resolve('test/support/run-summary.ts'))};
    const projects = ['one', 'two'].map((name) => ({ test: { name, globals: true } }));
    export default { plugins: [runSummary], test: { projects } };`,
};

it('a run with the reporters of .ci/run ends with its reasons for skipping, and one command for each failed file', () => {
  const root = temporaryDirectory();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${join(root, 'report.json')}`];
  const run = spawnSync('node', [resolve('node_modules/vitest/vitest.mjs'), 'run', '--root', root, ...reporters], {
    encoding: 'utf8',
    env: { ...process.env, TEST_FORM: 'long', TEST_SEED: '7', TEST_VECTORS: '' },
  });
  expect(run.status).toBe(1);
  expect(run.stdout.match(/^(Skipped|To repeat).*/gm)?.toSorted(), run.stderr).toEqual([
    'Skipped 2 tests: a tool is not there',
    'Skipped 4 tests: a folder is not there',
    "To repeat: TEST_FORM=long TEST_SEED=7 npx vitest run 'a test.spec.js'",
    'To repeat: TEST_FORM=long TEST_SEED=7 npx vitest run hook.spec.js',
    'To repeat: TEST_FORM=long TEST_SEED=7 npx vitest run import.spec.js',
  ]);
});
