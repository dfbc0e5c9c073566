import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The version that CI upgrades from. */
export const LAST_RELEASE = { version: '2.1.0', commit: 'f03d0c3352ea44ca68163d965555c26e0ba67348' };

/** .ci/run calls this without a compiler, so this file may import only modules of Node.js. */
export function buildLastRelease(directory: string): string {
  return buildCommit(LAST_RELEASE.version, LAST_RELEASE.commit, directory);
}

/**
 * Builds a release from this repository's history. If TEST_BUILDS names a directory, the build is kept there.
 * @returns the path of the launcher.
 */
function buildCommit(release: string, commit: string, directory: string): string {
  const root = join(process.env['TEST_BUILDS'] ?? directory, commit);
  const launcher = join(root, 'scripts/minichain.mjs');
  // An interrupted build also leaves a dist folder, so that is no sign of a complete one.
  const marker = join(root, '.built');
  if (existsSync(marker)) return launcher;
  try {
    execFileSync('git', ['cat-file', '-e', `${commit}^{commit}`], { stdio: 'ignore' });
  } catch {
    throw new Error(
      `minichain ${release} is built from commit ${commit}, which this copy does not have: run \`git fetch --unshallow\`, or clone the repository with its history`,
    );
  }
  mkdirSync(root, { recursive: true });
  const source = execFileSync('git', ['archive', commit], { maxBuffer: 2 ** 30 });
  execFileSync('tar', ['x', '-C', root], { input: source });
  // Drop the variables that npm sets for its scripts, because they describe this checkout.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(package|lifecycle)_/.test(name)),
  );
  for (const command of [
    ['ci', '--include=dev', '--no-audit', '--no-fund'],
    ['run', '--silent', 'build'],
  ]) {
    execFileSync('npm', command, { cwd: root, env, stdio: ['ignore', 'ignore', 'inherit'] });
  }
  writeFileSync(marker, '');
  return launcher;
}
