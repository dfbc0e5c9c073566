import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Release {
  readonly version: string;
  readonly commit: string;
}

/** The last version without coins. */
export const RELEASE_0_6: Release = { version: '0.6.0', commit: '374771a844efcfac38a65d98c296affecb6679a3' };
/** The version that CI upgrades from. */
export const LAST_RELEASE: Release = { version: '1.1.0', commit: '9a3992c4475e6c91805325265722f62a7d61df2e' };
/** The last version without the proposer rule and the block index tables. */
export const RELEASE_0_3: Release = { version: '0.3.0', commit: '19ab50ecf505c548c6e6c00439c3924bdbaa7b89' };

/** .ci/run calls this without a compiler, so this file may import only modules of Node.js. */
export function buildLastRelease(directory: string): string {
  return buildCommit(LAST_RELEASE.version, LAST_RELEASE.commit, directory);
}

/**
 * Builds a released version from this repository's history. The release's folder next to this file names the commit.
 * @returns the path of the launcher, in a new folder below `directory`.
 */
export function buildReleased(release: string, directory: string): string {
  const commit = readFileSync(join(import.meta.dirname, release, 'commit'), 'utf8').trim();
  return buildCommit(release, commit, directory);
}

/** Like buildReleased, for any commit. If TEST_BUILDS names a directory, the build is kept there for later runs. */
export function buildCommit(release: string, commit: string, directory: string): string {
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
