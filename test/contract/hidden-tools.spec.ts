import { spawnSync } from 'node:child_process';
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
