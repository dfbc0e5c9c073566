import { execFileSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const IGNORED = ['**/*.spec.ts', '**/kernel/assembly/**', '**/page/**', '**/playground/learn/**'];
const KERNEL = 'src/node/core/miner/kernel/generated';
const COPIED = ['package.json', 'scripts/memory-settings.mjs', KERNEL, 'src/common/languages'];

/**
 * Compiles src, test/support and `folders` (such as `test/bench`) for programs that run outside vitest.
 * @param {string | string[]} folders
 * @param {string} name the name of the output directory in the repository's root
 * @returns {string} the absolute path of the output directory
 */
export function compile(folders, name) {
  const output = fileURLToPath(new URL(`../../${name}`, import.meta.url));
  rmSync(output, { recursive: true, force: true });
  const sources = ['src', 'test/support', 'test/compat/released-program.ts', folders].flat();
  const ignored = IGNORED.flatMap((glob) => ['--ignore', glob]);
  execFileSync('swc', [...sources, '--out-dir', output, '--quiet', ...ignored], { stdio: 'inherit' });
  for (const files of COPIED) cpSync(files, `${output}/${files}`, { recursive: true });
  return output;
}

/** Builds dist/, for programs that start nodes. */
export function build(script = 'build') {
  execFileSync('npm', ['run', '--silent', script], { stdio: 'inherit' });
}
