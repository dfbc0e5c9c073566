import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { needOf } from '../support/programs.js';

it('a test finds only the tools that it has declared, on every machine', () => {
  const tryJq = (): number | null => spawnSync('jq', ['--version']).status;
  expect(tryJq()).toBe(127);
  needOf('git');
  expect(tryJq()).toBe(127);
  const { isMissing, note } = needOf('jq');
  expect(tryJq()).toBe(isMissing ? null : 0);
  expect(note).toBe(isMissing ? ' (skipped: jq is not installed (Debian: apt-get install jq))' : '');
});

// A worker loads a helper once for all its test files, so only the first of them would get the tools.
it('no helper declares tools while it loads', () => {
  const helpers = globSync('test/**/*.ts', { exclude: ['**/*.spec.ts'] });
  expect(helpers).toContainEqual(expect.stringContaining('manual-shell.ts'));
  expect(helpers.filter((path) => /^\w.*= needOf\w*\(/m.test(readFileSync(path, 'utf8')))).toEqual([]);
});
