import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { targetsOf } from '../support/build-for-tests.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const declare = (targets: string): string => `// @build ${targets}\n`;
const PASSES = "it('passes', () => {});\n";
const FILES = {
  'vitest.config.mjs': `export default ${JSON.stringify({
    test: { globals: true, globalSetup: resolve('test/support/build-for-tests.ts') },
  })}`,
  'scripts/build.mjs': "process.getBuiltinModule('fs').writeFileSync('built', process.argv.slice(2).join(' '));",
  'test/launcher.ts': `${declare('program')}export type Path = string;`,
  'test/helper.ts': "import './launcher.js';\n",
  'test/plain.spec.ts': `import type { Path } from './launcher.js';\n${PASSES}`,
  'test/process.spec.ts': `${declare('page phone')}import './helper.js';\n${PASSES}`,
};

it.each([
  ['plain', 'protocol kernel'],
  ['process', 'protocol kernel page phone program'],
])('a run of %s.spec.ts builds the targets "%s"', (name, targets) => {
  const root = temporaryDirectory();
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  const args = [resolve('node_modules/vitest/vitest.mjs'), 'run', `${name}.spec`];
  expect(spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })).toMatchObject({ status: 0 });
  expect(readFileSync(join(root, 'built'), 'utf8')).toBe(targets);
});

it.each([
  ['src/node/node.spec.ts', []],
  ['test/sim/scenarios.slow.spec.ts', []],
  ['test/integration/cluster.spec.ts', ['program']],
  ['test/web/lab.full.spec.ts', ['page', 'phone', 'program']],
])('%s needs the targets %j', (file, targets) => {
  expect(targetsOf([file])).toEqual(targets);
});
