import { execFileSync, spawnSync } from 'node:child_process';
import { accessSync, constants, cpSync, globSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { temporaryDirectory } from '../support/temp-dir.js';

interface Step {
  readonly run?: string;
  readonly uses?: string;
  readonly with?: { readonly path?: string };
}

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

const { scripts, version } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  scripts: Record<string, string>;
  version: string;
};
const release = (...args: string[]): string => {
  const { stdout, stderr } = spawnSync('scripts/release.sh', args, { encoding: 'utf8' });
  return stdout + stderr;
};

/** Writes the name of its target into the file that the real build makes for that target. */
const BUILD = `
  import { mkdirSync, writeFileSync } from 'node:fs';
  import { dirname } from 'node:path';
  const target = process.argv[2];
  const file = { all: 'dist/auditor/verify.html', tab: 'dist/tab/minichain.html' }[target];
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, target);`;

/** Runs a step in a folder with the project's package.json and with BUILD, and returns that folder. */
function folderAfter(step: string): string {
  const folder = temporaryDirectory();
  for (const path of ['scripts/release.sh', 'package.json']) cpSync(path, join(folder, path));
  writeFileSync(join(folder, 'scripts/build.mjs'), BUILD);
  execFileSync(join(folder, 'scripts/release.sh'), [step]);
  return folder;
}

describe('a release', () => {
  it.each(globSync('.github/workflows/*.yml'))('%s runs only scripts that exist', (path) => {
    const { jobs } = parse(readFileSync(path, 'utf8')) as Workflow;
    const commands = Object.values(jobs).flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands.filter((text) => text !== 'npm ci')) {
      const [, script] = /(?:^|\s)((?:scripts\/|\.ci\/)[\w.-]+)/.exec(command) ?? [];
      const [, name] = /^npm (?:run )?([\w:]+)/.exec(command) ?? [];
      if (script === undefined) expect(scripts[name!], command).toBeDefined();
      else accessSync(script, constants.X_OK);
    }
  });

  it("tries the README's npm commands on macOS", () => {
    const job = parse(readFileSync('.github/workflows/ci.yml', 'utf8')).jobs.macos;
    expect(job['runs-on']).toMatch(/^macos-/);
    expect(job.steps.flatMap(({ run }: { run?: string }) => run ?? [])).toEqual([
      'npm ci',
      '.ci/check-start',
      'npm test',
    ]);
  });

  it('runs every stage of .ci/run on GitHub', () => {
    const { status, stderr } = spawnSync('.ci/run', ['--full', 'unknown'], { encoding: 'utf8' });
    const { stage } = parse(readFileSync('.github/workflows/ci.yml', 'utf8')).jobs.stage.strategy.matrix;
    expect([status, stderr.split('\n')[1]!.trim()]).toEqual([2, stage.join(' ')]);
  });

  it.each(['ci', 'release'])('runs the full tier in the workflow %s', (name) => {
    expect(readFileSync(`.github/workflows/${name}.yml`, 'utf8')).toContain('.ci/run --full');
  });

  it('installs the packages before the first step that builds', () => {
    const { jobs } = parse(readFileSync('.github/workflows/release.yml', 'utf8')) as Workflow;
    const commands = jobs['release']!.steps.flatMap(({ run }) => run ?? []);
    expect(commands.find((command) => /^npm |release\.sh (package|windows)/.test(command))).toBe('npm ci');
  });

  it('has minichain.html beside the package, not in it, and a checksum for each file', () => {
    const cwd = join(folderAfter('package'), 'release');
    const tarball = `minichain-${version}.tgz`;
    expect(execFileSync('sha256sum', ['--check', 'SHA256SUMS'], { cwd, encoding: 'utf8' })).toBe(
      `./${tarball}: OK\n./minichain.html: OK\n./verify.html: OK\n`,
    );
    const packed = execFileSync('tar', ['tzf', tarball], { cwd, encoding: 'utf8' });
    expect(packed.match(/dist\/.*/g)).toEqual(['dist/auditor/verify.html']);
  });

  it('publishes only minichain.html on GitHub Pages, as index.html', () => {
    const { jobs } = parse(readFileSync('.github/workflows/pages.yml', 'utf8')) as Workflow;
    const steps = Object.values(jobs).flatMap((job) => job.steps);
    expect(steps.flatMap(({ run }) => run ?? [])).toEqual(['npm ci', 'scripts/release.sh site']);
    const upload = steps.find(({ uses }) => uses?.startsWith('actions/upload-pages-artifact@'));
    const site = join(folderAfter('site'), upload?.with?.path ?? '');
    expect(readdirSync(site)).toEqual(['index.html']);
    expect(readFileSync(join(site, 'index.html'), 'utf8')).toBe('tab');
  });

  it('names the image in lower case, whatever the repository is called', () => {
    const bin = temporaryDirectory();
    for (const tool of ['docker', 'git']) writeFileSync(join(bin, tool), '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
    const env = { PATH: `${bin}:${process.env['PATH']}` };
    const { stdout } = spawnSync('scripts/release.sh', ['image', 'ghcr.io/Acme/MiniChain'], { env, encoding: 'utf8' });
    expect(stdout).toContain(`build --tag ghcr.io/acme/minichain:${version} `);
  });

  it('requires the tag and the changelog to match the version in package.json', () => {
    const copy = temporaryDirectory();
    for (const path of ['scripts/release.sh', 'package.json']) cpSync(path, join(copy, path));
    const checkWith = (changelog: string): string => {
      writeFileSync(join(copy, 'CHANGELOG.md'), changelog);
      return spawnSync(join(copy, 'scripts/release.sh'), ['check', `v${version}`], { encoding: 'utf8' }).stderr;
    };
    const dated = `## ${version} - 2030-02-01\n`;
    expect(checkWith(dated)).toBe('');
    for (const changelog of [`## Unreleased\n${dated}`, `## ${version}\n`]) {
      expect(checkWith(changelog)).toContain(`must be "## ${version} - YYYY-MM-DD"`);
    }
    expect(release('check', 'v9.9.9')).toBe(`release.sh: the tag is v9.9.9, package.json has version ${version}\n`);
    expect(release('notes')).toContain('\n- ');
    expect(readFileSync('Dockerfile', 'utf8')).not.toContain(version);
  });

  it('is never installed by name, because that name belongs to another package on npmjs.com', () => {
    const pages = globSync(['*.md', 'docs/**/*.md', 'examples/*.md']);
    const lines = pages.flatMap((page) => readFileSync(page, 'utf8').split('\n'));
    expect(lines.filter((line) => /(npm|pnpm|yarn) (install|i|add)\b.* minichain(@\S+)?(\s|`|$)/.test(line))).toEqual(
      [],
    );
  });

  it('cannot be created with `npm pack`, which fails and names the right command', () => {
    const { status, stderr } = spawnSync('npm', ['pack'], { encoding: 'utf8' });
    expect(status).not.toBe(0);
    expect(stderr).toContain('run scripts/release.sh package instead');
  });

  it('lists the valid steps when given an unknown one', () => {
    expect(release('publish')).toBe(
      'release.sh: publish is not a step: all, check, package, windows, site, notes or image\n',
    );
  });
});
