import { spawnSync } from 'node:child_process';
import { accessSync, constants, cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { temporaryDirectory } from '../support/temp-dir.js';

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly { readonly run?: string }[] }>>;
}

const { scripts, version } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  scripts: Record<string, string>;
  version: string;
};
const release = (...args: string[]): string => {
  const { stdout, stderr } = spawnSync('scripts/release.sh', args, { encoding: 'utf8' });
  return stdout + stderr;
};

describe('a release', () => {
  it.each(globSync('.github/workflows/*.yml'))('%s runs only scripts that exist', (path) => {
    const { jobs } = parse(readFileSync(path, 'utf8')) as Workflow;
    const commands = Object.values(jobs).flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands.filter((text) => text !== 'npm ci')) {
      const [, script] = /(?:^|\s)((?:scripts\/|\.ci\/)[\w.-]+)/.exec(command) ?? [];
      const [, name] = /^npm run ([\w:]+)/.exec(command) ?? [];
      if (script === undefined) expect(scripts[name!], command).toBeDefined();
      else accessSync(script, constants.X_OK);
    }
  });

  it('runs every stage of .ci/run on GitHub', () => {
    const { status, stderr } = spawnSync('.ci/run', ['unknown'], { encoding: 'utf8' });
    const { stage } = parse(readFileSync('.github/workflows/ci.yml', 'utf8')).jobs.stage.strategy.matrix;
    expect([status, stderr.split('\n')[1]!.trim()]).toEqual([2, [...stage, 'nightly'].join(' ')]);
    for (const name of ['nightly', 'release']) {
      expect(readFileSync(`.github/workflows/${name}.yml`, 'utf8')).toContain('.ci/run nightly');
    }
  });

  it('installs the packages before the first step that builds', () => {
    const { jobs } = parse(readFileSync('.github/workflows/release.yml', 'utf8')) as Workflow;
    const commands = jobs['release']!.steps.flatMap(({ run }) => run ?? []);
    expect(commands.find((command) => /^npm |release\.sh (package|windows)/.test(command))).toBe('npm ci');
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
    const pages = globSync(['*.md', 'docs/*.md', 'examples/*.md']);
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
      'release.sh: publish is not a step: all, check, package, windows, notes or image\n',
    );
  });
});
